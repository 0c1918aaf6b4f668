package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warnings of {@code Outages} on a managed node that has just started. */
@VirtualTime
final class RestartWarningsTest {
  private static final String DOWN = "are down";

  @TempDir Path directory;

  @Test
  void aNodeGivesItsPeersTimeToAnswerBeforeItSaysThatTheyAreDown() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.startFirst(3).node(0).group("orders").create("list", 3).join();
      cluster.stop(0);
      HookedWorld cut = new HookedWorld();
      cut.drops = message -> true;
      cluster.worlds.put(0, cut);
      Node returned = cluster.start(0);
      for (int tenth = 0; tenth < 20; tenth++) {
        VirtualBed.pass(Duration.ofMillis(100));
        String warnings = returned.health().warnings().toString();
        assertFalse(warnings.contains(DOWN), warnings);
      }
      Wait.seconds(10)
          .until(
              () -> returned.health().warnings().toString(),
              all -> all.contains("the catalog has no majority") && all.contains(DOWN));
    }
  }
}

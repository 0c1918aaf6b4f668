package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All nodes of a cluster close at once. */
@VirtualTime
final class ClosingTogetherTest {
  private static final int GROUPS = 6;

  @TempDir Path directory;

  @Test
  void theNodesDoNotPassTheirMastersAround() throws IOException {
    AtomicInteger notices = new AtomicInteger();
    Clock clock = TestBed.current().clock();
    long began;
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.groupOptions = group -> group.onMaster((id, master) -> notices.incrementAndGet());
      cluster.startFirst(3);
      for (int i = 0; i < GROUPS; i++) {
        cluster.catalog(0).createGroup("g" + i, ManagedCluster.TYPE, 3).join();
      }
      cluster.awaitSettled(0, layout -> true);
      notices.set(0);
      began = clock.nanos();
    }

    Duration time = Duration.ofNanos(clock.nanos() - began);
    assertTrue(time.toMillis() < 500, time + ", with " + notices + " notices of masters");
  }
}

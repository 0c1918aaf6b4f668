package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The health of nodes whose machines block their threads. */
@Tag("real-time")
final class BlockedMachineHealthTest {

  @TempDir Path directory;

  @Test
  void aNodeIsNotReadyBeforeItHasAppliedTheValuesThatItHasMissed() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      cluster.stop(3);
      assertEquals(Status.OK, cluster.propose(1, "missed").status());
      cluster.catchUp(2);
      TestCluster.Recorder slow = new TestCluster.Recorder();
      slow.hold();
      Node returned = cluster.start(3, slow);
      CompletableFuture<Void> ready = returned.ready();
      TestCluster.await(
          () -> slow.wasBlocked && returned.health().toString().contains("not caught up"));
      assertFalse(ready.isDone());
      slow.release();
      ready.get(30, TimeUnit.SECONDS);
      assertEquals(List.of("missed"), slow.executed);
    }
  }
}

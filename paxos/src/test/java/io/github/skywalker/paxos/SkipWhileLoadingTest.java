package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.FailedCommandTest.fragile;
import static io.github.skywalker.paxos.FailedCommandTest.skip;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.paxos.TestCluster.Recorder;
import io.github.skywalker.util.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failed command is skipped while a machine is blocked in loading a checkpoint. */
@Tag("real-time")
class SkipWhileLoadingTest {
  @TempDir Path directory;

  @Test
  @Tag("extended")
  void aStateThatIsLoadedWhileTheSkipArrivesIsNotUsed() throws Exception {
    Recorder loading = new Recorder();
    loading.mayRestore = new CompletableFuture<>();
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.start(1, new Recorder());
      cluster.start(2, new Recorder());
      Node robust = cluster.start(3, new Recorder());
      cluster.awaitFinalized();
      long bad =
          cluster.node(cluster.master()).propose(0, TestCluster.bytes("bad")).join().instance();
      Await.seconds(30).until(() -> LocalReplica.of(robust, 0).report().appliedUpTo() >= bad);
      robust.control().local().checkpoint(0).join();
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
      }
      cluster.start(1, fragile());
      cluster.start(2, fragile());
      skip(cluster, 3);
      cluster.stop(1);
      cluster.stop(2);

      cluster.start(3, loading);
      Path skipped = cluster.dataDirectory(3).resolve("groups/0/skipped");
      try {
        Await.seconds(30).until(() -> loading.wasBlocked);
        cluster.start(1, fragile());
        cluster.start(2, fragile());
        Await.seconds(30).until(() -> Files.exists(skipped));
      } finally {
        loading.mayRestore.complete(null);
      }
      Await.seconds(30).until(() -> loading.executed.contains("bad"));
      cluster.stop(3);
      Recorder restarted = loading.stored();
      Node repaired = cluster.start(3, restarted);
      Await.seconds(30).until(() -> LocalReplica.of(repaired, 0).report().state() == State.SERVING);
      assertEquals(1, repaired.statistics().repairs().begun().get(RepairCause.SKIPPED_COMMAND));
      assertFalse(restarted.executed.contains("bad"), restarted.executed::toString);
    }
  }
}

package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.controllers.disk.LogWatch;
import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A disk that does not answer for a while. The lease is longer than the test, so another node can
 * only become master after a release.
 */
@Tag("extended")
@Tag("real-time")
final class DiskStallTest {

  @TempDir Path directory;

  @Test
  void aMasterWhoseDiskHangsHandsOverAndLaterVotesAgain() throws Exception {
    CountDownLatch disk = new CountDownLatch(1);
    try (TestCluster cluster = new TestCluster(directory, 3, 3);
        LogLines log = new LogLines(LogWatch.class)) {
      cluster.nodeOptions = node -> node.lease(Duration.ofSeconds(60));
      cluster.startFounders();
      int master = cluster.master();
      String name = cluster.member(master).toString();
      cluster.world(master).faults = (operation, file) -> hang(disk, operation, file);
      try {
        CompletableFuture<ProposeResult> first =
            cluster.node(master).propose(0, TestCluster.bytes("at the hanging disk"));
        await(() -> log.count("ERROR", name, "has not completed a write of the log") == 1);
        // The check that notices the delay may be up to a second late.
        assertEquals(1, log.count("ERROR", name, "for 3 s") + log.count("ERROR", name, "for 4 s"));
        await(() -> !LocalReplica.of(cluster.node(master), 0).isMaster());
        int other = cluster.other(master);
        assertEquals(Status.OK, cluster.propose(other, "at another node").status());
        assertEquals(Status.UNAVAILABLE, cluster.propose(master, "refused").status());
        assertEquals(Status.OK, first.get(30, TimeUnit.SECONDS).status());
        cluster.catchUp(master); // It still learns and serves reads.
        assertTrue(cluster.machine(master).executed.contains("at another node"));
        assertFalse(LocalReplica.of(cluster.node(master), 0).isMaster());
      } finally {
        disk.countDown();
      }
      await(() -> log.count("WARN", name, "the disk answers again, after ") == 1);
      await(() ->
          LocalReplica.of(cluster.node(master), 0).report().phase() == GroupReport.Phase.IDLE);
      assertEquals(Status.OK, cluster.propose(master, "at the first node again").status());
      assertEquals(1, log.count("ERROR", name));
    }
  }

  /** The write has begun before the pause, and ends soon after it. */
  @Test
  void aPausedProcessDoesNotBlameItsDisk() throws Exception {
    CountDownLatch disk = new CountDownLatch(1);
    CountDownLatch writing = new CountDownLatch(1);
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders();
        LogLines log = new LogLines(LogWatch.class)) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());
      HookedWorld world = cluster.world(1);
      world.faults =
          (operation, file) -> {
            writing.countDown();
            return hang(disk, operation, file);
          };
      var _ = cluster.node(1).propose(0, TestCluster.bytes("during the pause"));
      assertTrue(writing.await(30, TimeUnit.SECONDS));
      world.moveClock(Duration.ofSeconds(10));
      // Runs after the next check.
      world
          .loopNamed("skywalker-1-groups-0")
          .at(world.clock().nanos() + LogWatch.PERIOD_NANOS, disk::countDown);
      assertTrue(disk.await(30, TimeUnit.SECONDS));
      assertEquals(Status.OK, cluster.propose(1, "after").status());
      assertEquals(0, log.count("ERROR"));
    } finally {
      disk.countDown();
    }
  }

  private static IOException hang(CountDownLatch until, CrashDisk.Operation operation, Path file) {
    if (operation == CrashDisk.Operation.FORCE && file.toString().endsWith(".segment")) {
      try {
        until.await();
      } catch (InterruptedException closed) {
        return new IOException(closed);
      }
    }
    return null;
  }
}

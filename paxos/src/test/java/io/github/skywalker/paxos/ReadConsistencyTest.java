package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for each {@link ReadConsistency} whether a read needs other nodes, the disk or a lease. */
@VirtualTime
class ReadConsistencyTest {

  @TempDir Path directory;

  private TestCluster cluster() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.nodeOptions = node -> node.lease(Duration.ofSeconds(30));
    return cluster;
  }

  /**
   * Reads at a master whose heartbeats are lost. Returns whether the master has asked the other
   * members.
   */
  private static boolean asksOtherMembers(
      TestCluster cluster, int master, ReadConsistency consistency) {
    AtomicBoolean asked = new AtomicBoolean();
    cluster.world(master).loses =
        message -> {
          if (message.hasConfirm() && message.getConfirm().getTicket() > 0) {
            asked.set(true);
          }
          return message.hasHeartbeat();
        };
    LocalReplica.of(cluster.node(master), 0).readBarrier(consistency).join();
    return asked.get();
  }

  @Test
  void onlyALeaseReadIsAnsweredWithoutAMajority() throws Exception {
    try (TestCluster cluster = cluster().startFounders()) {
      int master = cluster.master();
      assertTrue(asksOtherMembers(cluster, master, ReadConsistency.LINEARIZABLE));
      assertFalse(asksOtherMembers(cluster, master, ReadConsistency.LEASE));
    }
  }

  @Test
  void aSuspendedMasterHasNoLeaseUntilItIsGrantedANewOne() throws Exception {
    try (TestCluster cluster = cluster().startFounders()) {
      int master = cluster.master();
      long version = LocalReplica.of(cluster.node(master), 0).master().orElseThrow().version();
      assertFalse(asksOtherMembers(cluster, master, ReadConsistency.LEASE));

      cluster.world(master).wakeUp();

      assertFalse(LocalReplica.of(cluster.node(master), 0).isMaster());
      assertTrue(asksOtherMembers(cluster, master, ReadConsistency.LEASE));
      cluster.world(master).loses = message -> false;
      await(() -> LocalReplica.of(cluster.node(master), 0).isMaster());
      assertEquals(
          version, LocalReplica.of(cluster.node(master), 0).master().orElseThrow().version());
    }
  }

  @Test
  void linearizableReadsWriteNothingToAnyDisk() throws Exception {
    AtomicInteger syncs = new AtomicInteger();
    NodeObserver observer =
        new NodeObserver() {
          @Override
          public void synced(int records, long bytes, Duration time) {
            syncs.incrementAndGet();
          }
        };
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.nodeOptions = node -> node.observer(observer);
      cluster.startFounders();
      cluster.propose(cluster.master(), "x");
      assertTrue(syncs.get() > 0);
      // Votes for earlier values may still be on their way to a disk. In that case, the reads are
      // repeated.
      await(() -> {
        int before = syncs.get();
        for (int i = 0; i < 30; i++) {
          LocalReplica.of(cluster.node(1 + i % 3), 0)
              .readBarrier(ReadConsistency.LINEARIZABLE)
              .join();
        }
        return syncs.get() == before;
      });
    }
  }

  @Test
  void aReadEndsAtItsOwnTimeoutWhileAnEarlierOneWaits() throws Exception {
    try (TestCluster cluster = cluster().startFounders()) {
      int master = cluster.master();
      Node node = cluster.node(master);
      cluster.world(master).loses = Envelope::hasConfirm;
      var patient =
          LocalReplica.of(node, 0)
              .read(ReadConsistency.LINEARIZABLE, Duration.ofMinutes(5), () -> 1);
      var hasty =
          LocalReplica.of(node, 0)
              .read(ReadConsistency.LINEARIZABLE, Duration.ofMillis(1), () -> 2);

      Throwable failure = assertThrows(CompletionException.class, hasty::join).getCause();

      assertEquals(Status.TIMEOUT, ((NodeException) failure).status());
      cluster.world(master).loses = message -> false;
      assertEquals(1, patient.join());
      assertThrows(
          IllegalArgumentException.class,
          () -> LocalReplica.of(node, 0).read(ReadConsistency.LOCAL, Duration.ZERO, () -> 3));
    }
  }
}

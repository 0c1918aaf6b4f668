package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.copy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status.Fate;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes refuse a peer whose data directory was rolled back, copied or emptied. Rules S1, S2, S3.
 */
@VirtualTime
final class PeerAdmissionTest {

  @TempDir Path directory;

  private TestCluster cluster() throws IOException {
    TestCluster cluster = new TestCluster(directory.resolve("cluster"), 3, 3).startFounders();
    await(() -> Stream.of(1, 2, 3).allMatch(id -> cluster.node(id).formats().isFinalized()));
    return cluster;
  }

  static void propose(TestCluster cluster, int node, String what, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      ProposeResult result = cluster.propose(node, what + " " + i);
      assertEquals(Fate.APPLIED, result.status().fate(), result::detail);
    }
  }

  static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file :
          (Iterable<Path>) files.sorted(java.util.Comparator.reverseOrder())::iterator) {
        Files.delete(file);
      }
    }
  }

  /** Checks that a node has halted, reports the reason, and executes no proposal. */
  static void assertExcluded(TestCluster cluster, int node, String reason) throws Exception {
    ProposeResult result = cluster.propose(node, "after it was put back");
    assertNotEquals(Fate.APPLIED, result.status().fate());
    await(() -> LocalReplica.of(cluster.node(node), 0).report().phase() == Phase.HALTED);
    String why = LocalReplica.of(cluster.node(node), 0).report().haltReason().orElseThrow();
    assertTrue(why.contains(reason), why);
    assertTrue(why.contains("skywalker replace-member " + node), why);
  }

  @Test
  void aDirectoryThatLacksTheLastStartIsRefused() throws Exception {
    try (TestCluster cluster = cluster()) {
      propose(cluster, 2, "before the copy", 5);
      cluster.stop(2);
      Path backup = directory.resolve("backup");
      copy(cluster.dataDirectory(2), backup);
      cluster.start(2);
      propose(cluster, 2, "after the copy", 20);
      cluster.stop(2);
      delete(cluster.dataDirectory(2));
      copy(backup, cluster.dataDirectory(2));

      cluster.start(2);

      assertExcluded(cluster, 2, "knows a later start of node 2");
      propose(cluster, 1, "the others go on", 5);
      cluster.catchUp(3);
      assertEquals(30, cluster.machine(3).executed.size());
    }
  }

  @Test
  void aLogThatLacksReportedBatchesIsRefused() throws Exception {
    try (TestCluster cluster = cluster()) {
      propose(cluster, 2, "before the copy", 5);
      Path backup = directory.resolve("backup");
      copy(
          cluster.dataDirectory(2), backup); // While the node runs, so the copy has the same start.
      propose(cluster, 2, "after the copy", 200);
      long reported = cluster.inside(2).resources.storage().log().syncedBatch();
      await(() -> batchOfNode2(cluster, 1) >= reported - 1);
      cluster.stop(2);
      await(() -> storedBatchOfNode2(cluster, 1) >= reported - 1);
      delete(cluster.dataDirectory(2));
      copy(backup, cluster.dataDirectory(2));

      cluster.start(2);

      assertExcluded(cluster, 2, "had reported to node ");
      propose(cluster, 1, "the others go on", 5);

      cluster.stop(2);
      HookedWorld world = cluster.freshWorld(2);
      cluster.start(2);

      await(() -> LocalReplica.of(cluster.node(2), 0).report().phase() == Phase.LEARNING);
      propose(cluster, 1, "with a node that only learns", 5);
      cluster.catchUp(2);
      assertEquals(cluster.machine(1).executed, cluster.machine(2).executed);
      assertFalse(world.hasVoted(0), "a vote after votes were lost");
    }
  }

  private static long batchOfNode2(TestCluster cluster, int by) {
    return cluster.inside(by).peers.admission.reportedBy(2);
  }

  private static long storedBatchOfNode2(TestCluster cluster, int by) {
    return cluster.inside(by).resources.storage().directory().peer(2).batch();
  }

  @Test
  void emptiedNodesDoNotFormANewCluster() throws Exception {
    try (TestCluster cluster = cluster()) {
      propose(cluster, 1, "kept by node 3", 5);
      cluster.catchUp(3);
      for (int id = 1; id <= 2; id++) {
        cluster.stop(id);
        delete(cluster.dataDirectory(id));
      }
      cluster.start(1);
      cluster.start(2);
      for (int id = 1; id <= 2; id++) {
        assertExcluded(cluster, id, "with another data directory");
      }
      assertEquals(5, cluster.machine(3).executed.size());
      assertFalse(LocalReplica.of(cluster.node(3), 0).report().haltReason().isPresent());
    }
  }

  @Test
  void aRestartedNodeIsAdmittedAtOnce() throws Exception {
    try (TestCluster cluster = cluster()) {
      for (int round = 0; round < 3; round++) {
        cluster.stop(2);
        cluster.start(2);
        propose(cluster, 2, "round " + round, 5);
      }
      assertEquals(
          Fate.APPLIED,
          cluster.node(2).propose(0, new byte[1]).get(30, TimeUnit.SECONDS).status().fate());
    }
  }
}

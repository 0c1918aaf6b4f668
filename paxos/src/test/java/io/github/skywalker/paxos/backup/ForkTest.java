package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.copy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.TestCluster.Recorder;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Node 2 is rolled back while node 1, the only other node with its last votes, is down. Nodes 2 and
 * 3 choose other values. Then node 1 returns, and refuses node 2. Rules V1, V3, V6.
 */
@Tag("extended")
@VirtualTime
final class ForkTest {

  @TempDir Path directory;

  private Path dataOf(int node) {
    return directory.resolve("node-" + node);
  }

  private static void propose(TestCluster cluster, int node, String what, int count)
      throws Exception {
    for (int i = 0; i < count; i++) {
      assertEquals(Status.OK, cluster.propose(node, what + " " + i).status());
    }
  }

  /** With one lost value, the log of node 1 holds it only as a vote. */
  @ParameterizedTest(name = "{0} lost values, checkpoint: {1}")
  @CsvSource({"1, false", "1, true", "5, false"})
  void theReturningNodeHaltsAndItsAdviceWorks(int lost, boolean withCheckpoint) throws Exception {
    List<String> ofNode1;
    List<String> ofNode3;
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      await(() -> Stream.of(1, 2, 3).allMatch(id -> cluster.node(id).formats().isFinalized()));
      propose(cluster, 1, "common", 3);
      cluster.catchUp(3);
      cluster.stop(3);
      cluster.stop(2);
      copy(dataOf(2), directory.resolve("copy"));
      cluster.start(2);
      propose(cluster, 1, "lost", lost);
      if (withCheckpoint) {
        cluster.node(1).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
      }
      // The copy is the directory after a crash: closing would record that the value is chosen.
      Recorder stored = cluster.machine(1).stored();
      ofNode1 = List.copyOf(stored.executed);
      copy(dataOf(1), directory.resolve("crashed"));
      cluster.stop(1);
      cluster.stop(2);
      replace(dataOf(1), directory.resolve("crashed"));
      replace(dataOf(2), directory.resolve("copy"));

      cluster.start(2);
      cluster.start(3);
      propose(cluster, 3, "other", 8);
      ofNode3 = List.copyOf(cluster.machine(3).executed);
      Node returned = cluster.start(1, stored);
      await(() -> LocalReplica.of(returned, 0).report().phase() == Phase.HALTED);
      String reason = LocalReplica.of(returned, 0).report().haltReason().orElseThrow();
      assertTrue(reason.contains("has executed other values"), reason);
      assertTrue(reason.contains("no node can be replaced: stop all nodes"), reason);
      await(() -> cluster.node(3).health().toString().contains("has halted"));
    }

    IOException conflict =
        assertThrows(IOException.class, () -> Restore.fromSurvivors(List.of(dataOf(1), dataOf(3))));
    for (String part :
        List.of("disagree in group 0", dataOf(1) + " (node 1)", dataOf(3) + " (node 3)")) {
      assertTrue(conflict.getMessage().contains(part), conflict.getMessage());
    }
    assertEquals(ofNode1, recover(1));
    assertEquals(ofNode3, recover(3, 2));
  }

  @Test
  void anEmptiedDirectoryIsNotRecoveredTogetherWithItsFormerPeers() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, 2).startFounders()) {
      propose(cluster, 1, "old", 1);
      cluster.stop(1);
      MoreFiles.deleteRecursively(dataOf(1), RecursiveDeleteOption.ALLOW_INSECURE);
      cluster.start(1);
    }
    IOException conflict =
        assertThrows(IOException.class, () -> Restore.fromSurvivors(List.of(dataOf(1), dataOf(2))));
    assertTrue(
        conflict.getMessage().contains("knows another data directory"), conflict.getMessage());
  }

  /** Makes a cluster of one node from some directories, and returns the values that it executes. */
  private List<String> recover(int... nodes) throws Exception {
    try (NewNodes cluster = new NewNodes(directory.resolve("from-" + nodes[0]), 1, 1)) {
      try (Restore restore =
          Restore.fromSurvivors(IntStream.of(nodes).mapToObj(this::dataOf).toList())) {
        cluster.create(restore, 1);
      }
      cluster.start(1);
      return cluster.executed(1, 0);
    }
  }

  private static void replace(Path data, Path by) throws IOException {
    MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
    Files.move(by, data);
  }
}

package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.copy;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two of three nodes run on older copies of their directories. The third one refuses them, so their
 * logs count as damaged from their next start on. Rules S3, X1, V1.
 */
@VirtualTime
final class RefusedMajorityTest {
  private static final String REFUSAL = "ends before a batch";

  @TempDir Path directory;

  @Test
  void aRestartKeepsTheValuesThatOnlyTheRefusedNodesHave() throws Exception {
    List<String> acknowledged;
    Path refused;
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      await(() -> Stream.of(1, 2, 3).allMatch(id -> cluster.node(id).formats().isFinalized()));
      refused = directory.resolve("node-1");
      List<Path> majority = List.of(refused, directory.resolve("node-2"));
      propose(cluster, "common", 3);
      save(majority);
      propose(cluster, "of node 3", 50);
      VirtualBed.pass(ofSeconds(10));
      List.of(1, 2, 3).forEach(cluster::stop);
      putBack(majority);
      cluster.start(1);
      cluster.start(2);
      propose(cluster, "of the majority", 5);
      acknowledged = List.copyOf(cluster.machine(1).executed);
      cluster.start(3);
      await(() -> isRefused(cluster.node(1)) && isRefused(cluster.node(2)));

      for (int id : List.of(1, 2)) {
        cluster.stop(id);
        cluster.start(id);
      }
      VirtualBed.pass(ofSeconds(30));

      // The log holds the last value only as a vote.
      assertEquals(acknowledged.subList(0, acknowledged.size() - 1), cluster.machine(1).executed);
      String health = cluster.node(3).health().toString();
      assertTrue(health.contains("has executed other values"), health);
    }

    List<Path> bothSides = List.of(refused, directory.resolve("node-3"));
    IOException conflict =
        assertThrows(IOException.class, () -> Restore.fromSurvivors(bothSides).close());
    assertTrue(conflict.getMessage().contains("disagree in group 0"), conflict.getMessage());
    try (NewNodes recovered = new NewNodes(directory.resolve("recovered"), 1, 1)) {
      try (Restore restore = Restore.fromSurvivors(List.of(refused))) {
        recovered.create(restore, 1);
      }
      recovered.start(1);
      assertEquals(acknowledged, recovered.executed(1, 0));
    }
  }

  @Test
  void aManagedNodeStillKnowsItsGroupsAndIsNotReady() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3)) {
      List<Path> majority = List.of(cluster.dataDirectory(0), cluster.dataDirectory(1));
      int group = cluster.catalog(0).createGroup("orders", ManagedCluster.TYPE, 3).join();
      VirtualBed.pass(ofSeconds(10));
      save(majority);
      for (int i = 0; i < 50; i++) {
        assertEquals(Status.OK, cluster.node(0).propose(group, new byte[1]).join().status());
      }
      VirtualBed.pass(ofSeconds(10));
      List.of(0, 1, 2).forEach(cluster::stop);
      putBack(majority);
      for (int place : List.of(2, 0, 1)) {
        cluster.start(place);
      }
      await(() -> isRefused(cluster.node(0)) && isRefused(cluster.node(1)));
      List.of(0, 1, 2).forEach(cluster::stop);

      cluster.start(0);
      cluster.start(1);
      VirtualBed.pass(ofSeconds(30));

      Health health = cluster.node(0).health();
      assertFalse(health.isReady(), health::toString);
      assertTrue(
          health.problems().stream().anyMatch(problem -> problem.groups().contains(group)),
          health::toString);
    }
  }

  private static boolean isRefused(Node node) {
    return node.health().toString().contains(REFUSAL);
  }

  private static void propose(TestCluster cluster, String what, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      assertEquals(Status.OK, cluster.propose(1, what + " " + i).status());
    }
  }

  private static void save(List<Path> directories) throws IOException {
    for (Path data : directories) {
      copy(data, copyOf(data));
    }
  }

  private static void putBack(List<Path> directories) throws IOException {
    for (Path data : directories) {
      MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
      Files.move(copyOf(data), data);
    }
  }

  private static Path copyOf(Path data) {
    return data.resolveSibling("copy-of-" + data.getFileName());
  }
}

package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Node#health} and {@link Node#ready}. */
@VirtualTime
final class HealthTest {

  @TempDir Path directory;

  @Test
  void aNodeIsReadyWhenAllGroupsHaveAMaster() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.groups = 3;
    try (cluster) {
      CompletableFuture<Void> first = cluster.start(1).ready();
      Health alone = cluster.node(1).health();
      assertFalse(alone.isReady());
      assertEquals(Set.of(0, 1, 2), alone.problems().get(0).groups(), alone.toString());
      cluster.start(2);
      cluster.start(3);
      first.get(30, TimeUnit.SECONDS);
      for (int id = 1; id <= 3; id++) {
        cluster.node(id).ready().get(30, TimeUnit.SECONDS);
        assertEquals(Status.OK, cluster.propose(id, "from " + id).status());
      }
    }
  }

  @Test
  void aNodeGivesItsPeersTimeToAnswerBeforeItSaysThatTheyAreDown() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      cluster.node(1).ready().get(30, TimeUnit.SECONDS);
      cluster.stop(1);
      Node returned = cluster.start(1);
      TestCluster.await(() -> {
        Health health = returned.health();
        assertEquals(List.of(), health.warnings());
        return health.isReady();
      });

      IntStream.rangeClosed(1, 3).forEach(cluster::stop);
      Node alone = cluster.start(1);
      TestCluster.await(
          () -> alone.health().warnings().toString().contains("Start the members that are down"));
    }
  }

  @Test
  void theMissingMembersAreNamedWithTheReason() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      cluster.node(1).ready().get(30, TimeUnit.SECONDS);
      cluster.stop(2);
      cluster.stop(3);
      TestCluster.await(
          () -> cluster.node(1).health().toString().matches("(?s).*unreachable.*unreachable.*"));
      Health health = cluster.node(1).health();
      String text = health.toString();
      assertEquals(1, health.problems().size(), text);
      assertTrue(text.startsWith("group 0: no majority of the members is available: "), text);
      assertTrue(text.contains("node " + cluster.member(2) + " is unreachable: "), text);
      assertTrue(text.contains("node " + cluster.member(3) + " is unreachable: "), text);
      assertTrue(text.contains("Connection refused"), text);

      CompletableFuture<Void> again = cluster.node(1).ready();
      assertFalse(again.isDone());
      cluster.start(2);
      again.get(30, TimeUnit.SECONDS);
      assertEquals(List.of(), cluster.node(1).health().problems());
    }
  }

  @Test
  void aStoppedNodeIsHeardForALease() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      ClusterControl control = cluster.node(1).control();
      TestCluster.await(() -> control.hears(2) && control.hears(3));
      assertFalse(control.hears(9));
      cluster.stop(2);
      assertTrue(control.hears(2));
      TestCluster.await(() -> !control.hears(2));
      assertTrue(control.hears(1) && control.hears(3));
      cluster.start(2);
      TestCluster.await(() -> control.hears(2));
    }
  }

  @Test
  void aMasterIsNotReadyWhenTheGroupHasHaltedOnAllOtherMembers() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).withStableMasters()) {
      int master = cluster.startFounders().master();
      Node node = cluster.node(master);
      TestCluster.await(() -> node.health().isReady());
      IntStream.rangeClosed(1, 3).filter(id -> id != master).forEach(cluster::halt);
      TestCluster.await(() -> node.health().toString().contains("no majority"));
      assertTrue(node.health().toString().contains("has halted the group"));
    }
  }

  @Test
  void aFollowerIsNotReadyWhenItsMasterHasLostTheMajority() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 4).withStableMasters()) {
      cluster.nodeOptions = node -> node;
      cluster.followed = id -> id == 4 ? List.copyOf(cluster.founding().members()) : List.of();
      cluster.startFounders().start(4).ready().get(30, TimeUnit.SECONDS);
      int master = cluster.master();
      IntStream.rangeClosed(1, 3).filter(id -> id != master).forEach(cluster::stop);
      TestCluster.await(() -> cluster.node(4).health().toString().contains("no majority"));
    }
  }

  @Test
  void waitingForANodeEndsWhenItIsClosed() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    Node alone = cluster.start(1);
    CompletableFuture<Void> ready = alone.ready();
    cluster.close();
    assertEquals(Status.STOPPED, failure(ready).status());
    assertEquals(Status.INVALID_NODE, failure(alone.ready()).status());
  }

  @Test
  void aHaltedGroupIsAFailure() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      TestCluster.Recorder machine = new TestCluster.Recorder();
      machine.failsAt = "poison";
      Node node = cluster.start(1, machine);
      node.ready().get(30, TimeUnit.SECONDS);
      assertEquals(Status.HALTED, cluster.propose(1, "poison").status());
      TestCluster.await(() -> node.health().toString().startsWith("group 0: halted on this node"));
      assertEquals(Status.HALTED, failure(node.ready()).status());
    }
  }

  private static NodeException failure(CompletableFuture<Void> future) {
    ExecutionException thrown =
        assertThrows(ExecutionException.class, () -> future.get(30, TimeUnit.SECONDS));
    return assertInstanceOf(NodeException.class, thrown.getCause());
  }
}

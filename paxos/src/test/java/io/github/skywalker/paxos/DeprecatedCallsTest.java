package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls that have moved from {@link Node} to its control work as in version 0.2.0. */
@SuppressWarnings("deprecation")
@VirtualTime
class DeprecatedCallsTest {

  @TempDir Path directory;

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(30, TimeUnit.SECONDS);
  }

  @Test
  void theInstanceOfAChangeIsTheVersionOfTheMembership() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      Node node = cluster.node(1);
      cluster.propose(1, "a");
      List<MembershipChange> removal = List.of(new MembershipChange.Remove(3));
      assertEquals(Status.CONFLICT, get(node.changeMembership(0, 99, removal)).status());
      await(() -> node.changeMembership(0, 0, removal).join().status() == Status.OK);
      long version = node.membership(0).version();

      assertTrue(version > 0);
      assertEquals(version, get(node.changeEverywhere(removal.get(0))).get(0).instance());
      assertEquals(version, get(node.replaceEverywhere(3, cluster.member(2))).get(0).instance());
      assertEquals(version, get(node.updateAddresses()).get(0).instance());
    }
  }

  @Test
  void onlyTheMasterHandsOver() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, 2).startFounders()) {
      cluster.propose(1, "a");
      await(() -> cluster.node(1).control().transferMaster(0, 2).join().status() == Status.OK);
      await(() -> cluster.node(1).master(0).orElseThrow().member().nodeId() == 2);

      ProposeResult refused = get(cluster.node(1).retireMaster(0));
      assertEquals(Status.NOT_MASTER, refused.status());
      assertEquals(Optional.of(cluster.member(2)), refused.master());
      assertEquals(Status.NOT_MASTER, get(cluster.node(1).transferMaster(0, 1)).status());
      assertEquals(
          Status.NOT_MASTER, get(cluster.node(1).control().local().transferMaster(0, 1)).status());
      await(() -> cluster.node(2).transferMaster(0, 1).join().status() == Status.OK);
      await(() -> cluster.node(1).isMaster(0));
      assertEquals(Status.OK, get(cluster.node(1).control().balanceMasters()).status());
    }
  }

  @Test
  void checkpointsAndGroupsFailWithExceptions() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      Node node = cluster.node(1);
      get(node.ready());
      cluster.propose(1, "a");
      long instance = get(node.checkpoint(0));
      assertEquals(instance, node.report(0).checkpointInstance());
      assertTrue(get(node.control().checkpoint(1, 0)).instance() >= instance);
      assertEquals(Status.UNAVAILABLE, get(node.control().checkpoint(1, 5)).status());
      assertEquals(4, get(node.readCheckpoint(0, instance, 0, 0, 4)).length);
      assertTrue(get(node.finalizeUpgrade()).isFinalized());
      assertEquals(Status.INVALID_NODE, get(node.resetTime(5)).status());

      get(node.createGroup(cluster.group(5, 1, new TestCluster.Recorder())));
      node.pauseLogCleaner(5);
      node.resumeLogCleaner(5);
      get(node.removeGroup(5));
      assertThrows(NodeException.class, () -> node.pauseLogCleaner(5));
      assertThrows(NodeException.class, () -> node.resumeLogCleaner(5));
      assertInstanceOf(NodeException.class, get(node.checkpoint(5).handle((done, why) -> why)));
    }
  }
}

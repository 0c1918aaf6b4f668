package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.NodeReport.GroupState;
import io.github.skywalker.api.NodeReport.ProblemKind;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.controllers.health.StatisticsCodec;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reports and orders that one node of a cluster passes on to the others. */
@VirtualTime
final class RemoteControlTest {

  private static final int GROUPS = 12;

  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(directory, 3, 3).withStableMasters();
    cluster.groups = GROUPS;
    cluster.startFounders();
    await(() -> ledBy(1) + ledBy(2) + ledBy(3) == GROUPS);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(30, TimeUnit.SECONDS);
  }

  private static NodeReport report(ClusterControl control, int node, String search, int count)
      throws Exception {
    return get(control.report(node, new GroupSelection(search, 0, count)));
  }

  private int ledBy(int id) {
    Node node = cluster.node(id);
    return (int)
        node.groups().stream().filter(its -> LocalReplica.of(node, its).isMaster()).count();
  }

  @Test
  void aNodeReportsTheStateOfEachOtherNode() throws Exception {
    ClusterControl control = cluster.node(2).control();
    assertEquals(cluster.founding().members(), control.nodes());
    for (int node = 1; node <= 3; node++) {
      NodeReport report = report(control, node, "", 5);
      assertEquals(cluster.member(node), report.node());
      assertEquals(PaxosNode.version(), report.libraryVersion());
      assertEquals(GROUPS, report.statistics().groups().open());
      assertEquals(ledBy(node), report.statistics().groups().led());
      assertEquals(GROUPS, report.foundGroups());
      assertTrue(report.freeDiskBytes() > 0 && report.freeDiskBytes() <= report.diskBytes());
      assertEquals(List.of(0, 1, 2, 3, 4), ids(report));
      assertEquals(List.of(1, 2, 3), report.shownGroups().get(0).members());
    }
  }

  @Test
  void allStatisticsReachTheOtherNodes() throws Exception {
    assertEquals(Status.OK, get(cluster.node(1).propose(3, new byte[] {1})).status());
    assertTrue(get(cluster.node(1).control().on(1).checkpoint(3)) > 0);

    NodeStatistics own = cluster.node(1).statistics();
    NodeStatistics passedOn = StatisticsCodec.read(StatisticsCodec.write(own));
    assertEquals(own, passedOn);
    assertEquals(1, own.proposals().results().get(Status.OK));
    NodeStatistics received = report(cluster.node(2).control(), 1, "", 0).statistics();
    assertEquals(own.proposals(), received.proposals());
    assertEquals(own.checkpoints(), received.checkpoints());
  }

  private static List<Integer> ids(NodeReport report) {
    return report.shownGroups().stream().map(GroupState::group).toList();
  }

  @Test
  void groupsWithAProblemComeFirstAndAreFoundByItsText() throws Exception {
    cluster.machine(1, 7).failsAt = "no <b>&";
    ProposeResult halted = get(cluster.node(1).propose(7, TestCluster.bytes("no <b>&")));
    assertEquals(Status.HALTED, halted.status());

    ClusterControl control = cluster.node(3).control();
    await(() -> {
      try {
        return report(control, 1, "", 3).haltedGroups() == 1;
      } catch (Exception failed) {
        throw new AssertionError(failed);
      }
    });
    NodeReport report = report(control, 1, "", 3);
    assertFalse(report.isReady());
    assertEquals(List.of(7, 0, 1), ids(report));
    assertEquals(ProblemKind.HALTED, report.problems().get(0).kind());
    assertTrue(report.problems().get(0).text().startsWith("group 7: halted"), report.toString());
    assertEquals(List.of(7), ids(report(control, 1, "HALTED", 3)));
    assertEquals(List.of(1, 10, 11), ids(report(control, 1, "1", 3)));
  }

  @Test
  void anyNodeCanTransferAGroupAndTakeACheckpointElsewhere() throws Exception {
    int master = cluster.master(5);
    int to = master % 3 + 1;
    int third = to % 3 + 1;
    ClusterControl control = cluster.node(third).control();

    transfer(control, 5, to);
    assertEquals(Status.INVALID_NODE, get(control.moveMaster(5, 99)).status());

    assertEquals(Status.OK, get(cluster.node(third).propose(5, new byte[] {1})).status());
    long taken = get(control.on(to).checkpoint(5));
    assertEquals(taken, LocalReplica.of(cluster.node(to), 5).report().checkpointInstance());
    assertEquals(
        ControlResult.of(Status.UNAVAILABLE, "group 99 is not open on node " + to),
        get(control.on(to).checkpoint(99).handle((none, why) -> ControlResult.ofFailure(why))));
  }

  @Test
  void anotherNodeTakesTheSameCallsAsTheOwnOne() throws Exception {
    ClusterControl control = cluster.node(1).control();
    NodeControl second = control.on(2);
    transfer(control, 5, 2);
    await(() ->
        second.retireMaster(5).join().isOk() || !LocalReplica.of(cluster.node(2), 5).isMaster());
    await(() -> second.retireMaster(5).join().master().isPresent());

    assertEquals(Status.OK, get(second.pauseLogCleaner(5)).status());
    assertEquals(Status.INVALID_NODE, get(second.resumeLogCleaner(99)).status());
    assertEquals(
        get(cluster.node(2).control().local().updateAddresses()), get(second.updateAddresses()));
    assertEquals(
        get(cluster.node(2).control().local().run("formats", List.of())),
        get(second.run("formats", List.of())));
    assertEquals(
        List.of(
            cluster.member(1).toString(),
            cluster.member(2).toString(),
            cluster.member(3).toString()),
        get(second.run("members", List.of())).get(0).get("member"));
    assertThrows(IllegalArgumentException.class, () -> second.run("nothing", List.of()));

    assertThrows(ExecutionException.class, () -> get(second.removeGroup(5)), "it is a member");
    get(control.changeMembership(5, 0, List.of(new MembershipChange.Remove(2)), true));
    await(() -> second.removeGroup(5).handle((done, failure) -> failure == null).join());
    assertEquals(GROUPS - 1, cluster.node(2).groups().size());
    assertEquals(GROUPS, cluster.node(1).groups().size());
    assertThrows(ExecutionException.class, () -> get(second.removeGroup(99)));
    assertEquals(Status.UNAVAILABLE, get(control.on(9).pauseLogCleaner(1)).status());
  }

  /**
   * Transfers a group until the node is master. On a slow computer, leases expire, and other nodes
   * become masters meanwhile.
   */
  private void transfer(ClusterControl control, int group, int to) {
    await(() -> {
      cluster.master(group);
      if (!LocalReplica.of(cluster.node(to), group).isMaster()) {
        control.moveMaster(group, to).join();
      }
      return LocalReplica.of(cluster.node(to), group).isMaster();
    });
  }

  @Test
  void mastersThatOtherwiseStayAreBalancedOnRequest() throws Exception {
    for (int group = 0; group < GROUPS; group++) {
      transfer(cluster.node(1).control(), group, 1);
    }

    ControlResult begun = get(cluster.node(2).control().shareMasters());

    assertEquals(Status.OK, begun.status(), begun.detail());
    await(() -> ledBy(1) == 4 && ledBy(2) == 4 && ledBy(3) == 4);
  }

  @Test
  void aNodeThatIsDownIsNamedWithTheReason() throws Exception {
    cluster.stop(3);
    ClusterControl control = cluster.node(1).control();
    await(() -> {
      var answer = control.report(3, GroupSelection.NONE);
      var failed = assertThrows(ExecutionException.class, () -> get(answer));
      assertTrue(failed.getCause() instanceof NodeException, failed.toString());
      return failed.getMessage().contains("node 3 is not connected: ");
    });
    assertEquals(3, control.nodes().size(), "It is still listed");
  }
}

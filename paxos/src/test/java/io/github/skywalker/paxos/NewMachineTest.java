package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupMark;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Machines that are added to a group, or removed from it, by a new release of the application. */
@VirtualTime
final class NewMachineTest {

  private static final ProposeOptions SECOND = ProposeOptions.DEFAULT.withMachine(SecondMachine.ID);
  private static final ProposeOptions FIRST = ProposeOptions.DEFAULT.withMachine(1001);

  @TempDir Path directory;

  /** The present second machine of each node that has one. */
  private final Map<Integer, SecondMachine> second = new TreeMap<>();

  private TestCluster cluster(int founders, int all) throws Exception {
    TestCluster cluster = new TestCluster(directory, founders, all);
    cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(50));
    return cluster;
  }

  /** Starts a node with a release of the application that has the second machine. */
  private void startNew(TestCluster cluster, int node) throws Exception {
    SecondMachine machine = new SecondMachine();
    second.put(node, machine);
    var before = cluster.groupOptions;
    cluster.groupOptions = group -> before.apply(group).machine(machine);
    cluster.start(node);
    cluster.groupOptions = before;
  }

  private static ProposeResult propose(
      TestCluster cluster, int node, ProposeOptions how, String value) throws Exception {
    CompletableFuture<ProposeResult> result = TestBed.future();
    cluster.node(node).propose(0, TestCluster.bytes(value), how, result::complete);
    return result.get(30, TimeUnit.SECONDS);
  }

  private static void proposeOk(TestCluster cluster, int node, ProposeOptions how, String value)
      throws Exception {
    ProposeResult result = propose(cluster, node, how, value);
    assertEquals(Status.OK, result.status(), result.detail());
  }

  private static long checkpoint(TestCluster cluster, int node) throws Exception {
    return cluster.node(node).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
  }

  private static Optional<String> haltReason(TestCluster cluster, int node) {
    return LocalReplica.of(cluster.node(node), 0).report().haltReason();
  }

  @Test
  void aMachineThatIsAddedToAGroupWithCheckpointsStartsEmpty() throws Exception {
    try (TestCluster cluster = cluster(1, 1).startFounders()) {
      cluster.propose(1, "before");
      checkpoint(cluster, 1);
      cluster.stop(1);

      startNew(cluster, 1);

      proposeOk(cluster, 1, SECOND, "a");
      proposeOk(cluster, 1, FIRST, "after");
      assertEquals(List.of("a"), second.get(1).executed);
      assertEquals(List.of("before", "after"), cluster.machine(1).executed);
      checkpoint(cluster, 1);
      cluster.stop(1);
      startNew(cluster, 1);
      proposeOk(cluster, 1, SECOND, "b");
      assertEquals(List.of("a", "b"), second.get(1).executed);
    }
  }

  @Test
  void aNewMachineTakesNoProposalsUntilAllMembersHaveIt() throws Exception {
    try (TestCluster cluster = cluster(3, 3).startFounders()) {
      cluster.propose(1, "before");
      for (int node = 1; node <= 3; node++) {
        checkpoint(cluster, node);
        cluster.stop(node);
        if (node == 3) { // A member that is down may come back without the machine.
          assertRefused(cluster, 1, "[3]");
        }
        startNew(cluster, node);
        if (node < 3) {
          assertRefused(cluster, node, node == 1 ? "[2, 3]" : "[3]");
          proposeOk(cluster, node, FIRST, "during " + node);
        }
      }
      for (int node = 1; node <= 3; node++) {
        awaitAccepted(cluster, node);
      }
      for (int node = 1; node <= 3; node++) {
        cluster.catchUp(node);
        assertEquals(Optional.empty(), haltReason(cluster, node));
        assertEquals(second.get(1).executed, second.get(node).executed);
      }
    }
  }

  /** The refusal names the nodes that lack the machine, once the others have told theirs. */
  private static void assertRefused(TestCluster cluster, int node, String names) throws Exception {
    String wanted = "Nodes " + names + " do not have it";
    await(() -> proposeUnchecked(cluster, node).detail().contains(wanted));
    assertEquals(Status.UNAVAILABLE, proposeUnchecked(cluster, node).status());
  }

  private static void awaitAccepted(TestCluster cluster, int node) {
    await(() -> proposeUnchecked(cluster, node).status() == Status.OK);
  }

  private static ProposeResult proposeUnchecked(TestCluster cluster, int node) {
    try {
      return propose(cluster, node, SECOND, "from " + node);
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** Nodes of earlier versions do not tell their machines. */
  @Test
  void nodesThatTellNothingCountAsNodesWithoutTheNewMachine() throws Exception {
    try (TestCluster cluster = cluster(3, 3).startFounders()) {
      cluster.propose(1, "before");
      cluster.world(3).alters = NewMachineTest::withoutMachines;
      for (int node = 1; node <= 3; node++) {
        cluster.stop(node);
        startNew(cluster, node);
      }
      assertRefused(cluster, 1, "[3]");
      proposeOk(cluster, 1, FIRST, "during");
      cluster.world(3).alters = message -> message;
      cluster.stop(3);
      startNew(cluster, 3);
      awaitAccepted(cluster, 1);
    }
  }

  private static Envelope withoutMachines(Envelope message) {
    if (!message.hasHeartbeat()) {
      return message;
    }
    Envelope.Builder altered = message.toBuilder();
    altered.getHeartbeatBuilder().getMarksBuilderList().forEach(GroupMark.Builder::clearMachines);
    return altered.build();
  }

  @Test
  void foundersUseAllTheirMachinesAtOnce() throws Exception {
    try (TestCluster cluster = cluster(3, 3)) {
      startNew(cluster, 1);
      startNew(cluster, 2); // Node 3 was never started.
      proposeOk(cluster, 1, SECOND, "a");
      proposeOk(cluster, 2, FIRST, "b");
    }
  }

  @Test
  void aMachineWithValuesTakesProposalsWhileAMemberIsDown() throws Exception {
    try (TestCluster cluster = cluster(3, 3)) {
      for (int node = 1; node <= 3; node++) {
        startNew(cluster, node);
      }
      proposeOk(cluster, 1, SECOND, "a");
      cluster.stop(3);
      checkpoint(cluster, 1);
      cluster.stop(1);
      startNew(cluster, 1);
      proposeOk(cluster, 1, SECOND, "b");
      assertEquals(List.of("a", "b"), second.get(1).executed);
    }
  }

  /** A node with the new machine lags, and loads the checkpoint of a node without it. */
  @Test
  void aNewMachineStaysEmptyWhenItsNodeLoadsACheckpointWithoutIt() throws Exception {
    try (TestCluster cluster = cluster(3, 3)) {
      cluster.groupOptions = group -> group.keptCheckpoints(1).keptInstances(0);
      cluster.startFounders();
      cluster.propose(1, "a");
      cluster.stop(3);
      for (int i = 0; i < 20; i++) {
        cluster.propose(1, "b" + i);
      }
      for (int node = 1; node <= 2; node++) {
        int cleaned = node;
        checkpoint(cluster, node);
        await(() -> LocalReplica.of(cluster.node(cleaned), 0).report().logInstances() == 0);
        cluster.stop(node); // Its memory still had the instances that node 3 lacks.
      }
      cluster.start(1);
      cluster.start(2);

      startNew(cluster, 3);

      cluster.catchUp(3);
      assertTrue(
          LocalReplica.of(cluster.node(3), 0).report().checkpointInstance() > 20,
          "no checkpoint was loaded");
      assertEquals(cluster.machine(1).executed, cluster.machine(3).executed);
      assertEquals(Optional.empty(), haltReason(cluster, 3));
      assertEquals(List.of(), second.get(3).executed);
    }
  }

  @Test
  void aNewMachineStartsEmptyInAClusterThatIsMadeFromABackup() throws Exception {
    Path backup = directory.resolve("backup");
    try (TestCluster cluster = cluster(1, 1).startFounders()) {
      cluster.propose(1, "before");
      ClusterBackup.of(cluster.node(1)).writeTo(backup);
    }
    Member founder = new Member(7, "127.0.0.1", TestBed.current().freePort());
    Path data = directory.resolve("restored");
    try (Restore restore = Restore.fromBackup(backup)) {
      restore.createNode("restored", List.of(founder), 7, data);
    }
    TestCluster.Recorder first = new TestCluster.Recorder();
    SecondMachine added = new SecondMachine();
    GroupOptions group =
        GroupOptions.builder(0)
            .membership(Membership.founding(List.of(founder)))
            .machine(first)
            .machine(added)
            .build();
    NodeOptions options =
        NodeOptions.builder()
            .self(founder)
            .clusterName("restored")
            .dataDirectory(data)
            .diskReserveBytes(0)
            .group(group)
            .build();
    try (Node node = TestBed.current().start(options)) {
      CompletableFuture<ProposeResult> result = TestBed.future();
      node.propose(0, TestCluster.bytes("a"), SECOND, result::complete);
      ProposeResult answer = result.get(30, TimeUnit.SECONDS);
      assertEquals(Status.OK, answer.status(), answer.detail());
      assertEquals(List.of("before"), first.executed);
      assertEquals(List.of("a"), added.executed);
    }
  }

  @Test
  void aMemberThatJoinsWithoutAMachineHaltsAndSaysWhatToDo() throws Exception {
    try (TestCluster cluster = cluster(1, 2)) {
      startNew(cluster, 1);
      proposeOk(cluster, 1, SECOND, "a");
      cluster.start(2);
      await(() -> haltReason(cluster, 2).isPresent());
      String reason = haltReason(cluster, 2).orElseThrow();
      assertTrue(reason.contains("Add the machine to the options of the group"), reason);
      assertEquals(Optional.empty(), haltReason(cluster, 1));

      cluster.stop(2);
      startNew(cluster, 2);
      long version = LocalReplica.of(cluster.node(1), 0).membership().version();
      await(() -> LocalReplica.of(cluster.node(2), 0).report().appliedUpTo() >= 1);
      var add = List.<MembershipChange>of(new MembershipChange.Add(cluster.member(2)));
      assertEquals(
          Status.OK,
          cluster
              .node(1)
              .control()
              .changeMembership(0, version, add, true)
              .get(30, TimeUnit.SECONDS)
              .status());
      cluster.catchUp(2);
      assertEquals(List.of("a"), second.get(2).executed);
    }
  }

  /** For example, a release of the application is taken back and then installed again. */
  @Test
  void aMachineThatIsRemovedAndAddedAgainHasItsState() throws Exception {
    try (TestCluster cluster = cluster(1, 1)) {
      cluster.groupOptions = group -> group.keptCheckpoints(1).keptInstances(0);
      startNew(cluster, 1);
      proposeOk(cluster, 1, SECOND, "a");
      checkpoint(cluster, 1);
      for (int i = 0; i < 2; i++) {
        cluster.stop(1);
        cluster.start(1);
        assertEquals(Status.OK, cluster.propose(1, "without the machine").status());
        checkpoint(cluster, 1);
      }
      cluster.stop(1);

      startNew(cluster, 1);

      proposeOk(cluster, 1, SECOND, "b");
      assertEquals(List.of("a", "b"), second.get(1).executed);
    }
  }

  @Test
  void aReleaseWithAnUnusedMachineCanBeTakenBackAndInstalledAgain() throws Exception {
    try (TestCluster cluster = cluster(1, 1).startFounders()) {
      cluster.propose(1, "before");
      for (int i = 0; i < 2; i++) {
        cluster.stop(1);
        startNew(cluster, 1);
        proposeOk(cluster, 1, FIRST, "with the machine");
        checkpoint(cluster, 1);
        cluster.stop(1);
        cluster.start(1);
        assertEquals(Status.OK, cluster.propose(1, "without the machine").status());
        checkpoint(cluster, 1);
      }
      cluster.stop(1);
      startNew(cluster, 1);
      proposeOk(cluster, 1, SECOND, "a");
      assertEquals(List.of("a"), second.get(1).executed);
    }
  }
}

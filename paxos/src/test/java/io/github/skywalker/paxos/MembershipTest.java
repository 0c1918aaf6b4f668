package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes of one group. */
@VirtualTime
final class MembershipTest {

  @TempDir Path directory;

  private static ControlResult change(
      TestCluster cluster, int node, long version, MembershipChange... changes) throws Exception {
    return cluster
        .node(node)
        .control()
        .changeMembership(0, version, List.of(changes))
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  void aNodeJoinsLearnsEverythingAndVotes() throws Exception {
    List<Membership> heard = new CopyOnWriteArrayList<>();
    TestCluster cluster = new TestCluster(directory, 3, 4).withStableMasters();
    cluster.groupOptions = group -> group.onMembership((id, membership) -> heard.add(membership));
    try (cluster) {
      cluster.startFounders();
      for (int i = 0; i < 200; i++) {
        assertEquals(Status.OK, cluster.propose(1, "value " + i).status());
      }
      cluster.start(4);
      await(() -> cluster.machine(4).executed.size() == 200);
      ControlResult added = change(cluster, 1, 0, new MembershipChange.Add(cluster.member(4)));
      assertEquals(Status.OK, added.status(), added.detail());
      await(() -> LocalReplica.of(cluster.node(4), 0).membership().contains(4));
      assertEquals(
          added.membershipVersion().orElseThrow(),
          LocalReplica.of(cluster.node(1), 0).membership().version());
      assertEquals(Status.OK, cluster.propose(4, "from the new one").status());
      cluster.stop(3);
      assertEquals(Status.OK, cluster.propose(4, "with three of four").status());
      await(() -> !heard.isEmpty());
    }
  }

  @Test
  void aReplacedMemberCannotPropose() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, 4).withStableMasters().startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "x").status());
      cluster.start(4);
      await(() -> cluster.machine(4).executed.size() == 1);
      int master = cluster.master();
      assertEquals(Status.OK, cluster.propose(master, "as a member").status());
      ControlResult replaced =
          change(
              cluster,
              cluster.other(master),
              0,
              new MembershipChange.Replace(master, cluster.member(4)));
      assertEquals(Status.OK, replaced.status(), replaced.detail());
      await(() -> !LocalReplica.of(cluster.node(master), 0).membership().contains(master));
      assertEquals(Status.INVALID_NODE, cluster.propose(master, "y").status());
      await(() -> LocalReplica.of(cluster.node(4), 0).membership().contains(4));
      assertEquals(Status.OK, cluster.propose(4, "z").status());
    }
  }

  @Test
  void aMemberMovesToAnotherAddressWithItsData() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 4).startFounders()) {
      assertEquals(Status.OK, cluster.propose(3, "from the old address").status());
      cluster.stop(3);
      cluster.move(3, 4);
      ControlResult moved =
          change(cluster, 1, 0, new MembershipChange.Replace(3, cluster.member(3)));
      assertEquals(Status.OK, moved.status(), moved.detail());
      cluster.start(3);
      cluster.stop(2);
      assertEquals(Status.OK, cluster.propose(3, "from the new one").status());
      assertEquals(
          cluster.member(3),
          LocalReplica.of(cluster.node(1), 0).membership().find(3).orElseThrow());
      assertEquals(2, cluster.machine(3).executed.size());
    }
  }

  /** No record follows the change, so each start finds only a vote for it. Rule M9. */
  @Test
  void aGroupWithoutElectionKnowsItsLastChangeAfterARestart() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 4).withStableMasters();
    cluster.groupOptions = group -> group.useMaster(false);
    try (cluster) {
      cluster.startFounders();
      assertEquals(Status.OK, cluster.propose(1, "x").status());
      cluster.start(4);
      await(() -> cluster.machine(4).executed.size() == 1);
      cluster.stop(4);
      ControlResult replaced =
          change(cluster, 1, 0, new MembershipChange.Replace(3, cluster.member(4)));
      assertEquals(Status.OK, replaced.status(), replaced.detail());
      for (int node : List.of(1, 2, 3)) {
        cluster.stop(node);
      }

      for (int node : List.of(1, 2, 4)) {
        cluster.start(node);
      }
      await(() -> LocalReplica.of(cluster.node(4), 0).membership().contains(4));
      assertEquals(Status.OK, cluster.propose(4, "from the new one").status());
    }
  }

  /** Without the vote of the removed member, the others could wait for ever. */
  @Test
  void aRemovedMemberKeepsTheGroupWhileItsVoteIsNeeded() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3).withStableMasters();
    cluster.groupOptions = group -> group.useMaster(false);
    try (cluster) {
      cluster.startFounders();
      assertEquals(Status.OK, cluster.propose(1, "x").status());
      ControlResult removed = change(cluster, 1, 0, new MembershipChange.Remove(3));
      assertEquals(Status.OK, removed.status(), removed.detail());
      await(() -> !LocalReplica.of(cluster.node(3), 0).membership().contains(3));
      ExecutionException tooEarly =
          assertThrows(
              ExecutionException.class,
              () -> cluster.node(3).control().local().removeGroup(0).get(30, TimeUnit.SECONDS));
      NodeException why = assertInstanceOf(NodeException.class, tooEarly.getCause());
      assertEquals(Status.NOT_CAUGHT_UP, why.status());
      assertEquals(Set.of(0), Set.copyOf(cluster.node(3).groups()));
      assertEquals(Status.OK, cluster.propose(1, "something more").status());
      cluster.catchUp(3);
      cluster.node(3).control().local().removeGroup(0).get(30, TimeUnit.SECONDS);
      assertTrue(cluster.node(3).groups().isEmpty());
    }
  }

  /**
   * The node of the former master still runs and gets grants. These must not protect its ballot in
   * the removed group. Rule L12.
   */
  @Test
  void anotherNodeLeadsAfterTheMasterHasRemovedTheGroup() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.groupOptions = group -> group.retryPeriod(Duration.ofMillis(5));
    try (cluster) {
      cluster.startFounders();
      int master = cluster.master();
      int away = cluster.other(master);
      int third = 6 - master - away;
      assertEquals(Status.OK, cluster.propose(away, "x").status());
      cluster.stop(away);
      cluster.node(master).control().local().removeGroup(0).get(30, TimeUnit.SECONDS);
      cluster.start(away);
      await(() ->
          LocalReplica.of(cluster.node(away), 0).isMaster()
              || LocalReplica.of(cluster.node(third), 0).isMaster());
      assertEquals(Status.OK, cluster.propose(away, "y").status());
    }
  }

  /** If the halted member counted, only one of two members could vote after the change. Rule M4. */
  @Test
  void aMemberWhoseGroupHasHaltedHasNotCaughtUp() throws Exception {
    CompletableFuture<Boolean> told = TestBed.future();
    TestCluster watched = new TestCluster(directory, 3, 3).withStableMasters();
    watched.probe =
        new StepObserver() {
          @Override
          public void stepped(int group, Replica replica, Event event, Ready ready) {
            if (!replica.prepared().isZero() && !replica.notVoting().isEmpty()) {
              told.complete(true);
            }
          }
        };
    try (TestCluster cluster = watched.startFounders()) {
      int master = cluster.master();
      int halted = cluster.other(master);
      int third = 6 - master - halted;
      cluster.halt(halted);
      assertTrue(told.get(30, TimeUnit.SECONDS));
      ControlResult refused = change(cluster, master, 0, new MembershipChange.Remove(third));
      assertEquals(Status.NOT_CAUGHT_UP, refused.status());
      assertEquals(Status.OK, cluster.propose(third, "the group goes on").status());
    }
  }

  @Test
  void aChangeForAnotherVersionIsAConflict() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, 3).withStableMasters().startFounders()) {
      ControlResult first = change(cluster, 1, 0, new MembershipChange.Remove(3));
      assertEquals(Status.OK, first.status(), first.detail());
      ControlResult late = change(cluster, 1, 0, new MembershipChange.Remove(2));
      assertEquals(Status.CONFLICT, late.status());
      assertTrue(LocalReplica.of(cluster.node(1), 0).membership().contains(2));
    }
  }

  @Test
  void aChangeWithoutACaughtUpMajorityIsRefusedWithTheReason() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 3).startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "x").status());
      ControlResult refused =
          change(
              cluster,
              1,
              0,
              new MembershipChange.Add(cluster.member(2)),
              new MembershipChange.Add(cluster.member(3)));
      assertEquals(Status.NOT_CAUGHT_UP, refused.status());
      assertTrue(refused.detail().contains("2=127.0.0.1"), refused.detail());
      assertEquals(Status.OK, cluster.propose(1, "the group goes on").status());
    }
  }

  /** A user who forces a change accepts that the group waits for the new members. */
  @Test
  void aGroupWaitsForItsNewMembersAfterAForcedChange() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 3).startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());
      ControlResult forced =
          cluster
              .node(1)
              .control()
              .changeMembership(
                  0,
                  0,
                  List.of(
                      new MembershipChange.Add(cluster.member(2)),
                      new MembershipChange.Add(cluster.member(3))),
                  true)
              .get(30, TimeUnit.SECONDS);
      assertEquals(Status.OK, forced.status(), forced.detail());
      CompletableFuture<ProposeResult> waits = TestBed.future();
      ProposeOptions soon = ProposeOptions.DEFAULT.withTimeout(Duration.ofMillis(300));
      cluster.node(1).propose(0, TestCluster.bytes("too early"), soon, waits::complete);
      assertNotEquals(Status.OK, waits.get(30, TimeUnit.SECONDS).status());
      cluster.start(2);
      await(() -> LocalReplica.of(cluster.node(2), 0).membership().contains(2));
      assertEquals(Status.OK, cluster.propose(1, "with two of three").status());
    }
  }

  /** Without the hand-over, the others would wait until the lease of the removed master ends. */
  @Test
  void aMasterThatIsRemovedHandsOver() throws Exception {
    TestCluster longLease = new TestCluster(directory, 3, 3);
    longLease.nodeOptions =
        node -> node.lease(Duration.ofSeconds(30)).heartbeatPeriod(Duration.ofMillis(100));
    longLease.groupOptions = group -> group.proposeTimeout(Duration.ofSeconds(25));
    try (TestCluster cluster = longLease.startFounders()) {
      int master = cluster.master();
      List<CompletableFuture<ProposeResult>> load = new ArrayList<>();
      int other = cluster.other(master);
      for (int i = 0; i < 100; i++) {
        load.add(cluster.node(other).propose(0, TestCluster.bytes("before " + i)));
      }
      ControlResult removed = change(cluster, other, 0, new MembershipChange.Remove(master));
      assertEquals(Status.OK, removed.status(), removed.detail());
      for (int i = 0; i < 100; i++) {
        load.add(cluster.node(other).propose(0, TestCluster.bytes("after " + i)));
      }
      for (CompletableFuture<ProposeResult> each : load) {
        ProposeResult result = each.get(20, TimeUnit.SECONDS);
        assertEquals(Status.OK, result.status(), result.detail());
      }
      assertFalse(LocalReplica.of(cluster.node(master), 0).isMaster());
      await(() ->
          LocalReplica.of(cluster.node(other), 0).master().orElseThrow().member().nodeId()
              != master);
    }
  }

  /**
   * The node was down when it was removed. It learns of its removal, and does not contend. Rule M6.
   */
  @Test
  void aRemovedNodeDoesNotContendAndReportsItsRemoval() throws Exception {
    Map<Integer, List<Long>> rounds = new ConcurrentHashMap<>();
    List<Membership> heard = new CopyOnWriteArrayList<>();
    try (TestCluster cluster = new TestCluster(directory, 3, 4).startFounders()) {
      int master = cluster.master();
      int gone = cluster.other(master);
      assertEquals(Status.OK, cluster.propose(gone, "as a member").status());
      cluster.stop(gone);
      cluster.start(4);
      cluster.catchUp(4);
      ControlResult replaced =
          change(cluster, master, 0, new MembershipChange.Replace(gone, cluster.member(4)));
      assertEquals(Status.OK, replaced.status(), replaced.detail());
      await(() -> LocalReplica.of(cluster.node(4), 0).membership().contains(4));
      assertEquals(Status.OK, cluster.propose(4, "without it").status());
      int present = cluster.master();

      cluster.groupOptions = group -> group.onMembership((id, membership) -> heard.add(membership));
      cluster.nodeOptions =
          node ->
              node.observer(
                  new NodeObserver() {
                    @Override
                    public void preparing(int group, long round) {
                      rounds.computeIfAbsent(group, id -> new CopyOnWriteArrayList<>()).add(round);
                    }
                  });
      cluster.start(gone);
      await(() -> !LocalReplica.of(cluster.node(gone), 0).membership().contains(gone));
      ProposeResult refused = cluster.propose(gone, "as a former member");
      assertEquals(Status.INVALID_NODE, refused.status());
      assertTrue(
          refused.detail().contains("version " + replaced.membershipVersion().orElseThrow()),
          refused.detail());
      assertEquals(Optional.of(cluster.member(present)), refused.master());
      await(() -> heard.stream().anyMatch(membership -> !membership.contains(gone)));
      cluster.catchUp(gone);
      for (int id : List.of(1, 2, 3, 4)) {
        if (id != gone) {
          cluster.stop(id);
        }
      }
      assertEquals(GroupReport.Phase.IDLE, LocalReplica.of(cluster.node(gone), 0).report().phase());
      assertEquals(Map.of(), rounds);
    }
  }

  @Test
  void aNodeWithAnEmptyDiskIsRefusedAndLearnsTheReason() throws Exception {
    List<String> refusals = new CopyOnWriteArrayList<>();
    TestCluster observed = new TestCluster(directory, 3, 3);
    observed.nodeOptions =
        node ->
            node.observer(
                new NodeObserver() {
                  @Override
                  public void refusedBy(String peer, String reason) {
                    refusals.add(peer + ": " + reason);
                  }
                });
    try (TestCluster cluster = observed.startFounders()) {
      assertEquals(Status.OK, cluster.propose(3, "whole").status());
      cluster.stop(3);
      Files.move(cluster.dataDirectory(3), directory.resolve("lost"));
      cluster.start(3);
      String why = "not admitted with this data directory";
      await(() -> refusals.stream().anyMatch(each -> each.contains(why)));
      assertTrue(refusals.stream().anyMatch(each -> each.contains("new id")), refusals::toString);
      assertEquals(Status.OK, cluster.propose(1, "without it").status());
      assertEquals(List.of(), cluster.machine(3).executed);
    }
  }
}

package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Outcome;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The behavior of a node towards its users. */
@VirtualTime
final class NodeTest {

  @TempDir Path directory;

  private TestCluster cluster(int founders) throws IOException {
    return new TestCluster(directory, founders, founders);
  }

  @Test
  void allNodesExecuteAllProposalsInOneOrder() throws Exception {
    try (TestCluster cluster = cluster(3).startFounders()) {
      for (int i = 0; i < 30; i++) {
        assertEquals(Status.OK, cluster.propose(1 + i % 3, "value " + i).status());
      }
      for (int id = 1; id <= 3; id++) {
        cluster.catchUp(id);
        assertEquals(cluster.machine(1).executed, cluster.machine(id).executed);
      }
      assertEquals(30, cluster.machine(1).executed.size());
    }
  }

  @Test
  void aRestartedNodeKeepsItsDataAndLearnsTheRest() throws Exception {
    try (TestCluster cluster = cluster(3).startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());
      cluster.stop(3);
      for (int i = 0; i < 500; i++) {
        assertEquals(Status.OK, cluster.propose(1, "away " + i).status());
      }
      cluster.start(3);
      cluster.catchUp(3);
      assertEquals(501, cluster.machine(3).executed.size());
      assertEquals(Status.OK, cluster.propose(3, "after").status());
    }
  }

  @Test
  void aClusterThatIsStoppedAndStartedHasLostNothing() throws Exception {
    try (TestCluster cluster = cluster(3).startFounders()) {
      for (int i = 0; i < 100; i++) {
        assertEquals(Status.OK, cluster.propose(1, "value " + i).status());
      }
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
      }
      cluster.startFounders();
      cluster.catchUp(2);
      assertEquals(100, cluster.machine(2).executed.size());
    }
  }

  @Test
  void aStartWithOtherFoundingMembersIsRefusedAndLosesNothing() throws Exception {
    try (TestCluster cluster = cluster(3).startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());
      cluster.stop(1);
      cluster.groupOptions =
          group -> group.foundingMembers(List.of(cluster.member(1), cluster.member(2)));
      String refusal = assertThrows(IOException.class, () -> cluster.start(1)).getMessage();
      assertTrue(refusal.contains("Group 0 was founded with"), refusal);

      cluster.groupOptions = group -> group;
      cluster.freshWorld(1);
      cluster.start(1);
      cluster.catchUp(1);
      assertEquals(List.of("before"), cluster.machine(1).executed);
    }
  }

  @Test
  void aGroupWithOneMemberNeedsNoOtherNode() throws Exception {
    try (TestCluster cluster = cluster(1).startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "alone").status());
      assertEquals(1, cluster.master());
      assertTrue(
          LocalReplica.of(cluster.node(1), 0)
                  .readBarrier(ReadConsistency.LINEARIZABLE)
                  .get(10, TimeUnit.SECONDS)
              > 0);
    }
  }

  @Test
  void invalidProposalsAreRefusedAtOnce() throws Exception {
    TestCluster cluster = cluster(1);
    cluster.groupOptions = group -> group.maxProposalBytes(100).maxPendingProposals(3);
    try (cluster) {
      cluster.startFounders();
      cluster.master();
      assertEquals(Status.INVALID_NODE, cluster.node(1).propose(7, bytes("x")).get().status());
      ProposeResult large = cluster.node(1).propose(0, new byte[101]).get();
      assertEquals(Status.TOO_LARGE, large.status());
      assertTrue(large.detail().contains("GroupOptions.maxProposalBytes"), large.detail());
      assertThrows(
          IllegalArgumentException.class,
          () ->
              cluster
                  .node(1)
                  .propose(0, bytes("x"), ProposeOptions.DEFAULT.withMachine(9), result -> {}));
      assertThrows(NodeException.class, () -> LocalReplica.of(cluster.node(1), 7).report());
    }
  }

  @Test
  void anInvalidSegmentSizeIsRefused() {
    IllegalArgumentException refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> NodeOptions.builder().segmentBytes((1 << 20) + 1));
    assertTrue(String.valueOf(refused.getMessage()).contains("NodeOptions.segmentBytes"));
  }

  @Test
  void aFrameLimitBelowTheMessagesOfAGroupIsRefused() throws Exception {
    TestCluster cluster = cluster(1);
    cluster.groupOptions = group -> group.maxProposalBytes(1000).maxValueBytes(1000 + 24);
    cluster.nodeOptions = node -> node.maxFrameBytes((2 << 20) - 1);
    try (cluster) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, cluster::startFounders);
      assertTrue(String.valueOf(refused.getMessage()).contains("NodeOptions.maxFrameBytes"));
    }
  }

  /** Any two of the values together are larger than a frame. */
  @Test
  void aRestartedNodeLearnsValuesThatNearlyFillAFrame() throws Exception {
    TestCluster cluster = cluster(3);
    cluster.groupOptions = group -> group.maxProposalBytes(1_500_000).windowInstances(1);
    cluster.nodeOptions = node -> node.maxFrameBytes(2 << 20);
    try (cluster) {
      cluster.startFounders();
      int away = cluster.other(cluster.master());
      cluster.stop(away);
      for (int i = 0; i < 8; i++) {
        ProposeResult result =
            cluster
                .node(cluster.master())
                .propose(0, new byte[i % 2 == 0 ? 600_000 : 1_500_000])
                .get(30, TimeUnit.SECONDS);
        assertEquals(Status.OK, result.status());
      }
      cluster.start(away);
      cluster.catchUp(away);
      assertEquals(8, cluster.machine(away).executed.size());
    }
  }

  @Test
  void aFullQueueAnswersOverloadedAndEveryCallbackComesOnce() throws Exception {
    TestCluster cluster = cluster(1);
    cluster.groupOptions = group -> group.maxPendingProposals(10);
    try (cluster) {
      cluster.startFounders();
      cluster.master();
      AtomicInteger ok = new AtomicInteger();
      AtomicInteger refused = new AtomicInteger();
      for (int i = 0; i < 5_000; i++) {
        cluster
            .node(1)
            .propose(
                0,
                bytes("x"),
                result -> (result.status() == Status.OK ? ok : refused).incrementAndGet());
      }
      await(() -> ok.get() + refused.get() == 5_000);
      assertTrue(refused.get() > 0, "5,000 proposals at once never found 10 places taken");
      cluster.catchUp(1);
      assertEquals(ok.get(), cluster.machine(1).executed.size());
    }
  }

  @Test
  void aCallbackCanProposeAndAThrowingOneDelaysNoOther() throws Exception {
    try (TestCluster cluster = cluster(1).startFounders()) {
      CompletableFuture<ProposeResult> second = TestBed.future();
      cluster
          .node(1)
          .propose(
              0,
              bytes("first"),
              result -> {
                cluster.node(1).propose(0, bytes("second"), second::complete);
                throw new IllegalStateException("a callback that throws");
              });
      assertEquals(Status.OK, second.get(20, TimeUnit.SECONDS).status());
    }
  }

  @Test
  void aThrowingMachineHaltsOnlyItsGroup() throws Exception {
    CompletableFuture<String> told = TestBed.future();
    TestCluster cluster = cluster(1);
    cluster.groupOptions = group -> group.onHalt((id, reason) -> told.complete(reason));
    cluster.nodeOptions = node -> node.group(cluster.group(1, 1, new TestCluster.Recorder()));
    try (cluster) {
      cluster.startFounders();
      assertEquals(Status.HALTED, cluster.propose(1, "fail").status());
      assertTrue(told.get(10, TimeUnit.SECONDS).contains("told to fail"));
      assertEquals(Status.UNAVAILABLE, cluster.propose(1, "again").status());
      assertTrue(LocalReplica.of(cluster.node(1), 0).report().haltReason().isPresent());
      ProposeResult other = cluster.node(1).propose(1, bytes("x")).get(20, TimeUnit.SECONDS);
      assertEquals(Status.OK, other.status());
    }
  }

  /** After a failed step, a record may never be written, for example a promise. */
  @Test
  void aFailedStepHaltsItsGroup() throws Exception {
    TestCluster cluster = cluster(1);
    cluster.probe =
        new StepObserver() {
          @Override
          public void stepped(int group, Replica replica, Event event, Ready ready) {
            if (event instanceof Event.Propose) {
              throw new IllegalStateException("the step goes no further");
            }
          }
        };
    try (cluster) {
      cluster.startFounders();
      cluster.master();
      assertEquals(Status.HALTED, cluster.propose(1, "x").status());
      String reason = LocalReplica.of(cluster.node(1), 0).report().haltReason().orElseThrow();
      assertTrue(reason.contains("the step goes no further"), reason);
    }
  }

  @Test
  void theDecisionsOfAFailedStepAreExecutedAndAnswered() throws Exception {
    TestCluster cluster = cluster(1);
    cluster.probe =
        new StepObserver() {
          @Override
          public void stepped(int group, Replica replica, Event event, Ready ready) {
            if (ready.outcomes.stream().anyMatch(NodeTest::decidesProposals)) {
              throw new OutOfMemoryError("for this step");
            }
          }
        };
    try (cluster) {
      cluster.startFounders();
      cluster.master();
      assertEquals(Status.OK, cluster.propose(1, "x").status());
      assertEquals(List.of("x"), cluster.machine(1).executed);
      await(() -> LocalReplica.of(cluster.node(1), 0).report().haltReason().isPresent());
    }
  }

  static boolean decidesProposals(Outcome outcome) {
    return outcome instanceof Outcome.Decided decided && !decided.value().entries().isEmpty();
  }

  @Test
  void aFailedRemovalOfAGroupIsReported() throws Exception {
    TestCluster cluster = cluster(1);
    cluster.probe =
        new StepObserver() {
          @Override
          public void stepped(int group, Replica replica, Event event, Ready ready) {
            if (event instanceof Event.Drop) {
              throw new OutOfMemoryError("for this step");
            }
          }
        };
    try (cluster) {
      cluster.startFounders();
      cluster.master();
      CompletableFuture<Void> removal = cluster.node(1).control().local().removeGroup(0);
      assertThrows(ExecutionException.class, () -> removal.get(20, TimeUnit.SECONDS));
    }
  }

  @Test
  void withoutAMajorityTheOutcomeIsUnknownAndLaterTheProposalIsNotExecuted() throws Exception {
    try (TestCluster cluster = cluster(3)) {
      cluster.groupOptions = group -> group.proposeTimeout(Duration.ofMillis(300));
      cluster.start(1);
      ProposeResult result = cluster.propose(1, "lost");
      assertEquals(Status.TIMEOUT, result.status());
      assertEquals(Status.Fate.UNKNOWN, result.fate());
      cluster.groupOptions = group -> group; // The timeout would also limit the read at node 2.
      cluster.start(2);
      await(() ->
          LocalReplica.of(cluster.node(1), 0).isMaster()
              || LocalReplica.of(cluster.node(2), 0).isMaster());
      ProposeResult next = cluster.propose(1, "next");
      while (next.status() != Status.OK) {
        next = cluster.propose(1, "next");
      }
      cluster.catchUp(2);
      assertFalse(cluster.machine(2).executed.contains("lost"), "it was cancelled, and executed");
    }
  }

  @Test
  void groupsAreCreatedAndRemovedWhileTheNodeRuns() throws Exception {
    try (TestCluster cluster = cluster(3).startFounders()) {
      List<CompletableFuture<Void>> created = new ArrayList<>();
      for (int id = 1; id <= 3; id++) {
        TestCluster.Recorder machine = new TestCluster.Recorder();
        created.add(cluster.node(id).control().createGroup(cluster.group(5, id, machine)));
      }
      for (CompletableFuture<Void> each : created) {
        each.get(20, TimeUnit.SECONDS);
      }
      ProposeResult result = cluster.node(2).propose(5, bytes("x")).get(20, TimeUnit.SECONDS);
      assertEquals(Status.OK, result.status());
      cluster.node(2).control().local().removeGroup(5).get(20, TimeUnit.SECONDS);
      assertEquals(Status.INVALID_NODE, cluster.node(2).propose(5, bytes("x")).get().status());
      GroupOptions again = cluster.group(5, 2, new TestCluster.Recorder());
      assertThrows(
          Exception.class,
          () -> cluster.node(2).control().createGroup(again).get(20, TimeUnit.SECONDS));
      ProposeResult elsewhere = cluster.node(1).propose(5, bytes("y")).get(20, TimeUnit.SECONDS);
      assertEquals(Status.OK, elsewhere.status());
    }
  }

  @Test
  void creatingAndRemovingGroupsAlwaysCompletes() throws Exception {
    TestCluster cluster = cluster(1);
    cluster.groups = 2;
    try (cluster) {
      cluster.startFounders();
      cluster.catchUp(1);
      fails(cluster.node(1).control().createGroup(cluster.group(5, 1, new Broken())));
      cluster.world(1).faults = (operation, file) -> new IOException("the disk is gone");
      fails(cluster.node(1).control().local().removeGroup(1));
      Node node = cluster.node(1);
      cluster.stop(1);
      fails(node.control().local().removeGroup(0));
      fails(node.control().createGroup(cluster.group(5, 1, new TestCluster.Recorder())));
    }
  }

  /** A machine that throws when it is asked for its last instance. */
  private static final class Broken implements StateMachine {
    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public long executedUpTo() {
      throw new AssertionError("a machine that is broken");
    }

    @Override
    public Object execute(Execution execution) {
      throw new AssertionError("a machine that is broken");
    }
  }

  private static void fails(CompletableFuture<Void> future) {
    ExecutionException failed =
        assertThrows(ExecutionException.class, () -> future.get(20, TimeUnit.SECONDS));
    assertInstanceOf(NodeException.class, failed.getCause());
  }

  @Test
  void aGroupWithoutElectionHasNoMasterAndExecutesProposals() throws Exception {
    TestCluster cluster = cluster(3);
    cluster.groupOptions = group -> group.useMaster(false);
    try (cluster) {
      cluster.startFounders();
      for (int i = 0; i < 30; i++) {
        assertEquals(Status.OK, cluster.propose(1 + i % 3, "value " + i).status());
      }
      for (int id = 1; id <= 3; id++) {
        cluster.catchUp(id);
        assertTrue(LocalReplica.of(cluster.node(id), 0).master().isEmpty());
        assertFalse(LocalReplica.of(cluster.node(id), 0).isMaster());
        assertEquals(cluster.machine(1).executed, cluster.machine(id).executed);
      }
    }
  }

  @Test
  void aReportShowsTheStateOfTheGroup() throws Exception {
    try (TestCluster cluster = cluster(3).withStableMasters().startFounders()) {
      int master = cluster.master();
      assertEquals(Status.OK, cluster.propose(master, "x").status());
      GroupReport report = LocalReplica.of(cluster.node(master), 0).report();
      assertEquals(GroupReport.Phase.PREPARED, report.phase());
      assertTrue(report.isMaster());
      assertEquals(0, report.pendingProposals());
      assertTrue(report.appliedUpTo() > 0);
      assertEquals(3, report.membership().members().size());
      int follower = cluster.other(master);
      cluster.catchUp(follower);
      await(() ->
          LocalReplica.of(cluster.node(follower), 0).report().phase() == GroupReport.Phase.IDLE);
    }
  }
}

package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.MasterListener;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.MembershipListener;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.Group;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose state machine is slower than the group. */
@Tag("real-time")
final class SlowMachineTest {

  private static final int BOUND = 64 << 10;
  private static final int PAYLOAD = 1000;
  private static final int PROPOSALS = 2000;

  @TempDir Path directory;

  /** Starts three nodes. The machine of the third one is blocked until it is released. */
  private TestCluster cluster() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.groupOptions = group -> group.maxUnappliedBytes(BOUND);
    cluster.startFounders();
    cluster.machine(3).hold();
    return cluster;
  }

  private static String value(int number) {
    return number + "x".repeat(PAYLOAD);
  }

  private static void proposeAll(TestCluster cluster, int node) throws Exception {
    for (int from = 0; from < PROPOSALS; from += 50) {
      List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
      for (int i = from; i < from + 50; i++) {
        results.add(cluster.node(node).propose(0, TestCluster.bytes(value(i))));
      }
      for (int i = 0; i < 50; i++) {
        Status status = results.get(i).get(30, TimeUnit.SECONDS).status();
        while (status == Status.OVERLOADED) { // The bound is small for a busy machine.
          status = cluster.propose(node, value(from + i)).status();
        }
        assertEquals(Status.OK, status);
      }
    }
  }

  @Test
  void aBlockedMachineCatchesUpFromTheLogAndItsNodeStaysWithinItsBound() throws Exception {
    try (TestCluster cluster = cluster()) {
      proposeAll(cluster, 1);
      Group slow = ((PaxosNode) cluster.node(3)).groups.find(0);
      TestCluster.await(() ->
          slow.view().chosenUpTo()
              == ((PaxosNode) cluster.node(1)).groups.find(0).view().chosenUpTo());
      assertTrue(slow.applier().queue().unappliedBytes() > PROPOSALS * PAYLOAD / 2);
      assertTrue(
          slow.applier().queue().heldBytes() < 2 * BOUND + (1 << 20),
          () -> slow.applier().queue().heldBytes() + " bytes are held");
      assertEquals(Status.OVERLOADED, cluster.propose(3, "one more").status());

      cluster.machine(3).release();
      cluster.catchUp(3);
      assertEquals(cluster.machine(1).executed, cluster.machine(3).executed);
      assertEquals(0, slow.applier().queue().heldBytes());
      assertEquals(Status.OK, cluster.propose(3, "one more").status());
    }
  }

  /** A node reads its log much faster than it has received the values. It holds 16 MiB. */
  @Test
  void aStartKeepsOnlyAFewValuesOfTheLogInMemory() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      for (int i = 0; i < 64; i++) {
        assertEquals(Status.OK, cluster.propose(1, i + "x".repeat(500_000)).status());
      }
      List<String> executed = cluster.machine(1).executed;
      cluster.stop(1);
      TestCluster.Recorder blocked = new TestCluster.Recorder();
      blocked.hold();

      Group slow = ((PaxosNode) cluster.start(1, blocked)).groups.find(0);

      assertTrue(slow.applier().queue().unappliedBytes() > 30_000_000);
      long held = slow.applier().queue().heldBytes();
      assertTrue(held < 17 << 20, held + " bytes are held");
      blocked.release();
      cluster.catchUp(1);
      assertEquals(executed, blocked.executed);
    }
  }

  /** Records the changes of the master and the membership. */
  private static final class Listener implements MasterListener, MembershipListener {
    final List<String> heard = new CopyOnWriteArrayList<>();

    @Override
    public void masterChanged(int group, Optional<Master> master) {
      heard.add("master");
    }

    @Override
    public void membershipChanged(int group, Membership membership) {
      heard.add("membership " + membership.members().size());
    }
  }

  @Test
  void eventsOfOneKindDoNotReplaceOthers() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    Listener listener = new Listener();
    cluster.groupOptions = group -> group.maxUnappliedBytes(BOUND);
    try (cluster) {
      cluster.start(1);
      cluster.start(2);
      cluster.groupOptions =
          group -> group.maxUnappliedBytes(BOUND).onMaster(listener).onMembership(listener);
      cluster.start(3);
      cluster.machine(3).hold();
      for (int i = 0; i < 3 * BOUND / PAYLOAD; i++) {
        assertEquals(Status.OK, cluster.propose(1, value(i)).status());
      }
      Group slow = ((PaxosNode) cluster.node(3)).groups.find(0);
      TestCluster.await(() -> slow.applier().queue().hasBacklog());
      long version = LocalReplica.of(cluster.node(1), 0).membership().version();
      ControlResult removal =
          cluster
              .node(1)
              .control()
              .changeMembership(0, version, List.of(new MembershipChange.Remove(2)))
              .get(30, TimeUnit.SECONDS);
      assertEquals(Status.OK, removal.status(), removal.detail());
      TestCluster.await(() ->
          slow.view()
              .master()
              .filter(now -> now.version() > removal.membershipVersion().orElseThrow())
              .isPresent());
      cluster.machine(3).release();
      TestCluster.await(() -> listener.heard.contains("membership 2"));
    }
  }

  @Test
  void aNodeThatClosesWithABlockedMachineAnswersEveryProposal() throws Exception {
    try (TestCluster cluster = cluster()) {
      List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        results.add(cluster.node(3).propose(0, TestCluster.bytes(value(i))));
      }
      proposeAll(cluster, 1);
      Thread closing = new Thread(() -> cluster.stop(3));
      closing.start();
      cluster.machine(3).release();
      closing.join();
      for (CompletableFuture<ProposeResult> result : results) {
        assertTrue(result.isDone());
      }
    }
  }
}

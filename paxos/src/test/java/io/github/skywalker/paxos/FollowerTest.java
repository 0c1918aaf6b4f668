package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that host a group and are not members of it. */
@VirtualTime
final class FollowerTest {

  @TempDir Path directory;

  /** For each follower, the nodes that it follows. */
  private final Map<Integer, List<Integer>> followed = new TreeMap<>();

  private TestCluster cluster(int founders, int all) throws Exception {
    TestCluster cluster = new TestCluster(directory, founders, all);
    cluster.followed =
        node -> followed.getOrDefault(node, List.of()).stream().map(cluster::member).toList();
    cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(100));
    return cluster;
  }

  private static void propose(TestCluster cluster, int node, String what, int count)
      throws Exception {
    for (int i = 0; i < count; i++) {
      assertEquals(Status.OK, cluster.propose(node, what + " " + i).status());
    }
  }

  private static void change(TestCluster cluster, int node, MembershipChange change)
      throws Exception {
    long version = LocalReplica.of(cluster.node(node), 0).membership().version();
    ControlResult changed =
        cluster
            .node(node)
            .control()
            .changeMembership(0, version, List.of(change))
            .get(30, TimeUnit.SECONDS);
    assertEquals(Status.OK, changed.status(), changed.detail());
  }

  private static Set<Integer> ids(Iterable<Member> members) {
    Set<Integer> ids = new TreeSet<>();
    members.forEach(member -> ids.add(member.nodeId()));
    return ids;
  }

  @Test
  void aFollowerLearnsAndServesReadsAndNeitherVotesNorProposes() throws Exception {
    followed.put(4, List.of(2));
    try (TestCluster cluster = cluster(3, 4).startFounders()) {
      cluster.start(4);
      propose(cluster, 1, "value", 50);
      cluster.catchUp(4);
      assertEquals(50, cluster.machine(4).executed.size());
      await(() -> ids(LocalReplica.of(cluster.node(1), 0).cluster().followers()).equals(Set.of(4)));
      assertEquals(Set.of(4), ids(LocalReplica.of(cluster.node(4), 0).cluster().followers()));
      assertEquals(Set.of(1, 2, 3), ids(LocalReplica.of(cluster.node(4), 0).cluster().members()));
      assertEquals(Status.INVALID_NODE, cluster.propose(4, "from the follower").status());

      int master = cluster.master();
      for (int id = 1; id <= 3; id++) {
        if (id != master) {
          cluster.stop(id);
        }
      }
      CompletableFuture<ProposeResult> alone = TestBed.future();
      ProposeOptions soon = ProposeOptions.DEFAULT.withTimeout(Duration.ofMillis(500));
      cluster.node(master).propose(0, TestCluster.bytes("alone"), soon, alone::complete);
      assertNotEquals(Status.OK, alone.get(30, TimeUnit.SECONDS).status());
      assertFalse(cluster.world(4).hasVoted(0), "A follower was asked for a vote, and gave it");
    }
  }

  /** Rule E13. The follower receives no heartbeat once it knows the master. */
  @Test
  void proposalsOfAFollowerAreExecutedOnceAndInOrderWithoutWaitingForHeartbeats() throws Exception {
    followed.put(4, List.of(1));
    try (TestCluster cluster = cluster(3, 4)) {
      cluster.nodeOptions = TestCluster::withLongLease; // Only heartbeats tell of a new master.
      cluster.groupOptions = group -> group.followersPropose(true).balanceMaster(false);
      AtomicBoolean isDeaf = new AtomicBoolean();
      cluster.world(4).drops = message -> message.hasHeartbeat() && isDeaf.get();
      cluster.startFounders().start(4);
      propose(cluster, 4, "first", 1);
      isDeaf.set(true);
      propose(cluster, 4, "second", 20);
      isDeaf.set(false);

      int master = cluster.master();
      List<String> values = IntStream.range(0, 200).mapToObj(i -> "third " + i).toList();
      List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
      for (String value : values) {
        results.add(cluster.node(4).propose(0, TestCluster.bytes(value)));
        if (results.size() == 100) {
          cluster.stop(master);
        }
      }
      for (CompletableFuture<ProposeResult> result : results) {
        assertEquals(Status.OK, result.get(60, TimeUnit.SECONDS).status());
      }
      int member = master % 3 + 1;
      cluster.catchUp(member);
      List<String> executed = cluster.machine(member).executed;
      assertEquals(values, executed.subList(21, executed.size()));
      assertEquals(executed, cluster.machine(4).executed);
      assertFalse(cluster.world(4).hasVoted(0));
    }
  }

  /** The follower receives no heartbeat, and the first answer with chosen values is lost. */
  @Test
  void aReadAtAFollowerDoesNotWaitForAHeartbeat() throws Exception {
    followed.put(4, List.of(1));
    try (TestCluster cluster = cluster(3, 4)) {
      AtomicBoolean taught = new AtomicBoolean();
      cluster.world(4).drops =
          message -> message.hasHeartbeat() || (message.hasLearned() && !taught.getAndSet(true));
      cluster.startFounders().start(4);
      for (int round = 1; round <= 3; round++) {
        propose(cluster, 1, "round " + round, 3);
        cluster.catchUp(4);
        assertEquals(3 * round, cluster.machine(4).executed.size());
      }
    }
  }

  @Test
  void aFollowerSendsValuesFromItsLogToAnother() throws Exception {
    aFollowerTeachesAnother(false);
  }

  @Test
  void aFollowerSendsACheckpointToAnother() throws Exception {
    aFollowerTeachesAnother(true);
  }

  private void aFollowerTeachesAnother(boolean byCheckpoint) throws Exception {
    followed.put(2, List.of(1));
    followed.put(3, List.of(2));
    try (TestCluster cluster = cluster(1, 3)) {
      cluster.groupOptions = group -> group.keptCheckpoints(1).keptInstances(0);
      cluster.startFounders().start(2);
      propose(cluster, 1, "value", 100);
      cluster.catchUp(2);
      if (byCheckpoint) {
        cluster.node(2).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
        await(() -> LocalReplica.of(cluster.node(2), 0).report().logInstances() == 0);
      }
      cluster.stop(1);
      cluster.start(3);
      await(() -> cluster.machine(3).executed.size() == 100);
      assertEquals(cluster.machine(2).executed, cluster.machine(3).executed);
      assertEquals(
          byCheckpoint, LocalReplica.of(cluster.node(3), 0).report().checkpointInstance() > 0);
    }
  }

  @Test
  void aFollowerBecomesAMemberAndARemovedMemberFollows() throws Exception {
    followed.put(4, List.of(1));
    try (TestCluster cluster = cluster(3, 4).startFounders()) {
      cluster.start(4);
      propose(cluster, 1, "value", 5);
      cluster.catchUp(4);
      change(cluster, 1, new MembershipChange.Replace(3, cluster.member(4)));
      await(() -> LocalReplica.of(cluster.node(4), 0).membership().contains(4));
      propose(cluster, 4, "as a member", 5);
      cluster.catchUp(3);
      assertEquals(10, cluster.machine(3).executed.size());
      await(() -> ids(LocalReplica.of(cluster.node(4), 0).cluster().followers()).equals(Set.of(3)));
    }
  }

  /**
   * All founders are replaced and stopped while a follower is down. The other follower, which it
   * knows, has halted: it sends no values, but reports the newest membership. Rule M7.
   */
  @Test
  void aNodeFindsTheNewMembersAfterAllKnownOnesWereReplaced() throws Exception {
    followed.put(7, List.of(1, 8));
    followed.put(8, List.of(1));
    try (TestCluster cluster = cluster(3, 8).startFounders()) {
      cluster.start(8);
      cluster.start(7);
      propose(cluster, 1, "early", 10);
      cluster.catchUp(7);
      cluster.stop(7);
      for (int next = 4; next <= 6; next++) {
        cluster.start(next);
        cluster.catchUp(next);
        Member by = cluster.member(next);
        change(cluster, next == 4 ? 1 : 4, new MembershipChange.Replace(next - 3, by));
      }
      propose(cluster, 4, "late", 10);
      cluster.catchUp(8);
      cluster.machine(8).failsAt = "late 10";
      assertEquals(Status.OK, cluster.propose(4, "late 10").status());
      await(() -> LocalReplica.of(cluster.node(8), 0).report().haltReason().isPresent());
      List<Integer> founders = List.of(1, 2, 3);
      founders.forEach(cluster::stop);
      long version = LocalReplica.of(cluster.node(4), 0).membership().version();

      cluster.start(7);
      await(() -> cluster.machine(7).executed.size() == 21);
      Membership learned = LocalReplica.of(cluster.node(7), 0).membership();
      assertEquals(version, learned.version());
      assertEquals(Set.of(4, 5, 6), ids(learned.members()));
      assertEquals(learned, LocalReplica.of(cluster.node(7), 0).cluster().newestMembership());
      cluster.catchUp(7);
    }
  }

  @Test
  void aFounderCannotFollow() throws Exception {
    followed.put(1, List.of(2));
    try (TestCluster cluster = cluster(3, 3)) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, () -> cluster.start(1));
      assertTrue(
          String.valueOf(refused.getMessage()).contains("GroupOptions.follow: node 1"),
          refused.getMessage());
    }
  }
}

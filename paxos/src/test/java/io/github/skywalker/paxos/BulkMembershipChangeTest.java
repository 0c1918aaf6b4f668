package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.MembershipChange.Add;
import io.github.skywalker.api.MembershipChange.Remove;
import io.github.skywalker.api.MembershipChange.Replace;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.ReconfigurableGroup;
import io.github.skywalker.paxos.node.calls.BulkMembershipChange;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.RunLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls that change the membership of all groups. */
@VirtualTime
final class BulkMembershipChangeTest {

  private static final int GROUPS = 24;

  @TempDir Path directory;

  private static Membership membership(int... ids) {
    List<Member> members = Arrays.stream(ids).mapToObj(BulkMembershipChangeTest::member).toList();
    return Membership.founding(members);
  }

  private static Member member(int id) {
    return new Member(id, "host" + id, 7000 + id);
  }

  private static Optional<MembershipChange> missing(MembershipChange change, int... ids) {
    return BulkMembershipChange.missing(change, membership(ids));
  }

  @Test
  void onlyTheMissingPartOfAChangeIsRequested() {
    Replace replace = new Replace(3, member(4));
    assertEquals(Optional.of(replace), missing(replace, 1, 2, 3));
    assertEquals(Optional.of(new Remove(3)), missing(replace, 2, 3, 4));
    assertEquals(Optional.empty(), missing(replace, 1, 2, 4));
    assertEquals(Optional.empty(), missing(replace, 1, 2));
    assertEquals(Optional.empty(), missing(new Add(member(3)), 1, 2, 3));
    assertEquals(Optional.of(new Add(member(4))), missing(new Add(member(4)), 1, 2));
    assertEquals(Optional.empty(), missing(new Remove(3), 1, 2));
    assertEquals(Optional.of(new Remove(3)), missing(new Remove(3), 2, 3));
    Member moved = new Member(3, "elsewhere", 7003);
    assertEquals(Optional.of(new Replace(3, moved)), missing(new Replace(3, moved), 1, 3));
    assertEquals(Optional.empty(), missing(new Replace(3, member(3)), 1, 3));
    assertEquals(Optional.of(new Add(moved)), missing(new Add(moved), 1, 3));
  }

  /** A group whose membership must not be changed. */
  private record FixedGroup(
      int id,
      Membership membership,
      Map<Integer, Long> peers,
      long chosenUpTo,
      long retryNanos,
      long patienceNanos)
      implements ReconfigurableGroup {
    @Override
    public CompletableFuture<ProposeResult> changeMembership(
        long expected, List<MembershipChange> changes, boolean force) {
      throw new AssertionError(changes);
    }
  }

  @Test
  void manyGroupsThatNeedNoChangeDoNotOverflowTheStack() throws Exception {
    Membership members = membership(1, 2);
    List<FixedGroup> groups =
        IntStream.range(0, 50_000)
            .mapToObj(id -> new FixedGroup(id, members, Map.of(), 0, 0, 0))
            .toList();
    TestBed bed = TestBed.current();
    try (RunLoop loop = bed.world().loop("changes")) {
      BulkMembershipChange bulk = new BulkMembershipChange(1, loop, bed.clock(), Runnable::run);
      SortedMap<Integer, ControlResult> results =
          get(bed.awaitable(bulk.change(groups, new Remove(3))));
      assertEquals(groups.size(), results.size());
      assertTrue(results.values().stream().allMatch(result -> result.status() == Status.OK));
    }
  }

  private static SortedMap<Integer, ControlResult> get(
      CompletableFuture<SortedMap<Integer, ControlResult>> results) throws Exception {
    return results.get(60, TimeUnit.SECONDS);
  }

  private static void assertAllOk(SortedMap<Integer, ControlResult> results) {
    assertEquals(GROUPS, results.size());
    results.forEach((group, result) ->
        assertEquals(Status.OK, result.status(), () -> group + ": " + result.detail()));
  }

  private TestCluster cluster(int founders, int all) throws Exception {
    TestCluster cluster = new TestCluster(directory, founders, all);
    cluster.groups = GROUPS;
    cluster.nodeOptions = TestCluster::withLongLease;
    cluster.groupOptions = group -> group.proposeTimeout(Duration.ofSeconds(40));
    return cluster;
  }

  /** In some groups, the change is already made in part or completely before the call. */
  @Test
  void aNodeIsReplacedInAllGroupsAndASecondCallChangesNothing() throws Exception {
    try (TestCluster cluster = cluster(3, 4).startFounders()) {
      cluster.start(4);
      for (int group = 0; group < GROUPS; group++) {
        assertEquals(Status.OK, cluster.node(1).propose(group, new byte[1]).get().status());
      }
      Replace whole = new Replace(3, cluster.member(4));
      assertEquals(Status.OK, change(cluster, 1, whole).status());
      assertEquals(Status.OK, change(cluster, 2, new Add(cluster.member(4))).status());
      assertEquals(Status.OK, change(cluster, 3, new Remove(3)).status());

      assertAllOk(
          get(
              cluster
                  .node(1)
                  .control()
                  .changeEverywhere(new MembershipChange.Replace(3, cluster.member(4)))));

      for (int group = 0; group < GROUPS; group++) {
        Membership now = LocalReplica.of(cluster.node(1), group).membership();
        assertFalse(now.contains(3), () -> "still a member: " + now);
        assertEquals(group != 3, now.contains(4));
        assertEquals(group == 3 ? 2 : 3, now.members().size());
      }
      SortedMap<Integer, ControlResult> again =
          get(
              cluster
                  .node(2)
                  .control()
                  .changeEverywhere(new MembershipChange.Replace(3, cluster.member(4))));
      assertAllOk(again);
      assertEquals("the change was already made", again.get(0).detail());
      assertTrue(again.get(3).detail().contains("neither"), again.get(3).detail());
      for (int group = 0; group < GROUPS; group++) {
        long version = again.get(group).membershipVersion().orElseThrow();
        int id = group;
        await(() -> LocalReplica.of(cluster.node(1), id).membership().version() == version);
      }
      cluster.stop(3);
      assertEquals(Status.OK, cluster.node(4).propose(9, new byte[1]).get().status());
    }
  }

  private static ControlResult change(TestCluster cluster, int group, MembershipChange change)
      throws Exception {
    return cluster
        .node(1)
        .control()
        .changeMembership(
            group, LocalReplica.of(cluster.node(1), group).membership().version(), List.of(change))
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  void aNodeBecomesAMemberOnlyAfterItHasCaughtUp() throws Exception {
    TestCluster slow = cluster(3, 4);
    slow.groupOptions = group -> group.proposeTimeout(Duration.ofMillis(700));
    try (TestCluster cluster = slow.startFounders()) {
      cluster.master();
      SortedMap<Integer, ControlResult> early =
          get(
              cluster
                  .node(1)
                  .control()
                  .changeEverywhere(new MembershipChange.Replace(3, cluster.member(4))));
      assertEquals(GROUPS, early.size());
      early.forEach((group, result) -> {
        assertEquals(Status.NOT_CAUGHT_UP, result.status());
        assertTrue(result.detail().contains("has sent no message"), result.detail());
      });
      assertTrue(LocalReplica.of(cluster.node(1), 0).membership().contains(3));
      CompletableFuture<SortedMap<Integer, ControlResult>> closed =
          cluster
              .node(2)
              .control()
              .changeEverywhere(new MembershipChange.Replace(3, cluster.member(4)));
      cluster.start(4);
      await(() -> {
        SortedMap<Integer, ControlResult> late =
            cluster
                .node(1)
                .control()
                .changeEverywhere(new MembershipChange.Replace(3, cluster.member(4)))
                .join();
        return late.values().stream().allMatch(result -> result.status() == Status.OK);
      });
      assertEquals(GROUPS, get(closed).size());
      assertTrue(LocalReplica.of(cluster.node(1), GROUPS - 1).membership().contains(4));
    }
  }

  @Test
  void closingTheNodeEndsTheChange() throws Exception {
    try (TestCluster cluster = cluster(3, 4).startFounders()) {
      CompletableFuture<SortedMap<Integer, ControlResult>> waits =
          cluster
              .node(1)
              .control()
              .changeEverywhere(new MembershipChange.Replace(3, cluster.member(4)));
      cluster.stop(1);
      SortedMap<Integer, ControlResult> results = get(waits);
      assertEquals(GROUPS, results.size());
      results
          .values()
          .forEach(result -> assertEquals(Status.STOPPED, result.status(), result.detail()));
    }
  }
}

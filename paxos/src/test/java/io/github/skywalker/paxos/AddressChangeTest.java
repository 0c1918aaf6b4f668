package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.LogLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose addresses differ from those in the log. */
@Tag("extended")
@Tag("real-time")
final class AddressChangeTest {

  private static final String WARNER = "io.github.skywalker.network.Peer";

  @TempDir Path directory;

  private static void update(TestCluster cluster, int node) throws Exception {
    SortedMap<Integer, ControlResult> results =
        cluster.node(node).control().local().updateAddresses().get(30, TimeUnit.SECONDS);
    assertEquals(cluster.groups, results.size());
    results.values().forEach(result -> assertEquals(Status.OK, result.status(), result.detail()));
  }

  /** Waits until the log of each node contains exactly these members. */
  private static void awaitLogged(TestCluster cluster, List<Member> members, int... nodes) {
    for (int node : nodes) {
      for (int group = 0; group < cluster.groups; group++) {
        int id = group;
        await(() ->
            List.copyOf(LocalReplica.of(cluster.node(node), id).membership().members())
                .equals(members));
      }
    }
  }

  @Test
  void aClusterInWhichAllAddressesHaveChangedElectsAMasterAndStoresTheNewOnes() throws Exception {
    TestCluster moving = new TestCluster(directory, 3, 6);
    moving.groups = 3;
    try (TestCluster cluster = moving.startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());
      for (int id = 1; id <= 3; id++) {
        // The log contains the founding membership as soon as a master was elected.
        cluster.node(id).ready().get(30, TimeUnit.SECONDS);
      }
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
      }
      List<Member> moved = new ArrayList<>();
      for (int id = 1; id <= 3; id++) {
        cluster.move(id, id + 3);
        moved.add(cluster.member(id));
      }
      cluster.nodeOptions = node -> node.seeds(List.of());
      cluster.groupOptions = group -> group.membership(Membership.founding(moved));
      for (int id = 1; id <= 3; id++) {
        cluster.start(id);
      }

      assertEquals(Status.OK, cluster.propose(2, "after").status());
      awaitLogged(cluster, List.copyOf(cluster.founding().members()), 1, 2, 3);
      for (int id = 1; id <= 3; id++) {
        update(cluster, id);
      }
      awaitLogged(cluster, moved, 1, 2, 3);
    }
  }

  @Test
  void aNodeThatWasAwayWhileTheOthersMovedFindsThemByItsSeeds() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 5).startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
      }
      cluster.move(1, 4);
      cluster.move(2, 5);
      List<Member> moved = List.of(cluster.member(1), cluster.member(2));
      cluster.nodeOptions = node -> node.seeds(moved);
      cluster.start(1);
      cluster.start(2);
      assertEquals(Status.OK, cluster.propose(1, "after").status());
      cluster.start(3);
      cluster.catchUp(3);
      assertEquals(List.of("before", "after"), cluster.machine(3).executed);
    }
  }

  /** Counts the connections to the addresses of two stopped nodes: a member, and a former one. */
  @Test
  void aFormerMemberIsDialledRarelyAlthoughItIsAFounder() throws Exception {
    TestCluster small = new TestCluster(directory, 3, 3);
    small.nodeOptions = node -> node.seeds(List.of()).reconnectPeriod(Duration.ofMillis(5));
    try (TestCluster cluster = small.startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "value").status());
      ControlResult removed =
          cluster
              .node(1)
              .control()
              .changeMembership(0, 0, List.of(new MembershipChange.Remove(3)))
              .get(30, TimeUnit.SECONDS);
      assertEquals(Status.OK, removed.status(), removed.detail());
      await(() -> !LocalReplica.of(cluster.node(1), 0).membership().contains(3));
      cluster.stop(3);
      cluster.stop(2);
      try (DialledPort former = new DialledPort(cluster.member(3));
          DialledPort member = new DialledPort(cluster.member(2))) {
        // The network learns of the removal with the next heartbeat, and dials often until then.
        int dialled;
        do {
          int before = former.times();
          int end = member.times() + 20;
          assertTrue(end < 1_000, "the former member is still dialled often");
          await(() -> member.times() >= end);
          dialled = former.times() - before;
        } while (dialled > 0);
        int quiet = former.times();
        int end = member.times() + 20;
        await(() -> member.times() >= end);
        assertEquals(quiet, former.times());
      }
    }
  }

  @Test
  void aWrongPortInTheInitialListOfOneNodeIsReportedAndCorrected() throws Exception {
    try (LogLines lines = new LogLines(WARNER);
        TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.start(1);
      cluster.start(2);
      Member wrong = new Member(2, "127.0.0.1", FreePorts.find());
      Membership mistaken =
          Membership.founding(List.of(cluster.member(1), wrong, cluster.member(3)));
      cluster.nodeOptions = node -> node.seeds(List.of());
      cluster.groupOptions = group -> group.membership(mistaken);
      cluster.start(3);

      await(() -> lines.texts().stream().anyMatch(line -> line.contains(":" + wrong.port())));
      cluster.stop(1);
      assertEquals(Status.OK, cluster.propose(3, "without node 1").status());

      update(cluster, 3);
      awaitLogged(cluster, List.copyOf(cluster.founding().members()), 2, 3);
    }
  }
}

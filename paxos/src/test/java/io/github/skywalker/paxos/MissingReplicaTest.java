package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.TestCluster.Recorder;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes that hold different groups: warnings, the check before a stop, and calls for all groups.
 */
@VirtualTime
final class MissingReplicaTest {

  private static final int OTHER = 7;

  @TempDir Path directory;

  /** Creates a group with the id {@link #OTHER} on one node. */
  private static void create(TestCluster cluster, int node, int... founders) throws Exception {
    Membership founding =
        Membership.founding(IntStream.of(founders).mapToObj(cluster::member).toList());
    cluster
        .node(node)
        .control()
        .createGroup(
            GroupOptions.builder(OTHER).machine(new Recorder()).membership(founding).build())
        .get(30, TimeUnit.SECONDS);
  }

  private static ProposeResult propose(Node node, String value) throws Exception {
    return node.propose(OTHER, TestCluster.bytes(value)).get(30, TimeUnit.SECONDS);
  }

  private static String checkStop(Node asked, int node) {
    return asked.control().checkStop(node).join().toString();
  }

  @Test
  @Tag("extended")
  void aGroupThatANodeHasNotOpenedAgainIsAWarningAndForbidsTheNextStop() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      for (int id = 1; id <= 3; id++) {
        create(cluster, id, 1, 2, 3);
      }
      assertEquals(Status.OK, propose(cluster.node(3), "x").status());
      await(() -> checkStop(cluster.node(1), 1).equals("safe to stop"));
      cluster.stop(3);
      await(() -> !cluster.node(1).control().checkStop(1).join().isSafe());

      cluster.start(3).ready().get(30, TimeUnit.SECONDS);
      assertTrue(
          cluster
              .node(3)
              .health()
              .toString()
              .contains("warning: group 7: the data directory contains the group"));
      await(() ->
          cluster
              .node(1)
              .health()
              .toString()
              .startsWith(
                  "ready\n"
                      + "warning: group 7: node 3 is a member, but the group is not open on"
                      + " it"));
      NodeReport report =
          cluster
              .node(2)
              .control()
              .report(3, ClusterControl.GroupSelection.NONE)
              .get(30, TimeUnit.SECONDS);
      assertEquals(1, report.warnings().size(), report.toString());
      await(() ->
          checkStop(cluster.node(2), 1)
              .equals(
                  "group 7: without node 1, only 1 of 3 members would vote: node 3 has not"
                      + " opened the group"));

      create(cluster, 3, 1, 2, 3);
      await(() ->
          Stream.of(1, 2, 3).allMatch(id -> cluster.node(id).health().toString().equals("ready")));
      await(() -> checkStop(cluster.node(2), 1).equals("safe to stop"));
    }
  }

  @Test
  void aGroupThatWasRemovedIsNoWarning() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      create(cluster, 1, 1);
      assertEquals(Status.OK, propose(cluster.node(1), "x").status());
      assertEquals(
          "groups 0, 7: without node 1, only 0 of 1 members would vote",
          checkStop(cluster.node(1), 1));
      cluster.node(1).control().local().removeGroup(OTHER).get(30, TimeUnit.SECONDS);
      cluster.stop(1);
      assertEquals(List.of(), cluster.start(1).health().warnings());
    }
  }

  /** Rule M8. */
  @Test
  void twoGroupsWithOneIdAreAWarningAndStayApart() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, 2).startFounders()) {
      create(cluster, 1, 1);
      for (int i = 0; i < 5; i++) {
        assertEquals(Status.OK, propose(cluster.node(1), "of node 1").status());
      }
      await(() -> cluster.node(2).control().otherGroups().containsKey(OTHER));
      create(cluster, 2, 2);
      for (int id = 1; id <= 2; id++) {
        Node node = cluster.node(id);
        String warning =
            "ready\nwarning: group 7: node " + (3 - id) + " has another group with this id";
        await(() -> node.health().toString().startsWith(warning));
      }
      assertEquals(1, propose(cluster.node(2), "of node 2").output());
      assertEquals(6, propose(cluster.node(1), "of node 1").output());
      var results =
          cluster
              .node(1)
              .control()
              .changeEverywhere(new MembershipChange.Remove(2))
              .get(30, TimeUnit.SECONDS);
      assertEquals(Status.INVALID_NODE, results.get(OTHER).status());
    }
  }

  @Test
  void callsForAllGroupsNameTheGroupsOfOtherNodes() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      create(cluster, 2, 2, 3);
      create(cluster, 3, 2, 3);
      assertEquals(Status.OK, propose(cluster.node(2), "x").status());
      Node first = cluster.node(1);
      await(() -> first.control().otherGroups().equals(Map.of(OTHER, Set.of(2, 3))));

      Path backup = directory.resolve("backup");
      assertEquals(Set.of(OTHER), ClusterBackup.of(first).writeTo(backup).omittedGroups());
      try (Restore restore = Restore.fromBackup(backup)) {
        assertEquals(1, restore.groups().size());
      }
      assertEquals(
          Set.of(),
          ClusterBackup.of(cluster.node(2)).writeTo(directory.resolve("all")).omittedGroups());

      MembershipChange remove = new MembershipChange.Remove(3);
      ControlResult other =
          first.control().changeEverywhere(remove).get(30, TimeUnit.SECONDS).get(OTHER);
      assertEquals(Status.INVALID_NODE, other.status());
      assertTrue(other.detail().contains("on nodes [2, 3], and was not changed"), other.detail());

      for (Node node : List.of(cluster.node(2), first)) {
        await(() ->
            node.control().changeEverywhere(remove).join().values().stream()
                .allMatch(result -> result.status() == Status.OK));
      }
      assertFalse(LocalReplica.of(cluster.node(2), OTHER).membership().contains(3));
    }
  }
}

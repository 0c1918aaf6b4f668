package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.backup.ManagedCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts and rollbacks of a machine with versions in a static group. Rules U1 to U6. */
@Tag("extended")
@Tag("real-time")
final class StaticVersionsTest {
  @TempDir Path directory;

  private final Map<Integer, Member> addresses = new HashMap<>();
  private final Map<Integer, Node> nodes = new HashMap<>();
  private final Map<Integer, VersionedMachine> machines = new HashMap<>();
  private final List<Member> founders = new ArrayList<>();
  private String clusterName = "first";
  private UnaryOperator<GroupOptions.Builder> options = group -> group;

  @AfterEach
  void stopAll() {
    nodes.values().parallelStream().forEach(Node::close);
    nodes.clear();
  }

  private Member member(int id) {
    return addresses.computeIfAbsent(id, none -> new Member(id, "127.0.0.1", FreePorts.find()));
  }

  private Path dataOf(int id) {
    return directory.resolve("node-" + id);
  }

  private Node node(int id) {
    return nodes.get(id);
  }

  private void chooseFounders(int... ids) {
    founders.clear();
    for (int id : ids) {
      founders.add(member(id));
    }
  }

  /** Starts the nodes 1, 2, ... with these versions of the machine. */
  private void found(int... versions) throws IOException {
    for (int id = 1; id <= versions.length; id++) {
      founders.add(member(id));
    }
    for (int id = 1; id <= versions.length; id++) {
      deploy(id, versions[id - 1]);
    }
    nodes.values().forEach(node -> node.ready().join());
  }

  /** Starts or restarts a node with an empty machine. A node that is no founder follows. */
  private void deploy(int id, int version) throws IOException {
    if (nodes.containsKey(id)) {
      nodes.remove(id).close();
    }
    machines.put(id, new VersionedMachine(version));
    GroupOptions.Builder group =
        GroupOptions.builder(0).machine(machines.get(id)).maxElectionDelay(Duration.ofMillis(100));
    if (founders.contains(member(id))) {
      group.membership(Membership.founding(founders));
    } else {
      group.follow(founders);
    }
    nodes.put(
        id,
        PaxosNode.start(
            NodeOptions.builder()
                .self(member(id))
                .clusterName(clusterName)
                .dataDirectory(dataOf(id))
                .lease(Duration.ofMillis(600))
                .heartbeatPeriod(Duration.ofMillis(50))
                .segmentBytes(4 << 20)
                .diskReserveBytes(0)
                .group(options.apply(group).build())
                .build()));
  }

  private ProposeResult propose(int id, String value, int required) {
    return node(id)
        .propose(0, bytes(value), ProposeOptions.DEFAULT.withRequiredVersion(required))
        .join();
  }

  /** Repeats a proposal only while it is certain that it was not executed. */
  private void append(int id, String value, int required) {
    ProposeResult result =
        Await.slowly(30, value)
            .until(() -> propose(id, value, required), each -> each.fate() != Status.Fate.NEVER);
    assertEquals(Status.OK, result.status(), result.detail());
  }

  private static void awaitText(String part, Callable<String> text) {
    Await.slowly(30, part).until(text, found -> found.contains(part));
  }

  /** Waits until a proposal is refused for a reason. It must not be admitted meanwhile. */
  private void awaitRefusal(int id, int required, String reason) {
    awaitText(
        reason,
        () -> {
          ProposeResult result = propose(id, "refused", required);
          assertEquals(Status.UNAVAILABLE, result.status(), result.detail());
          assertEquals(result.detail().contains("requires version"), result.isVersionTooLow());
          return result.detail();
        });
  }

  private void awaitValues(String expected, int... ids) {
    for (int id : ids) {
      Await.slowly(30, "node " + id).until(() -> machines.get(id).values, expected::equals);
    }
  }

  private MachineVersion versionAt(int id) {
    return node(id).control().versions(0).get(0);
  }

  private void awaitVersion(int version, int... ids) {
    for (int id : ids) {
      Await.slowly(30, "node " + id)
          .until(() -> versionAt(id), found -> found.groupVersion() == version);
    }
  }

  private void awaitTooOld(int id) {
    awaitText(
        "machine 1001 is too old: it has version 0 on this node, and the group has reached version"
            + " 1",
        () -> node(id).health().toString());
    assertFalse(node(id).health().isReady());
  }

  private ControlResult raise(int id) {
    return node(id).control().raiseVersions(0).join();
  }

  private void awaitRaise(int id) {
    Await.slowly(30, "the raise").until(() -> raise(id), result -> result.status() == Status.OK);
  }

  @Test
  void theVersionRisesWithTheLastNodeAndOldEntriesReplayInTheOldVersion() throws IOException {
    found(0, 0, 0);
    append(1, "a", 0);
    assertEquals(List.of(), node(1).health().warnings());

    deploy(1, 1);
    awaitRefusal(
        1,
        1,
        "the proposal requires version 1 of machine 1001, and group 0 has version 0: the nodes"
            + " [2, 3] lack that version");
    awaitRefusal(2, 1, "the nodes [2, 3] lack that version");
    assertEquals(Map.of(1, 1, 2, 0, 3, 0), versionAt(1).nodeVersions());
    awaitText(
        "ready\nwarning: group 0: the group has not risen", () -> node(1).health().toString());
    append(1, "b", 0);

    deploy(2, 1);
    awaitRefusal(2, 1, "the nodes [3] lack that version");
    deploy(3, 1);
    append(3, "c", 1);
    awaitValues("a@0,b@0,c@1", 1, 2, 3);
    awaitRefusal(1, 2, "the nodes [1, 2, 3] lack that version");

    deploy(1, 1);
    awaitValues("a@0,b@0,c@1", 1);
    assertFalse(machines.get(1).wasRestored);
    assertEquals(List.of(), node(1).health().warnings());
  }

  @Test
  void aCheckpointKeepsTheVersionAtItsInstance() throws IOException {
    options = group -> group.autoRaiseVersions(false);
    found(1);
    append(1, "a", 0);
    node(1).control().local().checkpoint(0).join();
    append(1, "b", 0);
    awaitRaise(1);
    append(1, "c", 1);

    deploy(1, 3);
    awaitValues("a@0,b@0,c@1", 1);
    node(1).control().local().checkpoint(0).join();
    append(1, "d", 0);
    awaitRaise(1);
    append(1, "e", 2);

    deploy(1, 3);
    awaitValues("a@0,b@0,c@1,d@1,e@3", 1);
    assertTrue(machines.get(1).wasRestored);
  }

  @Test
  void theOldReleaseCanReturnUntilTheOperatorRaisesTheVersion() throws IOException {
    options = group -> group.autoRaiseVersions(false);
    found(1, 1, 1);
    awaitRefusal(1, 1, "all nodes have that version, so run \"skywalker raise-versions\"");
    append(1, "a", 0);
    awaitValues("a@0", 3);
    node(3).control().local().checkpoint(0).join();

    deploy(3, 0);
    node(3).ready().join();
    append(3, "b", 0);
    awaitValues("a@0,b@0", 1, 2, 3);
    awaitRefusal(1, 1, "the nodes [3] lack that version");
    ControlResult refused = raise(1);
    assertEquals(Status.UNAVAILABLE, refused.status());
    assertTrue(refused.detail().contains("the nodes [3] lack that version"), refused.detail());

    deploy(3, 1);
    awaitRaise(2);
    append(3, "c", 1);
    awaitValues("a@0,b@0,c@1", 1, 2, 3);
    assertEquals(Status.OK, raise(1).status());
  }

  @Test
  void aRefusalDoesNotRecommendARaiseThatWouldFail() throws IOException {
    options = group -> group.autoRaiseVersions(false);
    found(1, 1, 2);
    awaitRefusal(1, 1, "only to version 2 of machine 1001: the nodes [1, 2] lack that version");
    assertEquals(Status.UNAVAILABLE, raise(1).status());
  }

  @Test
  void aMemberThatIsDownAndAnOldFollowerPreventTheRaise() throws IOException {
    found(0, 0, 1);
    deploy(4, 0);
    nodes.remove(3).close();
    deploy(1, 1);
    deploy(2, 1);
    awaitRefusal(1, 1, "the nodes [4] lack that version; the nodes [3] are down");
    awaitText("the nodes [4] lack that version", () -> versionAt(2).obstacle());

    deploy(3, 1);
    Await.slowly(30, "node 3")
        .until(() -> versionAt(1).obstacle(), "the nodes [4] lack that version"::equals);
    append(1, "a", 0);
    deploy(4, 1);
    append(1, "b", 1);
    awaitValues("a@0,b@1", 1, 2, 3, 4);
  }

  @Test
  void aNodeThatIsTooOldHaltsAtTheEntryOrAtTheCheckpointAndContinuesWithTheNewRelease()
      throws IOException {
    found(1, 1, 1);
    append(1, "a", 1);
    awaitValues("a@1", 3);

    deploy(3, 0);
    awaitTooOld(3);
    append(1, "b", 1);
    assertEquals("", machines.get(3).values);

    deploy(3, 1);
    awaitValues("a@1,b@1", 3);
    node(3).control().local().checkpoint(0).join();
    deploy(3, 0);
    awaitTooOld(3);
    assertFalse(machines.get(3).wasRestored);

    deploy(3, 1);
    append(3, "c", 1);
    awaitValues("a@1,b@1,c@1", 1, 2, 3);
  }

  @Test
  void aRollbackOfAllNodesAfterTheRaiseLosesNothing() throws IOException {
    found(1, 1, 1);
    append(1, "a", 1);
    awaitValues("a@1", 1, 2, 3);
    stopAll();
    for (int id = 1; id <= 3; id++) {
      deploy(id, 0);
    }
    for (int id = 1; id <= 3; id++) {
      awaitTooOld(id);
    }
    assertEquals(Status.Fate.NEVER, propose(1, "refused", 0).fate());

    for (int id = 1; id <= 3; id++) {
      deploy(id, 1);
    }
    append(1, "b", 1);
    awaitValues("a@1,b@1", 1, 2, 3);
  }

  @Test
  void aNodeThatIsTooOldDoesNotBecomeAMember() throws IOException {
    found(1, 1, 1);
    append(1, "a", 1);
    deploy(4, 0);
    awaitTooOld(4);

    MembershipChange add = new MembershipChange.Add(member(4));
    ControlResult everywhere = node(1).control().changeEverywhere(add).join().get(0);
    assertEquals(Status.CONFLICT, everywhere.status(), everywhere.detail());
    assertTrue(everywhere.detail().contains("node 4 is too old for group 0"), everywhere.detail());
    ControlResult single =
        node(1)
            .control()
            .changeMembership(
                0,
                LocalReplica.of(node(1), 0).membership().version(),
                List.of(new MembershipChange.Replace(3, member(4))))
            .join();
    assertEquals(Status.CONFLICT, single.status(), single.detail());
    assertTrue(single.detail().contains("node 4 is too old for group 0"), single.detail());

    deploy(4, 1);
    awaitValues("a@1", 4);
    Await.slowly(30, "the change")
        .until(
            () -> node(1).control().changeEverywhere(add).join().get(0),
            result -> result.status() == Status.OK);
  }

  @Test
  void aGroupWithoutAMasterRisesToo() throws IOException {
    options = group -> group.useMaster(false);
    found(2, 1, 2);
    append(2, "a", 1);
    awaitValues("a@1", 1, 2, 3);
  }

  @Test
  void aBackupAndARecoveryKeepTheVersion() throws IOException {
    options = group -> group.autoRaiseVersions(false); // A lost version would not rise again.
    found(1);
    append(1, "a", 0);
    node(1).control().local().checkpoint(0).join();
    append(1, "b", 0);
    awaitRaise(1);
    append(1, "c", 1);
    stopAll();

    continueOn(2, Restore.fromSurvivors(List.of(dataOf(1))));
    append(2, "d", 0);
    awaitValues("a@0,b@0,c@1,d@1", 2);
    ClusterBackup.of(node(2)).writeTo(directory.resolve("backup"));
    stopAll();

    continueOn(3, Restore.fromBackup(directory.resolve("backup")));
    append(3, "e", 0);
    awaitValues("a@0,b@0,c@1,d@1,e@1", 3);
    awaitVersion(1, 3);
    deploy(3, 0);
    awaitTooOld(3);
  }

  /** Founds a new cluster with one node and the version 1. */
  private void continueOn(int id, Restore restore) throws IOException {
    chooseFounders(id);
    clusterName = "of node " + id;
    try (restore) {
      restore.createNode(clusterName, founders, id, dataOf(id));
    }
    deploy(id, 1);
  }
}

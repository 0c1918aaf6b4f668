package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readiness and orderly stops, as an orchestrator uses them. Rules G24, G25, J9, J10. */
@VirtualTime
@Tag("extended")
final class RolloutTest {
  @TempDir Path directory;

  private ManagedCluster cluster;

  @BeforeEach
  void create() throws IOException {
    cluster = new ManagedCluster(directory, 6);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private int createGroup(String name, int replicas) {
    int group = cluster.catalog(0).createGroup(name, ManagedCluster.TYPE, replicas).join();
    assertEquals(Status.OK, cluster.node(0).propose(group, TestCluster.bytes("a")).join().status());
    cluster.awaitSettled(0, layout -> layout.group(name).isPresent());
    return group;
  }

  private String read(int place, int group) {
    return ManagedCluster.text(
        cluster.node(place).query(group, new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  private static void awaitReason(Node node, String part) {
    Wait.seconds(30).until(() -> node.health().toString(), all -> all.contains(part));
    assertFalse(node.health().isReady());
  }

  private static int catalogMembers(Layout layout) {
    return layout.group("").orElseThrow().replicas().size();
  }

  @Test
  void anEmptyNodeIsUnreadyUntilItHasTheReplicasOfItsPredecessorAlsoAfterARestart()
      throws IOException {
    cluster.startFirst(3);
    int group = createGroup("g", 3);
    cluster.catalog(0).pauseMoves().join();
    cluster.loseDisk(2);
    awaitReason(cluster.start(2), "resume-moves");
    cluster.stop(2);
    Node empty = cluster.start(2);
    CompletableFuture<Void> ready = empty.ready();
    awaitReason(empty, "resume-moves");
    assertFalse(ready.isDone());

    cluster.catalog(0).resumeMoves().join();
    ready.join();
    assertTrue(empty.health().isReady());
    assertTrue(LocalReplica.of(empty, group).membership().contains(cluster.id(2)));
    assertTrue(LocalReplica.of(empty, Catalog.GROUP).membership().contains(cluster.id(2)));
  }

  @Test
  void aGroupThatIsLostWithThePredecessorKeepsNoNodeUnready() throws IOException {
    cluster.startFirst(3);
    createGroup("single", 1);
    Layout layout = cluster.catalog(0).layout();
    int place = cluster.placeOf(layout.group("single").orElseThrow().replicas().get(0).nodeId());
    cluster.loseDisk(place);
    Node empty = cluster.start(place);
    Wait.seconds(30).until(() -> empty.health().isReady());
    awaitWarning("restore a backup");
  }

  private void awaitWarning(String part) {
    Wait.slowly(30, "a warning")
        .until(
            () -> cluster.runningNodes().stream().map(Node::health).toList().toString(),
            all -> all.contains(part));
  }

  @Test
  void aGroupThatHasLostItsMajorityIsReportedWithTheWayOut() throws IOException {
    cluster.startFirst(3);
    createGroup("pair", 2);
    Layout layout = cluster.catalog(0).layout();
    int place = cluster.placeOf(layout.group("pair").orElseThrow().replicas().get(0).nodeId());
    cluster.loseDisk(place);
    cluster.start(place);
    awaitWarning("recover-group");
  }

  @Test
  void anEmptyNodeWaitsForAGroupWhoseReplicasAllWaitAtACommand() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory.resolve("lab"))) {
      lab.throwing.addAll(List.of(0, 1, 2));
      var _ = lab.client.group("g").propose(TestCluster.bytes("bad"));
      lab.await(0, GroupReport.State.WAITING);
      lab.await(1, GroupReport.State.WAITING);
      lab.cluster.loseDisk(2);
      HookedWorld slow = lab.cluster.worlds.computeIfAbsent(2, place -> new HookedWorld());
      slow.drops = (Envelope message) -> message.getGroup() == lab.group;
      lab.start(2);
      Node empty = lab.cluster.node(2);
      Wait.slowly(10, "an unready node").throughout(() -> !empty.health().isReady());

      slow.drops = message -> false;
      empty.ready().join();
      assertTrue(LocalReplica.of(empty, lab.group).membership().contains(lab.cluster.id(2)));
    }
  }

  @Test
  void aGroupWithAWitnessShrinksToOneNodeAndANewWitnessWaitsForItsPlace() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true);
    cluster.witnesses = Set.of(2);
    cluster.startFirst(3);
    int group = createGroup("g", 3);
    cluster.stop(1);
    assertEquals(1, LocalReplica.of(cluster.node(0), group).membership().members().size());
    cluster.loseDisk(2);
    cluster.start(1).ready().join();

    Node witness = cluster.start(2);
    witness.ready().join();
    assertTrue(LocalReplica.of(witness, group).membership().contains(cluster.id(2)));
  }

  /** The catalog takes the third node for one that leaves, until its report arrives. */
  @Test
  void afterAllHaveClosedAtOnceNoGroupShrinksAfterAMemberHasBecomeReady() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true);
    List<HookedWorld> worlds = new ArrayList<>(Stream.generate(HookedWorld::new).limit(3).toList());
    IntStream.range(0, 3).forEach(place -> cluster.worlds.put(place, worlds.get(place)));
    cluster.startFirst(3);
    int group = createGroup("g", 3);
    worlds.forEach(world -> world.drops = (Envelope message) -> message.getGroup() == group);
    var _ = TestBed.current().inside(cluster.node(2)).closeAsync();
    cluster.awaitLayout(0, layout -> layout.group("g").orElseThrow().move().isPresent());
    var _ = TestBed.current().inside(cluster.node(1)).closeAsync();
    var _ = TestBed.current().inside(cluster.node(0)).closeAsync();
    IntStream.range(0, 3).forEach(cluster::stop);
    worlds.clear();
    for (int place = 0; place < 3; place++) {
      worlds.add(new HookedWorld());
      worlds.get(place).drops = Envelope::hasRequests;
      cluster.worlds.put(place, worlds.get(place));
    }

    List<Node> nodes = List.of(cluster.start(0), cluster.start(1), cluster.start(2));

    Wait.seconds(60).until(() -> nodes.stream().anyMatch(node -> node.health().isReady()));
    Node first = nodes.stream().filter(node -> node.health().isReady()).findFirst().orElseThrow();
    int members = LocalReplica.of(first, group).membership().members().size();
    Wait.seconds(5)
        .throughout(() -> LocalReplica.of(first, group).membership().members().size() >= members);
    worlds.forEach(world -> world.drops = message -> false);
    nodes.forEach(node -> node.ready().join());
    assertEquals(3, LocalReplica.of(first, group).membership().members().size());
  }

  @Test
  void aFounderThatFallsSilentBeforeItsFirstCommandIsReplacedSoon() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true);
    cluster.worlds.computeIfAbsent(2, place -> new HookedWorld()).losesTo = node -> true;
    for (int place = 0; place < 3; place++) {
      cluster.start(place);
    }
    cluster.node(0).ready().join();

    Node fourth = cluster.start(3);
    fourth.ready().join();
    assertFalse(LocalReplica.of(fourth, Catalog.GROUP).membership().contains(cluster.id(2)));
  }

  @Test
  void aRestartedNodeIsNeverReadyBeforeItHasCaughtUp() throws IOException {
    cluster.startFirst(3);
    int group = createGroup("g", 3);
    cluster.stop(2);
    long last = cluster.node(0).propose(group, TestCluster.bytes("b")).join().instance();
    HookedWorld world = cluster.worlds.computeIfAbsent(2, place -> new HookedWorld());
    world.drops = (Envelope message) -> message.getGroup() == group;
    Node node = cluster.start(2);
    Wait.seconds(5).throughout(() -> !node.health().isReady());

    world.drops = message -> false;
    Wait.seconds(30).until(() -> node.health().isReady());
    assertTrue(LocalReplica.of(node, group).report().appliedUpTo() >= last);
  }

  @Test
  void aNodeWhoseReleaseThrowsInTheReplayIsNeverReady() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory.resolve("lab"))) {
      lab.write("bad", 1);
      lab.write("x", 3);
      lab.awaitCounts(4, 4, 4);
      lab.throwing.add(0);
      lab.restart(0);
      Node node = lab.cluster.node(0);
      Wait.seconds(10).throughout(() -> !node.health().isReady());
      assertEquals(GroupReport.State.WAITING, lab.report(0).state());
    }
  }

  @Test
  void aNodeWithoutAReplicaIsUnreadyWhileARequiredGroupHasNoMajority() throws IOException {
    cluster.startFirst(3);
    int group = createGroup("needed", 3);
    cluster.catalog(0).pauseMoves().join();
    cluster.managedOptions = managed -> managed.requireGroup("needed");
    Node fourth = cluster.start(3);
    fourth.ready().join();
    assertFalse(fourth.groups().contains(group));

    cluster.stop(0);
    cluster.stop(1);
    awaitReason(fourth, "recover-group");
    awaitReason(fourth, "recover-catalog");
    cluster.start(1);
    Wait.seconds(30).until(() -> fourth.health().isReady());
  }

  @Test
  void theCatalogShrinksAfterOrderlyStopsAlsoIfTheOthersRestartMeanwhile() throws IOException {
    cluster.managedOptions = managed -> managed.replaceAfter(Duration.ofSeconds(20));
    cluster.startFirst(5);
    cluster.awaitSettled(0, layout -> catalogMembers(layout) == 5);
    cluster.stop(4);
    cluster.stop(3);
    Wait.seconds(3).throughout(() -> cluster.node(0).health().isReady());
    for (int place = 0; place < 3; place++) {
      cluster.stop(place);
      cluster.start(place).ready().join();
    }
    cluster.awaitSettled(0, layout -> catalogMembers(layout) == 3 && layout.nodes().size() == 3);

    cluster.start(3);
    cluster.start(4);
    cluster.awaitSettled(0, layout -> catalogMembers(layout) == 5);
  }

  @Test
  void theCatalogOfThreeNodesKeepsOneThatHasStopped() throws IOException {
    cluster.managedOptions = managed -> managed.replaceAfter(Duration.ofSeconds(2));
    cluster.startFirst(3);
    cluster.stop(2);
    Wait.seconds(10).throughout(() -> catalogMembers(cluster.catalog(0).layout()) == 3);
  }

  @Test
  void anEphemeralNodeThatRestartsWithItsDiskGetsItsReplicasAgain() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true);
    cluster.startFirst(3);
    int group = createGroup("g", 3);
    cluster.stop(2);
    assertEquals(2, LocalReplica.of(cluster.node(0), group).membership().members().size());

    cluster.start(2).ready().join();
    assertEquals(3, LocalReplica.of(cluster.node(2), group).membership().members().size());
  }

  @Test
  void aDrainingNodeGetsNoMastersAlthoughItAloneHasNoCutLink() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true).drainTimeout(Duration.ofSeconds(4));
    for (int place = 0; place < 4; place++) {
      cluster.worlds.put(place, new HookedWorld());
    }
    cluster.startFirst(3);
    int group = createGroup("g", 3);
    cluster.start(3).ready().join();
    int leaving = cluster.id(0);
    cluster.worlds.get(3).losesTo = node -> node != leaving;
    // Only this node is sure to hear that the fourth one follows the catalog.
    Wait.seconds(10).until(() -> cluster.node(0).health().warnings().toString().contains("link"));
    Wait.seconds(10).until(() -> LocalReplica.of(cluster.node(0), Catalog.GROUP).isMaster());
    cluster.worlds.get(3).losesTo = node -> false;

    cluster.stop(0);
    assertFalse(LocalReplica.of(cluster.node(1), group).membership().contains(leaving));
    assertFalse(LocalReplica.of(cluster.node(1), Catalog.GROUP).membership().contains(leaving));
  }

  @Test
  void aGroupShrinksIfItsCopiesWouldEndAfterTheDrainsOfItsMajority() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true);
    cluster.startFirst(3);
    int group = createGroup("g", 3);
    List<Node> leaving = List.of(cluster.node(1), cluster.node(2));
    HookedWorld slow = cluster.worlds.computeIfAbsent(3, place -> new HookedWorld());
    cluster.start(3).ready().join();
    Wait.seconds(10).until(() -> !cluster.node(3).groups().contains(group));
    slow.drops = (Envelope message) -> message.getGroup() == group;

    TestBed.current().closeTogether(leaving);
    assertEquals(1, LocalReplica.of(cluster.node(0), group).membership().members().size());
    assertEquals("a", read(0, group));
  }

  @Test
  void aClosingNodeKeepsTheLastStateUntilItHasMoved() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true);
    cluster.startFirst(3);
    int group = createGroup("single", 1);
    int owner = cluster.catalog(0).layout().group("single").orElseThrow().master();
    int place = cluster.placeOf(owner);
    for (int other = 0; other < 3; other++) {
      if (other != place) {
        HookedWorld deaf = cluster.worlds.computeIfAbsent(other, none -> new HookedWorld());
        cluster.stop(other);
        Node node = cluster.start(other);
        node.ready().join();
        Wait.seconds(10).until(() -> !node.groups().contains(group));
        deaf.drops = (Envelope message) -> message.getGroup() == group;
      }
    }
    CompletableFuture<Void> closed = VirtualBed.beginClose(cluster.node(place));
    VirtualBed.pass(Duration.ofMinutes(1));
    assertFalse(closed.isDone());

    cluster.worlds.values().forEach(world -> world.drops = message -> false);
    Wait.seconds(120).until(closed::isDone);
    cluster.loseDisk(place);
    assertEquals("a", read((place + 1) % 3, group));
  }

  @Test
  void aPauseKeepsNoReplicaOnAClosingEphemeralNode() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true);
    cluster.startFirst(3);
    int single = createGroup("single", 1);
    int wide = createGroup("wide", 3);
    int place = cluster.placeOf(cluster.catalog(0).layout().group("single").orElseThrow().master());
    int last = (place + 1) % 3;
    cluster.catalog(0).pauseMoves().join();

    cluster.loseDisk(place);
    cluster.loseDisk((place + 2) % 3);

    assertEquals("a", read(last, single));
    assertEquals("a", read(last, wide));
    assertTrue(cluster.catalog(last).layout().isPaused());
  }

  @Test
  void tooFewEphemeralNodesFoundAClusterOnlyByAnOrder() throws IOException {
    cluster.managedOptions = managed -> managed.ephemeral(true).foundingNodes(4);
    for (int place = 0; place < 3; place++) {
      cluster.start(place);
    }
    awaitReason(cluster.node(0), "it has found 3 of the 4 nodes");

    cluster.catalog(1).foundCluster().join();
    cluster.node(0).ready().join();
  }
}

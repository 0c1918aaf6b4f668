package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollouts of releases that throw, to ephemeral nodes. Rules G26, G27, J13. */
@VirtualTime
@Tag("extended")
final class EphemeralReleasesTest {
  private FaultyCounters lab;

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    lab = FaultyCounters.ephemeral(directory);
  }

  @AfterEach
  void close() {
    lab.close();
  }

  private Node start(int place) throws IOException {
    lab.start(place);
    return lab.cluster.node(place);
  }

  private Node startFaulty(int place) throws IOException {
    lab.throwing.add(place);
    return start(place);
  }

  private void stopTogether(int... places) {
    TestBed.current().closeTogether(IntStream.of(places).mapToObj(lab.cluster::node).toList());
    IntStream.of(places).forEach(lab.cluster::stop);
  }

  private static void awaitReady(Node node) {
    Wait.seconds(30).until(node::health, health -> health.isReady());
  }

  private static void assertStaysUnready(Node node, String reason) {
    Wait.seconds(30)
        .until(node::health, health -> !health.isReady() && health.toString().contains(reason));
    Wait.slowly(10, "an unready node").throughout(() -> !node.health().isReady());
  }

  private void assertMembers(int... places) {
    Set<Integer> expected =
        IntStream.of(places).map(lab.cluster::id).boxed().collect(Collectors.toSet());
    Wait.seconds(10)
        .until(
            () ->
                LocalReplica.of(lab.cluster.node(places[0]), lab.group)
                    .membership()
                    .members()
                    .stream()
                    .map(Member::nodeId)
                    .collect(Collectors.toSet()),
            expected::equals);
  }

  private void letAllWait() {
    lab.throwing.addAll(List.of(0, 1, 2));
    assertEquals(
        Status.HALTED, lab.client.group("g").propose(TestCluster.bytes("bad")).join().status());
  }

  @Test
  void aReleaseThatThrowsAtAnOldCommandIsNotReadyAndLeavesNothingBehind() throws IOException {
    lab.write("bad", 1);

    assertStaysUnready(startFaulty(3), "a bug");

    lab.cluster.stop(3);
    awaitReady(start(4));
    lab.cluster.stop(0);
    assertMembers(4, 1, 2);
    assertEquals(1, lab.read(4));
  }

  @Test
  void aNodeTriesAGroupOfEachTypeAndThenDropsItsCopies() throws IOException {
    int other = lab.cluster.catalog(0).createGroup("list", ManagedCluster.TYPE, 1).join();
    assertEquals(Status.OK, lab.client.group("list").propose(new byte[1]).join().status());
    lab.cluster.groupOptions =
        group -> {
          throw new IllegalStateException("no database");
        };
    assertStaysUnready(start(3), "no database");
    lab.cluster.stop(3);

    lab.cluster.groupOptions = group -> group;
    Node good = start(4);
    awaitReady(good);
    Layout layout = lab.cluster.awaitSettled(0, any -> true);
    long held = ManagedCluster.replicasOn(layout, lab.cluster.id(4));
    Wait.seconds(10)
        .until(
            () -> good.groups().stream().filter(id -> id == lab.group || id == other).count(),
            open -> open == held);
  }

  @Test
  void aNodeIsReadyWhenTheGroupAtWhichItWaitsIsDeleted() throws IOException {
    lab.write("bad", 1);
    Node faulty = startFaulty(3);
    lab.await(3, GroupReport.State.WAITING);

    lab.cluster.catalog(0).deleteGroup("g").join();

    awaitReady(faulty);
  }

  /** With 100 commands, the log begins after a checkpoint. */
  @ParameterizedTest
  @ValueSource(ints = {3, 100})
  void aCorrectedMachineTakesOverFromWaitingNodesThatAllCloseAtOnce(int before) throws IOException {
    lab.write("x", before);
    letAllWait();
    for (int place = 3; place < 6; place++) {
      awaitReady(start(place));
    }

    stopTogether(0, 1, 2);

    assertMembers(3, 4, 5);
    assertEquals(before + 1, lab.read(3));
  }

  @Test
  void aReleaseThatWaitsAtTheSameCommandAsAllMembersIsRolledOut() throws IOException {
    letAllWait();

    awaitReady(startFaulty(3));
    lab.cluster.stop(0);

    assertMembers(3, 1, 2);
  }

  /** The skip needs a majority at the later command, so only the rollout leads to it. */
  @Test
  void aReleaseThatWaitsAtALaterCommandThanAllMembersIsRolledOut() throws IOException {
    lab.write("bad", 1);
    for (int place = 3; place < 6; place++) {
      startFaulty(place);
      lab.await(place, GroupReport.State.WAITING);
    }
    assertEquals(
        Status.HALTED, lab.client.group("g").propose(FaultyCounters.FATAL).join().status());
    stopTogether(0, 1, 2);
    assertMembers(3, 4, 5);

    awaitReady(start(6));

    stopTogether(3, 4, 5);
    assertMembers(6);
    ClusterControl control = lab.cluster.node(6).control();
    long fatal = control.failedCommand(lab.group).join().instance();
    assertEquals(Status.OK, control.skipCommand(lab.group, fatal, 1, Set.of()).join().status());
    lab.await(6, GroupReport.State.SERVING);
    assertEquals(1, lab.read(6));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aGroupOutlastsNodesOnWhichNoMachineCanExecuteIt(int faulty) throws IOException {
    lab.write("x", 50);
    lab.write("bad", 1);
    lab.write("x", 2);
    int[] places = IntStream.range(3, 3 + faulty).toArray();
    for (int place : places) {
      startFaulty(place);
      lab.await(place, GroupReport.State.WAITING);
    }

    stopTogether(0, 1, 2);
    assertMembers(places);

    awaitReady(start(6));
    stopTogether(places);
    assertMembers(6);
    assertEquals(53, lab.read(6));
  }

  @Test
  void aGroupOutlastsNodesThatCannotLoadItsCheckpoint() throws IOException {
    lab.write("x", 100);
    lab.unloading.addAll(List.of(3, 4, 5));
    for (int place = 3; place < 6; place++) {
      assertStaysUnready(start(place), "an unknown layout");
    }

    stopTogether(0, 1, 2);
    assertMembers(3, 4, 5);

    awaitReady(start(6));
    stopTogether(3, 4, 5);
    assertEquals(100, lab.read(6));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRolloutIsUndoneAfterAnOldNodeHasGone(boolean isKilled) throws IOException {
    lab.write("bad", 1);
    Node faulty = startFaulty(3);
    lab.await(3, GroupReport.State.WAITING);
    lab.awaitReportOf(3);
    if (isKilled) {
      lab.cluster.worlds.get(0).losesTo = node -> true;
    } else {
      lab.cluster.stop(0);
    }
    assertMembers(1, 2, 3);

    awaitReady(start(4));
    assertFalse(faulty.health().isReady());
    lab.cluster.stop(3);

    assertMembers(4, 1, 2);
    assertEquals(1, lab.read(4));
  }

  /** The move to the faulty node cannot end, and a group has only one move. */
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void aFaultySpareOfAShrunkGroupHoldsNoCorrectedNodeUp(boolean rebuilds, boolean isSpareFirst)
      throws IOException {
    Node spare;
    if (rebuilds) {
      lab.close();
      lab = FaultyCounters.ephemeralWithWholeLogs(lab.cluster.dataDirectory(0).resolve("second"));
      lab.unloading.add(3);
      HookedWorld world = new HookedWorld();
      world.loses = message -> message.getGroup() == lab.group && message.hasMachinesTold();
      lab.cluster.worlds.put(3, world);
      lab.cluster.stop(2);
      spare = start(3);
      lab.await(3, GroupReport.State.SERVING);
      lab.beginDispute(0, 101);
      assertEquals(Status.OK, lab.resolve(1, 1).status());
      lab.await(3, GroupReport.State.REBUILDING);
      world.loses = message -> false;
    } else {
      lab.write("x", 100);
      lab.unloading.add(3);
      letAllWait();
      lab.cluster.stop(2);
      spare = start(3);
    }
    assertStaysUnready(spare, "this node is new");
    assertMembers(0, 1);

    awaitReady(start(4));

    lab.cluster.stop(isSpareFirst ? 3 : 0);
    Wait.seconds(10).until(() -> lab.report(1).membership().contains(lab.cluster.id(4)));
    lab.await(4, GroupReport.State.SERVING);
    assertEquals(101, lab.read(4));
  }

  @Test
  void aClosingNodePrefersATargetThatCanExecuteItsGroup() throws IOException {
    lab.write("bad", 1);
    startFaulty(3);
    lab.await(3, GroupReport.State.WAITING);
    awaitReady(start(6)); // In the zone of the faulty node.

    lab.cluster.stop(0);

    assertMembers(6, 1, 2);
  }

  @Test
  void aMoveToANodeThatWaitsIsCancelledAndMakesThatNodeUnready() throws IOException {
    Node faulty = startFaulty(3);
    awaitReady(faulty);
    lab.write("bad", 1);

    lab.cluster.catalog(3).moveReplica("g", lab.cluster.id(0), lab.cluster.id(3)).join();

    assertStaysUnready(faulty, "a bug");
    assertTrue(lab.cluster.catalog(0).layout().group("g").orElseThrow().move().isEmpty());
    assertMembers(0, 1, 2);
  }

  @Test
  void aNodeIsUnreadyWhileMovesArePaused() throws IOException {
    lab.cluster.catalog(0).pauseMoves().join();
    Node node = start(3);
    assertStaysUnready(node, "resume-moves");

    lab.cluster.catalog(0).resumeMoves().join();

    awaitReady(node);
  }

  @Test
  void aNewNodeThatIsCutOffTakesNoGroupForLost() throws IOException {
    lab.cluster.catalog(0).pauseMoves().join();
    HookedWorld world = new HookedWorld();
    lab.cluster.worlds.put(3, world);
    Node node = start(3);
    assertStaysUnready(node, "resume-moves");

    world.loses = message -> true;
    world.drops = message -> true;
    VirtualBed.pass(Duration.ofSeconds(10));
    world.loses = message -> false;
    world.drops = message -> false;

    assertStaysUnready(node, "resume-moves");
  }

  @Test
  void aNodeIsUnreadyUntilADisputeIsDecided() throws IOException {
    lab.doubling.add(2);
    lab.write("x", 2 * FaultyCounters.DIGEST_INSTANCES);
    lab.await(2, GroupReport.State.DISPUTED);
    Node node = start(3);
    assertStaysUnready(node, "resolve-dispute");

    lab.doubling.clear();
    assertEquals(Status.OK, lab.resolve(0, 0).status());

    awaitReady(node);
  }
}

package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.protocol.life.Remedy;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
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
import org.junit.jupiter.params.provider.ValueSource;

/** A dispute begins during a rollout of ephemeral nodes. Rules H15, J13. */
@VirtualTime
@Tag("extended")
final class EphemeralDisputesTest {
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

  private void startAndAwait(int place) throws IOException {
    Wait.seconds(30).until(start(place)::health, Health::isReady);
  }

  private static void awaitHealth(Node node, String text) {
    Wait.seconds(30).until(node::health, health -> health.toString().contains(text));
  }

  private static void assertStaysUnready(Node node, String reason) {
    awaitHealth(node, reason);
    Wait.slowly(10, "an unready node").throughout(() -> !node.health().isReady());
  }

  private void assertMembers(int... places) {
    Set<Integer> expected =
        IntStream.of(places).map(lab.cluster::id).boxed().collect(Collectors.toSet());
    Wait.seconds(10).until(() -> lab.cluster.node(places[0]).groups().contains(lab.group));
    Wait.seconds(10)
        .until(
            () ->
                lab.report(places[0]).membership().members().stream()
                    .map(Member::nodeId)
                    .collect(Collectors.toSet()),
            expected::equals);
  }

  private void beginDispute(int wrong) {
    lab.beginDispute(wrong, FaultyCounters.DIGEST_INSTANCES);
  }

  /** The old nodes have got their signals before the dispute. Their logs are incomplete. */
  @Test
  void aGroupInDisputeOutlastsBothFullMembersBesideItsWitness() throws IOException {
    replaceThirdByWitness();
    lab.write("x", 100);
    startAndAwait(3);
    startAndAwait(4);
    beginDispute(0);

    TestBed.current().closeTogether(List.of(lab.cluster.node(0), lab.cluster.node(1)));
    lab.cluster.stop(0);
    lab.cluster.stop(1);

    assertMembers(3, 4, 6);
    awaitHealth(lab.cluster.node(3), "resolve-dispute");
    assertEquals(Status.OK, lab.resolve(3, 3).status());
    assertEquals(110, lab.read(4));
  }

  /** After an earlier decision, a replica that gets the whole log must fetch a state too. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSuccessorOfAClosingNodeBeginsWithTheCheckpointOfThatNode(boolean hasDecided)
      throws IOException {
    if (hasDecided) {
      lab.close();
      lab = FaultyCounters.ephemeralWithWholeLogs(lab.cluster.dataDirectory(0).resolve("second"));
      beginDispute(1);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.awaitCounts(10, 10, 10);
    }
    lab.write("x", hasDecided ? 90 : 100);
    beginDispute(0);
    lab.cluster.node(0).control().local().checkpoint(lab.group).join();
    assertStaysUnready(start(3), "resolve-dispute");

    lab.cluster.stop(0);

    assertMembers(3, 1, 2);
    assertEquals(Status.OK, lab.resolve(1, 3).status());
    assertEquals(120, lab.read(1));
    startAndAwait(4);
  }

  /** The dispute allows no trial, and the rollout would go on to close the states that run. */
  @Test
  void aNewMemberThatWaitsAtAnOldCommandIsUnreadyWhileOtherStatesCanBeNamed() throws IOException {
    lab.write("bad", 1);
    lab.throwing.add(3);
    Node added = start(3);
    lab.await(3, State.WAITING);
    lab.cluster.stop(2);
    assertMembers(0, 1, 3);

    beginDispute(0);

    Wait.slowly(10, "an unready node").throughout(() -> !added.health().isReady());
    awaitHealth(added, "are in dispute, so the next node");
    assertEquals(Status.OK, lab.resolve(1, 1).status());
    assertEquals(11, lab.read(1));
  }

  @Test
  void theRefusalOfAReplicaWithoutAStateListsThoseThatCanBeNamed() throws IOException {
    lab.write("x", 100);
    HookedWorld world = new HookedWorld();
    world.drops = message -> message.getGroup() == lab.group && message.hasPiece();
    lab.cluster.worlds.put(3, world);
    Node added = start(3);
    Wait.seconds(30).until(() -> added.groups().contains(lab.group));
    beginDispute(0);
    assertStaysUnready(added, "resolve-dispute");

    ControlResult refusal = lab.resolve(1, 3);

    assertEquals(Status.CONFLICT, refusal.status());
    for (int place = 0; place < 3; place++) {
      assertTrue(refusal.detail().contains(lab.cluster.address(place)), refusal.detail());
    }
    world.drops = message -> false;
    assertEquals(Status.OK, lab.resolve(1, 1).status());
    Wait.seconds(30).until(added::health, Health::isReady);
  }

  /** No state can be named, and no skip is possible, since a follower has passed the command. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void aCorrectedReleaseIsRolledOutIfAllReplicasInDisputeWait(int before) throws IOException {
    lab.write("x", before);
    beginDispute(0);
    lab.throwing.addAll(List.of(0, 1, 3));
    lab.write("bad", 1);
    assertNotEquals(
        Status.OK, lab.cluster.node(2).group("g").propose(FaultyCounters.FATAL).join().status());
    lab.await(2, State.WAITING);
    startAndAwait(3);
    lab.cluster.stop(2);
    assertMembers(0, 1, 3);
    awaitHealth(lab.cluster.node(0), "Deploy a corrected machine");

    int[] old = {0, 1, 3};
    for (int i = 0; i < old.length; i++) {
      startAndAwait(4 + i);
      lab.cluster.stop(old[i]);
    }

    assertMembers(4, 5, 6);
    List.of(4, 5, 6).forEach(place -> lab.await(place, State.WAITING));
    ClusterControl control = lab.cluster.node(4).control();
    long fatal = control.failedCommand(lab.group).join().instance();
    assertEquals(Status.OK, control.skipCommand(lab.group, fatal, 1, Set.of()).join().status());
    lab.await(4, State.SERVING);
    assertEquals(Status.OK, lab.resolve(4, 4).status());
    assertEquals(before + 11, lab.read(5));
  }

  /** The group has a free place, which the new node cannot fill before the decision. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void aCorrectedReleaseIsRolledOutIfAWaitingGroupInDisputeHasShrunk(int before)
      throws IOException {
    lab.write("x", before);
    beginDispute(0);
    lab.throwing.addAll(List.of(0, 1, 2));
    assertNotEquals(
        Status.OK,
        lab.cluster.node(1).group("g").propose(TestCluster.bytes("bad")).join().status());
    List.of(0, 1, 2).forEach(place -> lab.await(place, State.WAITING));
    lab.cluster.stop(2);
    assertMembers(0, 1);
    Node old = lab.cluster.node(1);
    awaitHealth(old, Remedy.CORRECT_MACHINE.advice);

    Node corrected = start(3);
    Wait.seconds(30)
        .until(
            corrected::health,
            health ->
                health.isReady() || old.health().toString().contains(Remedy.NAME_STATE.advice));
    if (corrected.health().isReady()) {
      lab.cluster.stop(0);
    }

    awaitHealth(old, Remedy.NAME_STATE.advice);
    assertEquals(Status.OK, lab.resolve(3, 3).status());
    assertEquals(before + 11, lab.read(3));
  }

  /** The move of a running member is refused, since only its target has passed the command. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHeldMoveGivesWayToTheReplacementOfAMember(boolean isKilled) throws IOException {
    startAndAwait(3);
    lab.cluster.stop(1);
    lab.throwing.addAll(List.of(0, 2, 3));
    failAtBad(0, 2, 3);
    startAndAwait(4); // It is in a third zone, so a replica of the first one moves to it.
    awaitMove();

    if (isKilled) {
      VirtualBed.current().ports().cut(lab.cluster.node(2).self().port());
      lab.cluster.terminate(2);
    } else {
      lab.cluster.stop(2);
    }

    assertMembers(4, 0, 3);
    assertEquals(1, lab.read(4));
  }

  /** The cluster tries to give the place of the witness to the new node, which gets no state. */
  @Test
  void aCorrectedReleaseIsRolledOutIfTheWitnessOfAWaitingGroupInDisputeIsDown() throws IOException {
    replaceThirdByWitness();
    lab.write("x", 100);
    SlowLoops digests = new SlowLoops(); // The dispute would refuse the command.
    digests.take(lab.cluster.worlds.get(0), "digest");
    lab.doubling.add(0);
    lab.write("x", FaultyCounters.DIGEST_INSTANCES);
    lab.throwing.addAll(List.of(0, 1));
    failAtBad(0, 1);
    lab.doubling.clear();
    digests.giveBack(lab.cluster.worlds.get(0));
    Wait.seconds(30).until(() -> lab.report(1).dispute().isPresent());
    lab.cluster.stop(6);
    Node corrected = start(3);
    awaitMove();

    Wait.seconds(30).until(corrected::health, Health::isReady);
    lab.startWitness(6);
    lab.cluster.node(6).ready().join();
    lab.cluster.stop(0);

    awaitHealth(lab.cluster.node(1), Remedy.NAME_STATE.advice);
    assertEquals(Status.OK, lab.resolve(3, 3).status());
    assertEquals(111, lab.read(3));
  }

  /** The new node shares the zone of the witness, so it could also take that place. Rule W6. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewNodeReplacesTheKilledMemberAndNotTheWitness(boolean isInDispute) throws IOException {
    lab.close();
    lab = FaultyCounters.ephemeralWithWholeLogs(lab.cluster.dataDirectory(0).resolve("second"));
    replaceThirdByWitness();
    if (isInDispute) {
      beginDispute(1);
      awaitHealth(lab.cluster.node(0), "resolve-dispute");
    }
    int killed = kill(1);

    Node added = start(3);
    if (isInDispute) {
      assertStaysUnready(added, "this node is new");
      assertEquals(Status.OK, lab.resolve(0, 0).status());
    }

    assertReadyOnlyWithout(added, killed);
  }

  /** The dispute holds the copy up, so the member is killed during the move of the witness. */
  @Test
  void theMoveOfAWitnessGivesWayToTheReplacementOfAKilledMember() throws IOException {
    replaceThirdByWitness();
    lab.write("x", 100);
    beginDispute(1);
    Node added = start(3);
    awaitMove();

    int killed = kill(1);
    assertStaysUnready(added, "resolve-dispute");
    assertEquals(Status.OK, lab.resolve(0, 0).status());

    assertReadyOnlyWithout(added, killed);
  }

  /** A stop of a node with a fixed name passes no vote on, so it would cost the majority. */
  @Test
  void aNewNodeWithAFixedNameWaitsForAGroupWhoseMembersWaitInDispute() throws IOException {
    lab.close();
    lab = new FaultyCounters(lab.cluster.dataDirectory(0).resolve("second"));
    beginDispute(0);
    lab.throwing.addAll(List.of(0, 1, 2));
    failAtBad(0, 1, 2);
    int lost = lab.cluster.id(2);
    lab.cluster.loseDisk(2);
    Node added = start(2);
    assertStaysUnready(added, Remedy.CORRECT_MACHINE.advice);

    lab.throwing.clear();
    lab.restart(1);

    assertStaysUnready(added, "resolve-dispute");
    lab.restart(0);
    Wait.seconds(30).until(() -> lab.cluster.node(0).groups().contains(lab.group));
    Wait.seconds(30).until(() -> lab.report(1).master().isPresent());
    assertEquals(Status.OK, lab.resolve(1, 1).status());
    assertReadyOnlyWithout(added, lost);
  }

  @Test
  void aBrokenGroupInDisputeHasOneWarning() {
    beginDispute(0);
    lab.throwing.addAll(List.of(0, 1, 2));
    failAtBad(0, 1, 2);
    awaitHealth(lab.cluster.node(1), Remedy.CORRECT_MACHINE.advice);

    Health health = lab.cluster.node(1).health();

    assertEquals(Set.of(lab.group), health.brokenGroups());
    assertEquals(1, health.warnings().size(), health::toString);
  }

  private void replaceThirdByWitness() throws IOException {
    lab.startWitness(6);
    lab.cluster.node(6).ready().join();
    lab.cluster.stop(2);
    assertMembers(0, 1, 6);
  }

  /** Returns the id that the node had. */
  private int kill(int place) {
    int id = lab.cluster.id(place);
    VirtualBed.current().ports().cut(lab.cluster.node(place).self().port());
    lab.cluster.terminate(place);
    return id;
  }

  private void assertReadyOnlyWithout(Node added, int killed) {
    Wait.seconds(30).until(added::health, Health::isReady);
    assertFalse(lab.report(0).membership().contains(killed));
  }

  @Test
  void aNodeThatIsNoMemberNamesNoStepFromTheFoundersOfTheGroup() throws IOException {
    startAndAwait(3);
    lab.cluster.stop(0);
    startAndAwait(4);
    lab.cluster.stop(1);
    lab.write("x", 100);
    beginDispute(2);
    lab.throwing.addAll(List.of(2, 3, 4));
    failAtBad(2, 3, 4);
    Node corrected = start(5);
    Wait.seconds(30).until(corrected::health, Health::isReady);
    var _ = lab.cluster.catalog(2).setReplicas("g", 4);

    awaitHealth(corrected, "the states of the replicas differ");
    Wait.slowly(5, "no wrong advice")
        .throughout(() -> !corrected.health().toString().contains("Start the members"));
  }

  @Test
  void theHealthAdvisesNoRestoreWhileTheMembersFetchTheStateOfAFollower() throws IOException {
    HookedWorld world = followInDispute();
    lab.tripling.add(3); // A member with an equal checkpoint would need no transfer.
    lab.write("x", 1);
    Wait.seconds(30).until(() -> lab.count(3) == 14);
    lab.tripling.clear();
    world.loses = message -> message.getGroup() == lab.group && message.hasPiece();
    assertEquals(Status.OK, lab.resolve(0, 3).status());
    List.of(0, 1, 2).forEach(place -> lab.await(place, State.REBUILDING));

    awaitHealth(lab.cluster.node(1), Remedy.AWAIT_NAMED_STATE.advice);
    world.loses = message -> false;
    lab.await(1, State.SERVING);
    assertEquals(14, lab.read(1));
  }

  /** Its machines never reach the present, so its last checkpoint is all that it can pass on. */
  @Test
  void anOverruledReplicaThatIsNamedAndThenThrowsPassesItsStateOn() throws IOException {
    beginDispute(0);
    lab.cluster.worlds.get(0).drops = Envelope::hasPiece;
    assertEquals(Status.OK, lab.resolve(1, 1).status());
    lab.await(0, State.REBUILDING);
    lab.throwing.add(0);
    lab.write("bad", 1);
    assertEquals(Status.OK, lab.resolve(1, 0).status());
    lab.await(0, State.WAITING);

    start(3);
    lab.awaitReportOf(3);
    lab.cluster.stop(0);

    lab.await(3, State.SERVING);
    lab.await(1, State.SERVING);
    assertEquals(21, lab.read(1));
  }

  @Test
  void aCorrectedNodeExecutesTheLogIfTheNamedReplicaWaitsAndHasNoCheckpoint() throws IOException {
    lab.close();
    lab = FaultyCounters.ephemeralWithWholeLogs(lab.cluster.dataDirectory(0).resolve("second"));
    lab.throwing.addAll(List.of(1, 2));
    lab.cluster.node(0).group("g").propose("bad".getBytes(UTF_8)).join();
    List.of(1, 2).forEach(place -> lab.await(place, State.WAITING));
    lab.cluster.worlds.get(0).loses = Envelope::hasPiece;
    assertEquals(Status.OK, lab.resolve(0, 0).status());
    lab.await(1, State.REBUILDING);
    assertEquals(Status.OK, lab.resolve(0, 1).status());
    lab.await(1, State.WAITING);

    startAndAwait(3);

    lab.await(0, State.SERVING);
    assertEquals(1, lab.read(0));
  }

  @Test
  void overruledMembersPassTheirStatesOnWhileTheNamedOneIsLost() throws IOException {
    lab.write("x", 100);
    beginDispute(0);
    startAndReport(3);
    lab.cluster.worlds.get(0).loses = Envelope::hasPiece;
    assertEquals(Status.OK, lab.resolve(0, 0).status());
    lab.await(1, State.REBUILDING);
    int killed = kill(0);

    lab.cluster.stop(1);

    Wait.seconds(30).until(() -> lab.report(2).membership().contains(lab.cluster.id(3)));
    assertTrue(lab.report(2).membership().contains(killed));
    Wait.seconds(30).until(() -> lab.resolve(2, 3).status(), Status.OK::equals);
    lab.await(2, State.SERVING);
    assertEquals(110, lab.read(2));
  }

  private void startAndReport(int place) throws IOException {
    start(place);
    lab.awaitReportOf(place);
  }

  /** Gives place 3 a state without a digest, so a decision for it overrules all members. */
  private HookedWorld followInDispute() throws IOException {
    lab.close();
    lab = FaultyCounters.ephemeralWithWholeLogs(lab.cluster.dataDirectory(0).resolve("second"));
    lab.write("x", 1);
    HookedWorld world = new HookedWorld();
    world.drops = message -> message.getGroup() == lab.group && message.hasLearned();
    lab.cluster.worlds.put(3, world);
    Node follower = start(3);
    Wait.seconds(30).until(() -> follower.groups().contains(lab.group));
    beginDispute(0);
    lab.hasDigests = false;
    world.drops = message -> false;
    Wait.seconds(30).until(() -> lab.report(3).appliedUpTo() == lab.report(0).chosenUpTo());
    return world;
  }

  private void awaitMove() {
    lab.cluster.awaitLayout(
        0,
        layout ->
            layout.groups().stream()
                .anyMatch(group -> group.id() == lab.group && group.move().isPresent()));
  }

  private void failAtBad(int... places) {
    assertNotEquals(
        Status.OK,
        lab.cluster.node(places[0]).group("g").propose(TestCluster.bytes("bad")).join().status());
    IntStream.of(places).forEach(place -> lab.await(place, State.WAITING));
  }

  /** The killed member keeps its place during the dispute, so a new node must not wait for it. */
  @Test
  void aCorrectedReleaseIsRolledOutIfTheOthersWaitInDisputeBesideAKilledMember()
      throws IOException {
    beginDispute(0);
    lab.throwing.addAll(List.of(0, 1, 2));
    assertNotEquals(
        Status.OK,
        lab.cluster.node(1).group("g").propose(TestCluster.bytes("bad")).join().status());
    List.of(0, 1, 2).forEach(place -> lab.await(place, State.WAITING));
    lab.cluster.worlds.get(0).losesTo = node -> true;
    Node old = lab.cluster.node(1);
    awaitHealth(old, Remedy.CORRECT_MACHINE.advice);
    assertFalse(old.health().toString().contains(Remedy.NAME_STATE.advice));
    assertEquals(Status.CONFLICT, lab.resolve(1, 1).status());

    startAndAwait(3);
    lab.cluster.stop(2);

    awaitHealth(old, Remedy.NAME_STATE.advice);
    assertEquals(Status.OK, lab.resolve(3, 3).status());
    assertEquals(11, lab.read(3));
  }

  /**
   * A new replica that gets the log from the witness needs the named state, and no member runs that
   * could write a checkpoint. Rule H10.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCorrectedReleaseIsRolledOutIfAllMembersWaitAfterADecision(boolean isKeeperReplaced)
      throws IOException {
    lab.close();
    lab = FaultyCounters.ephemeralWithWholeLogs(lab.cluster.dataDirectory(0).resolve("second"));
    replaceThirdByWitness();
    beginDispute(0);
    assertEquals(Status.OK, lab.resolve(1, 1).status());
    Wait.seconds(30).until(() -> lab.repairs(0) == 1);
    lab.await(0, State.SERVING);
    int second = isKeeperReplaced ? 3 : 1;
    if (isKeeperReplaced) {
      startAndAwait(second);
      lab.cluster.stop(1);
    }
    lab.throwing.addAll(List.of(0, second));
    assertNotEquals(
        Status.OK,
        lab.cluster.node(0).group("g").propose(TestCluster.bytes("bad")).join().status());
    awaitHealth(lab.cluster.node(0), Remedy.CORRECT_MACHINE.advice);
    HookedWorld world = new HookedWorld();
    world.drops = message -> message.getGroup() == lab.group && message.hasCheckpointOffer();
    lab.cluster.worlds.put(4, world);
    Node corrected = start(4);
    lab.await(4, State.REBUILDING);
    world.drops = message -> false;

    Wait.seconds(30).until(corrected::health, Health::isReady);
    lab.cluster.stop(0);
    startAndAwait(5);
    lab.cluster.stop(second);

    assertMembers(4, 5, 6);
    assertEquals(11, lab.read(5));
  }

  /** The steps of "End a dispute". The cause begins a further dispute during its correction. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSameStepsEndADisputeOnBothKindsOfNodes(boolean isEphemeral) throws IOException {
    if (!isEphemeral) {
      lab.close();
      lab = new FaultyCounters(lab.cluster.dataDirectory(0).resolve("second"));
    }
    int commands = 0;
    for (int place = 0; place < 3; place++) {
      if (place < 2) {
        beginDispute(2);
        commands += FaultyCounters.DIGEST_INSTANCES;
        awaitHealth(lab.cluster.node(1), Remedy.NAME_STATE.advice);
        assertEquals(Status.OK, lab.resolve(1, 1).status());
        Wait.seconds(30).until(() -> lab.report(2).dispute().isEmpty());
        lab.await(2, State.SERVING);
      }
      if (isEphemeral) {
        startAndAwait(3 + place);
        lab.cluster.stop(place);
      } else {
        lab.cluster.stop(place);
        startAndAwait(place);
      }
    }

    assertEquals(commands, lab.read(isEphemeral ? 5 : 2));
  }

  @Test
  void aNewNodeIsUnreadyWhileTheMinorityRunsAndTheMajorityWaits() throws IOException {
    beginDispute(0);
    lab.await(0, State.DISPUTED);
    lab.throwing.addAll(List.of(1, 2));
    assertNotEquals(
        Status.OK,
        lab.cluster.node(1).group("g").propose(TestCluster.bytes("bad")).join().status());

    assertStaysUnready(start(3), "resolve-dispute");
  }
}

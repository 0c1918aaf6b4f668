package io.github.skywalker.paxos;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a static group of the full nodes 1 and 2, and the witness 3. */
@VirtualTime
final class WitnessTest {
  private static final int WITNESS = 3;
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final int MAX_LOG_BYTES = 8 * SEGMENT_BYTES;
  private static final int RESERVE_BYTES = 64 * SEGMENT_BYTES;
  private static final String PADDING = "x".repeat(100_000);

  @TempDir Path directory;
  private TestCluster cluster;
  private final List<String> acknowledged = new ArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  private void create(int founders) throws IOException {
    cluster = new TestCluster(directory, founders, 3);
    // A small window leaves few values in memory.
    cluster.groupOptions =
        group -> group.maxProposalBytes(200_000).keptInstances(0).windowInstances(2);
    cluster.nodeOptions =
        node ->
            node.segmentBytes(SEGMENT_BYTES)
                .maxLogBytes(MAX_LOG_BYTES)
                .diskReserveBytes(RESERVE_BYTES);
  }

  private void startAll() throws Exception {
    create(3);
    awaitReady(cluster.start(1), cluster.start(2), cluster.startWitness(WITNESS));
  }

  private static void awaitReady(Node... nodes) throws Exception {
    for (Node node : nodes) {
      node.ready().get(60, SECONDS);
    }
  }

  /** Writes values of 100 kB, each in an instance of its own. */
  private void write(int node, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      String value = acknowledged.size() + PADDING;
      assertEquals(Status.OK, cluster.propose(node, value).status());
      acknowledged.add(value);
    }
  }

  private void assertHasAll(int node) throws Exception {
    awaitReady(cluster.node(node));
    cluster.catchUp(node);
    assertTrue(acknowledged.equals(cluster.machine(node).executed));
  }

  private GroupReport report(int node) {
    return LocalReplica.of(cluster.node(node), 0).report();
  }

  private long deletedUpTo(int node) {
    GroupReport now = report(node);
    return now.chosenUpTo() - now.logInstances();
  }

  private ControlResult change(MembershipChange... changes) {
    Node node = cluster.node(1);
    return node.control()
        .changeMembership(0, LocalReplica.of(node, 0).membership().version(), List.of(changes))
        .join();
  }

  @Test
  void aFullReplicaLearnsTheOnlySurvivingValuesFromTheWitnessAndLeads() throws Exception {
    startAll();
    write(1, 2);
    cluster.stop(2);
    write(1, 20);
    Wait.seconds(30).until(() -> report(WITNESS).checkpointInstance() > 10);
    cluster.stop(1);
    cluster.stop(WITNESS);

    awaitReady(cluster.startWitness(WITNESS), cluster.start(2));
    write(2, 1);
    assertHasAll(2);
    assertEquals(2, report(2).master().orElseThrow().member().nodeId());
  }

  private long checkpoint(int node) {
    return cluster.node(node).control().local().checkpoint(0).join();
  }

  /** Stops a node without a further write. */
  private void crash(int node) throws Exception {
    cluster.world(node).faults = (operation, file) -> new IOException("as the test says");
    cluster.stop(node);
    cluster.freshWorld(node);
  }

  /** Fills the disk of a node until it reports that. */
  private void fillDisk(int node) {
    cluster.world(node).leaveRoom(RESERVE_BYTES / 2);
    Wait.seconds(30).until(() -> cluster.node(node).health().toString().contains("no space"));
  }

  /** Lets the witness catch up, and then loses node 1. */
  private void assertNode2ContinuesWithTheWitness(long last) throws Exception {
    Wait.seconds(30).until(() -> report(WITNESS).chosenUpTo() >= last);
    cluster.stop(1);
    cluster.start(2);
    assertHasAll(2);
  }

  /** After a restart, node 1 does not know that the silent node 3 is a witness. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullDiskKeepsTheLogFromWhichAWitnessLearnsItsLastVotes(boolean restarts) throws Exception {
    startAll();
    cluster.stop(2);
    write(1, 5);
    checkpoint(1);
    write(1, 5);
    crash(WITNESS);
    long last = checkpoint(1);
    if (restarts) {
      cluster.stop(1);
      cluster.start(1);
    }
    fillDisk(1);
    Wait.seconds(5).throughout(() -> cluster.node(1).groups().contains(0)); // Time to clean.
    cluster.stop(1); // Its next ballot does not confirm the last votes.

    cluster.freshWorld(1);
    cluster.start(1);
    cluster.startWitness(WITNESS);
    assertNode2ContinuesWithTheWitness(last);
  }

  @Test
  void aWitnessThatVotesAheadOfItsLogGetsACheckpointBelowTheseVotes() throws Exception {
    startAll();
    cluster.stop(WITNESS);
    write(1, 10);
    checkpoint(1);
    write(1, 1);
    long missed = checkpoint(1);
    fillDisk(1);
    Wait.seconds(30).until(() -> deletedUpTo(1) >= missed);
    cluster.world(1).diskBytes = Long.MAX_VALUE;
    cluster.stop(2);

    cluster.world(1).loses = Envelope::hasCheckpointOffer;
    cluster.startWitness(WITNESS);
    Wait.seconds(30).until(() -> cluster.node(1).health().isReady());
    write(1, 10);
    checkpoint(1);
    write(1, 1);
    long last = checkpoint(1);
    cluster.world(1).loses = message -> false;
    assertNode2ContinuesWithTheWitness(last);
  }

  /** A start deletes the log below a checkpoint that is ahead of the hint. */
  @Test
  void aCheckpointOnAFullDiskLeavesTheLogForTheWitnessAfterACrash() throws Exception {
    startAll();
    cluster.stop(2);
    fillDisk(1);
    cluster.world(1).loses = Envelope::hasChosen;
    write(1, 1);
    crash(WITNESS);
    long last = checkpoint(1);
    crash(1);

    cluster.start(1);
    cluster.startWitness(WITNESS);
    assertNode2ContinuesWithTheWitness(last);
  }

  @Test
  void aFullDiskIsCleanedWhenOnlyTheWitnessHasStoredTheLastValues() throws Exception {
    startAll();
    cluster.stop(2);
    write(1, 5);
    checkpoint(1);
    write(1, 5);
    long last = checkpoint(1);
    fillDisk(1);
    Wait.seconds(30).until(() -> deletedUpTo(1) >= last);
  }

  @Test
  void oneFullFounderAndTheWitnessStartAGroupInWhichTheWitnessOnlyVotes() throws Exception {
    create(3);
    Node witness = cluster.startWitness(WITNESS);
    assertFalse(witness.health().isReady());
    awaitReady(cluster.start(1), witness);
    write(1, 1);

    ProposeResult refusal = cluster.propose(WITNESS, "a");
    assertEquals(Status.INVALID_NODE, refusal.status());
    assertTrue(refusal.detail().contains("is a witness"), refusal::detail);
    CompletionException read =
        assertThrows(
            CompletionException.class,
            () -> LocalReplica.of(witness, 0).readBarrier(ReadConsistency.LOCAL).join());
    assertTrue(read.getMessage().contains("is a witness"), read::getMessage);
    Wait.slowly(30, "the refusal of the master")
        .until(
            () -> cluster.node(1).control().local().moveMaster(0, WITNESS).join(),
            result -> result.detail().contains("is a witness"));
    ControlResult alone = change(new MembershipChange.Remove(1), new MembershipChange.Remove(2));
    assertTrue(alone.detail().contains("only witnesses"), alone::detail);
  }

  @Test
  void aWitnessJoinsWithoutTheStateAndDeletesTheValuesOfBothReplicas() throws Exception {
    create(2);
    awaitReady(cluster.start(1), cluster.start(2));
    write(1, 8);
    for (int node = 1; node <= 2; node++) {
      cluster.catchUp(node);
      cluster.node(node).control().local().checkpoint(0).join();
      int each = node;
      Wait.seconds(30).until(() -> deletedUpTo(each) > 0);
    }

    cluster.startWitness(WITNESS);
    Wait.slowly(30, "the addition")
        .until(
            () -> change(new MembershipChange.Add(cluster.member(WITNESS))),
            result -> result.status() == Status.OK);
    Wait.seconds(30)
        .until(() ->
            cluster.node(WITNESS).groups().contains(0)
                && report(WITNESS).membership().contains(WITNESS));
    try (Stream<Path> files = Files.walk(cluster.dataDirectory(WITNESS).resolve("groups"))) {
      long bytes = files.filter(Files::isRegularFile).mapToLong(f -> f.toFile().length()).sum();
      assertTrue(bytes > 0 && bytes < 10_000, "bytes in checkpoints: " + bytes);
    }

    long joinedAt = report(WITNESS).chosenUpTo();
    for (int i = 0; deletedUpTo(WITNESS) <= joinedAt; i++) {
      assertTrue(i < 1000);
      write(1, 1);
    }
  }

  @Test
  void aFullLogDeletesTheOldestValuesAndTheGroupWaitsForTheReplicaThatHasThem() throws Exception {
    startAll();
    write(1, 1);
    cluster.catchUp(2);
    long missed = report(2).chosenUpTo() + 5; // The hand-over of node 2 may take instances.
    cluster.stop(2);
    cluster.stop(WITNESS); // It forgets the position of node 2.
    awaitReady(cluster.startWitness(WITNESS));
    write(1, 40);
    assertTrue(deletedUpTo(WITNESS) < missed);

    write(1, 80);
    Wait.seconds(30).until(() -> report(WITNESS).logInstances() * PADDING.length() < MAX_LOG_BYTES);
    awaitWarning("node 2 lacks values");

    cluster.stop(1);
    Node behind = cluster.start(2);
    Wait.seconds(30).until(() -> report(2).peers().getOrDefault(WITNESS, 0L) > 100);
    assertFalse(behind.health().isReady());
    assertTrue(report(2).chosenUpTo() < missed);
    Wait.seconds(30)
        .until(
            cluster.node(WITNESS)::health,
            health -> health.problems().toString().contains("no full member works"));

    cluster.start(1);
    assertHasAll(2);
    Wait.seconds(30).until(() -> cluster.node(WITNESS).health().warnings().isEmpty());
  }

  @Test
  void aWitnessTakesNoValuesWhileItCannotCleanItsLogInTime() throws Exception {
    startAll();
    cluster.node(WITNESS).control().local().pauseLogCleaner(0).join();
    write(1, 100);
    awaitWarning("takes no values");
    long stoppedAt = report(1).chosenUpTo();
    write(1, 20);
    assertTrue(report(WITNESS).chosenUpTo() < stoppedAt + 10);

    cluster.node(WITNESS).control().local().resumeLogCleaner(0).join();
    Wait.seconds(60).until(() -> report(WITNESS).chosenUpTo() >= stoppedAt + 20);
  }

  @Test
  void aStopIsNotSafeWhileTheWitnessLacksAFewValues() throws Exception {
    startAll();
    write(1, 1);
    awaitSafeStop();
    cluster.world(WITNESS).drops = message -> message.getSerializedSize() > PADDING.length();
    write(1, 3);
    StopCheck check = cluster.node(1).control().checkStop(1).join();
    assertTrue(check.toString().contains("node 3 has not caught up"), check::toString);

    cluster.world(WITNESS).drops = message -> false;
    awaitSafeStop();
  }

  private void awaitSafeStop() {
    Wait.slowly(30, "a safe stop")
        .until(() -> cluster.node(1).control().checkStop(1).join(), StopCheck::isSafe);
  }

  @Test
  void afterAnOrderlyStopAFullNodeKnowsItsLastValuesToBeChosen() throws Exception {
    startAll();
    cluster.stop(WITNESS);
    write(1, 3);
    cluster.catchUp(2);
    long last = report(2).chosenUpTo();
    cluster.world(1).drops = message -> true; // So that no hand-over adds a record.
    cluster.stop(2);
    cluster.stop(1);
    cluster.start(2);
    Wait.seconds(30).until(() -> report(2).chosenUpTo() >= last);
  }

  private void awaitWarning(String text) {
    Wait.seconds(30)
        .until(
            () -> cluster.node(WITNESS).health().warnings().toString(),
            warnings -> warnings.contains(text));
  }

  @Test
  void aDataDirectoryKeepsItsRole() throws Exception {
    create(3);
    cluster.start(1);
    cluster.startWitness(WITNESS);
    cluster.stop(1);
    cluster.stop(WITNESS);

    IOException full = assertThrows(IOException.class, () -> cluster.start(WITNESS));
    assertTrue(full.getMessage().contains("belongs to a witness"), full::getMessage);
    IOException witness = assertThrows(IOException.class, () -> cluster.startWitness(1));
    assertTrue(witness.getMessage().contains("belongs to a full node"), witness::getMessage);
  }
}

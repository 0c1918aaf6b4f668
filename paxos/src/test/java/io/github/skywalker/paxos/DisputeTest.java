package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The digests of the replicas of a managed group differ. Rules H8, H9. */
@VirtualTime
final class DisputeTest {
  @TempDir Path directory;

  /** Lets the places 0 and 1 outvote the right replica. */
  private static void outvoteThird(FaultyCounters lab) {
    lab.doubling.addAll(List.of(0, 1));
    lab.write("x", 12);
    lab.await(2, State.DISPUTED);
    lab.awaitCounts(24, 24, 12);
  }

  @Test
  void allStatesAndLogsOutlastLoadAndRestartsUntilTheMinorityIsNamed() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      lab.write("x", 88);
      for (int place = 0; place < 3; place++) {
        lab.cluster.stop(place);
      }
      for (int place = 0; place < 3; place++) {
        lab.start(place);
      }
      for (int place = 0; place < 3; place++) {
        Node node = lab.cluster.node(place);
        node.ready().join();
        assertTrue(node.health().warnings().toString().contains("resolve-dispute"));
        assertEquals(1, node.statistics().repairs().disputed());
        assertEquals(lab.report(place).chosenUpTo(), lab.report(place).logInstances());
        assertEquals(0, lab.repairs(place));
      }
      lab.awaitCounts(200, 200, 100);
      assertEquals(200, lab.read(2));

      lab.doubling.clear();
      assertEquals(Status.OK, lab.resolve(0, 2).status());
      assertEquals(Status.OK, lab.resolve(1, 2).status());
      lab.write("x", 30);
      lab.awaitCounts(130, 130, 130);
      for (int place = 0; place < 3; place++) {
        Node node = lab.cluster.node(place);
        Wait.seconds(30).until(() -> node.health().warnings(), List::isEmpty);
      }
      assertEquals(List.of(1L, 1L, 0L), List.of(lab.repairs(0), lab.repairs(1), lab.repairs(2)));
    }
  }

  @Test
  void theMinorityVotesAndAReplicaThatWasDownFollowsTheDecision() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      lab.cluster.stop(1);
      lab.doubling.clear();
      lab.write("x", 1);
      assertEquals(Status.OK, lab.resolve(2, 2).status());
      lab.write("x", 2);
      lab.start(1);
      Wait.seconds(30).until(() -> lab.repairs(1) == 1);
      lab.await(1, State.SERVING);
      lab.awaitCounts(15, 15, 15);
    }
  }

  @Test
  void theReportAndTheBackupsShowEachState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      Dispute found = lab.cluster.node(2).control().dispute(lab.group).join().orElseThrow();
      assertEquals(
          List.of(lab.cluster.id(2)),
          found.replicas().stream()
              .filter(Dispute.Replica::isInMinority)
              .map(Dispute.Replica::nodeId)
              .toList());
      List<Map<String, Object>> rows =
          lab.cluster.node(2).control().local().run("dispute", List.of("" + lab.group)).join();
      assertEquals(2, rows.stream().skip(1).map(row -> row.get("digest")).distinct().count());
      for (int place = 0; place < 3; place++) {
        Catalog.Taken taken = lab.cluster.catalog(place).checkpoint(lab.group).join();
        assertEquals(lab.cluster.id(place), taken.nodeId());
      }
      for (int place = 0; place < 3; place++) {
        lab.restart(place);
        lab.cluster.node(place).ready().join();
        assertFalse(lab.report(place).peers().isEmpty());
        assertEquals(lab.report(place).chosenUpTo(), lab.report(place).logInstances());
      }
    }
  }

  @Test
  void anotherStateCanBeNamedIfTheNamedNodeIsLostBeforeTheTransfer() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.hook(2).loses = Envelope::hasPiece;
      outvoteThird(lab);
      int lost = lab.cluster.id(2);
      assertEquals(Status.OK, lab.resolve(0, 2).status());
      lab.cluster.stop(2);
      Wait.seconds(10)
          .until(() ->
              Files.exists(
                  lab.cluster.dataDirectory(0).resolve("groups/" + lab.group + "/damaged")));
      lab.restart(0);
      lab.await(0, State.REBUILDING);
      lab.await(1, State.REBUILDING);
      Wait.seconds(30).until(() -> lab.report(0).peers().containsKey(lab.cluster.id(1)));
      assertEquals(
          Status.UNAVAILABLE,
          lab.cluster.node(0).control().resolveDispute(lab.group, lost).join().status());

      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.await(0, State.SERVING);
      lab.await(1, State.SERVING);
      assertEquals(List.of(24L, 24L), List.of(lab.read(0), lab.read(1)));
    }
  }

  /** Lets the right replica at place 2 miss some values, and a decision for place 0. */
  private static void nameFirstWhileThirdLags(FaultyCounters lab) {
    lab.doubling.add(0);
    lab.write("x", 12);
    lab.await(0, State.DISPUTED);
    lab.awaitCounts(24, 12, 12);
    lab.doubling.clear();
    lab.cluster.stop(2);
    lab.write("x", 20);
    assertEquals(Status.OK, lab.resolve(0, 0).status());
    Wait.seconds(10).until(() -> lab.report(0).logInstances() < 20);
  }

  @Test
  void anOverruledReplicaKeepsTheLogForALaggingOneThatIsNamedLater() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.hook(0).loses = Envelope::hasPiece;
      nameFirstWhileThirdLags(lab);
      Wait.seconds(10).until(() -> lab.report(1).fetching().isPresent());
      lab.restart(0); // Empties the values in memory.
      lab.restart(1);
      lab.start(2);
      lab.await(2, State.REBUILDING);
      Wait.seconds(10).until(() -> lab.report(2).peers().size() == 2);

      assertEquals(Status.OK, lab.resolve(2, 2).status());

      lab.awaitCounts(32, 32, 32);
    }
  }

  @Test
  void aReplicaFromWhichNoLogLeadsToThePresentCannotBeNamed() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      nameFirstWhileThirdLags(lab);
      lab.awaitCounts(44, 44, 12);
      lab.write("x", 50);
      Wait.seconds(10).until(() -> lab.report(1).logInstances() < 50);
      List<HookedWorld> senders = List.of(lab.hook(0), lab.hook(1));
      senders.forEach(world -> world.loses = Envelope::hasPiece);
      lab.start(2);
      lab.await(2, State.REBUILDING);
      Wait.seconds(10).until(() -> lab.report(2).peers().size() == 2);

      ControlResult refused = lab.resolve(2, 2);

      assertEquals(Status.UNAVAILABLE, refused.status());
      assertTrue(refused.detail().contains("no member has"), refused.detail());
      senders.forEach(world -> world.loses = message -> false);
      lab.awaitCounts(94, 94, 94);
    }
  }

  @Test
  void theEmptySuccessorOfTheNamedNodeIsUnreadyUntilTheGroupHasAState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.hook(2).loses = Envelope::hasPiece;
      outvoteThird(lab);
      assertEquals(Status.OK, lab.resolve(0, 2).status());
      lab.cluster.loseDisk(2);
      lab.cluster.worlds.remove(2);
      lab.start(2);
      Node successor = lab.cluster.node(2);

      VirtualBed.pass(Duration.ofSeconds(15));

      assertFalse(successor.health().isReady());
      assertTrue(successor.health().toString().contains("resolve-dispute"));
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      successor.ready().join();
      assertEquals(24, lab.read(2));
    }
  }

  @Test
  void aDecisionSucceedsOnlyWhenNoMajorityCanServeWithoutIt() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(2);
      outvoteThird(lab);
      lab.doubling.clear();
      world.loses = message -> true;

      ControlResult alone = lab.resolve(2, 2);

      assertEquals(24, lab.read(0));
      assertEquals(Status.UNAVAILABLE, alone.status());
      world.loses = message -> false;
      Wait.seconds(10).until(() -> lab.resolve(2, 2).status(), Status.OK::equals);
      assertEquals(12, lab.read(0));
    }
  }

  @Test
  void theBackupOfAWaitingReplicaHasItsOwnState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      lab.throwing.add(2);
      lab.write("bad", 1);
      lab.write("x", 2);
      lab.await(2, State.WAITING);
      assertEquals(lab.cluster.id(2), lab.cluster.catalog(2).checkpoint(lab.group).join().nodeId());
    }
  }

  @Test
  void aDecisionNeedsADisputeAndAMember() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.write("x", 12);
      assertEquals(Status.CONFLICT, lab.resolve(0, 1).status());
      assertEquals(
          Status.INVALID_NODE,
          lab.cluster.node(0).control().resolveDispute(lab.group, 5).join().status());
    }
  }
}

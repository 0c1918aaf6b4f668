package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica waits at a command that the others have executed, and its node stops. Rule K7. */
@VirtualTime
@Tag("extended")
final class SilentWaiterTest {
  private static final String WARNING = "have waited at a command, and do not answer";

  @TempDir Path directory;

  /** Returns the id of the node that has waited. */
  private static int stopWaitingNode(FaultyCounters lab) {
    int waiter = lab.cluster.id(0);
    lab.throwing.add(0);
    lab.write("bad", 1);
    lab.await(0, State.WAITING);
    Wait.seconds(30).until(() -> lab.report(0).haltReason().orElseThrow().contains("executed"));
    lab.cluster.stop(0);
    awaitWarning(lab, 1, true);
    return waiter;
  }

  private static void awaitWarning(FaultyCounters lab, int place, boolean isExpected) {
    Wait.seconds(30)
        .until(
            () -> lab.cluster.node(place).health().warnings().toString(),
            all -> all.contains(WARNING) == isExpected);
  }

  private static void awaitRemoval(FaultyCounters lab, int node) {
    Wait.seconds(90).until(() -> !lab.report(1).membership().contains(node));
  }

  @Test
  void theLogsStayThroughLoadAndRestartsUntilTheReplicaHasCaughtUp() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      stopWaitingNode(lab);
      for (int place = 1; place < 3; place++) {
        lab.write("x", 100);
        lab.restart(place);
        lab.cluster.node(place).ready().join();
        awaitWarning(lab, place, true);
      }
      lab.write("x", 100);
      assertTrue(lab.report(1).checkpointInstance() > 200);
      assertEquals(lab.report(1).chosenUpTo(), lab.report(1).logInstances());
      assertEquals(lab.report(2).chosenUpTo(), lab.report(2).logInstances());

      lab.throwing.clear();
      lab.start(0);
      lab.awaitCounts(301, 301, 301);
      awaitWarning(lab, 1, false);
      Wait.seconds(30)
          .until(() -> {
            lab.write("x", 10);
            return lab.report(1).logInstances() < 100;
          });
    }
  }

  @Test
  void theReplicaIsReplacedOnlyAfterADecision() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      int waiter = stopWaitingNode(lab);
      String stays = lab.cluster.catalog(1).withNames("the replica on node " + waiter + " stays");
      lab.start(3);
      Wait.seconds(90)
          .until(
              () ->
                  lab.cluster.runningNodes().stream()
                      .map(node -> node.health().warnings())
                      .toList()
                      .toString(),
              all -> all.contains(stays));
      assertTrue(lab.report(1).membership().contains(waiter));
      assertFalse(lab.cluster.node(3).groups().contains(lab.group));

      assertEquals(Status.OK, lab.resolve(1, 2).status());
      awaitRemoval(lab, waiter);
      awaitWarning(lab, 2, false);
    }
  }

  @Test
  void aWaitThatHasEndedWhileAMemberWasDownBlocksNoReplacement() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      int waiter = stopWaitingNode(lab);
      awaitWarning(lab, 2, true);
      lab.cluster.stop(2);
      lab.throwing.clear();
      lab.start(0);
      lab.write("x", 1);
      awaitWarning(lab, 1, false);
      VirtualBed.pass(Duration.ofSeconds(3)); // The next survey ends the wait.
      lab.cluster.stop(0);
      lab.restart(1);

      lab.start(2);
      lab.start(3);

      lab.await(1, State.SERVING);
      awaitRemoval(lab, waiter);
      awaitWarning(lab, 2, false);
    }
  }

  @Test
  void aNewNodeAtItsAddressEndsTheWait() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      int waiter = stopWaitingNode(lab);
      lab.start(0);
      lab.cluster.loseDisk(0);
      lab.throwing.clear();
      lab.start(0);
      awaitRemoval(lab, waiter);
      awaitWarning(lab, 1, false);
    }
  }
}

package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a decision, no replica serves another state than the named one. Rules H9 to H11. */
@VirtualTime
@Tag("extended")
final class NamedStateTest {
  private static final int WITNESS = 3;

  @TempDir Path directory;

  /** Lets place 0 count 24, and the others 12. The log yields 12. */
  private static void outvoteFirst(FaultyCounters lab) {
    lab.beginDispute(0, 12);
  }

  @Test
  void aDecisionIsRefusedUntilTheNamedStateIsDurableAndThenOutlastsARestart() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteFirst(lab);
      lab.uncapturing.add(0);

      ControlResult refusal = lab.resolve(1, 0);

      assertEquals(Status.UNAVAILABLE, refusal.status());
      assertTrue(refusal.detail().contains("a bug in the checkpoint"), refusal.detail());
      assertEquals(12, lab.read(1));
      lab.uncapturing.clear();
      assertEquals(Status.OK, lab.resolve(1, 0).status());
      lab.uncapturing.add(0);
      lab.restart(0);
      lab.uncapturing.clear();
      lab.awaitCounts(24, 24, 24);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDecisionWaitsForALongCheckpointUnlessTheNamedNodeRestarts(boolean restarts)
      throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(0);
      outvoteFirst(lab);
      SlowLoops held = new SlowLoops();
      held.take(world, "checkpoint");

      CompletableFuture<ControlResult> call =
          lab.cluster.node(1).control().resolveDispute(lab.group, lab.cluster.id(0));
      lab.write("x", 3);
      VirtualBed.pass(Duration.ofSeconds(20));

      assertFalse(call.isDone());
      assertEquals(State.SERVING, lab.report(2).state());
      lab.uncapturing.addAll(restarts ? List.of(0) : List.of());
      held.giveBack(world);
      if (restarts) {
        lab.hook(0);
        lab.uncapturing.clear();
        assertNotEquals(Status.OK, call.join().status());
        assertEquals(0, lab.repairs(2));
      } else {
        assertEquals(Status.OK, call.join().status());
        lab.awaitCounts(27, 27, 27);
      }
    }
  }

  @Test
  void aCallThatWaitsForTheCheckpointEndsWhenItsNodeCloses() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(0);
      outvoteFirst(lab);
      SlowLoops held = new SlowLoops();
      held.take(world, "checkpoint");
      CompletableFuture<ControlResult> call =
          lab.cluster.node(1).control().resolveDispute(lab.group, lab.cluster.id(0));
      VirtualBed.pass(Duration.ofSeconds(3));

      lab.cluster.stop(1);

      held.giveBack(world);
      Wait.seconds(5).until(call::isDone);
      assertNotEquals(Status.OK, call.join().status());
    }
  }

  /** Leaves the places 0 and 1, and a witness. */
  private static void replaceThirdByWitness(FaultyCounters lab) throws IOException {
    lab.startWitness(WITNESS);
    lab.cluster.node(WITNESS).ready().join();
    lab.cluster.catalog(0).drain(lab.cluster.id(2)).join();
    Wait.seconds(90).until(() -> lab.report(0).membership().contains(lab.cluster.id(WITNESS)));
    VirtualBed.pass(Duration.ofSeconds(10));
    lab.cluster.stop(2);
  }

  @Test
  void aReplicaThatReturnsAndReachesOnlyAWitnessLearnsOfTheDecision() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory, 1000)) {
      replaceThirdByWitness(lab);
      outvoteFirst(lab);
      lab.cluster.stop(1);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.cluster.stop(0);
      lab.cluster.stop(WITNESS);
      lab.startWitness(WITNESS);

      lab.start(1);

      Wait.seconds(30).until(() -> lab.cluster.node(1).groups().contains(lab.group));
      assertThrows(CompletionException.class, () -> lab.read(1));
      lab.await(1, State.REBUILDING);
      lab.start(0);
      lab.await(1, State.SERVING);
      assertEquals(24, lab.read(1));
    }
  }

  @Test
  void aDecisionSucceedsOnlyWhenNoMajorityWithAWitnessCanServeWithoutIt() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory, 1000)) {
      replaceThirdByWitness(lab);
      outvoteFirst(lab);
      lab.cluster.stop(1);
      lab.cluster.stop(WITNESS);

      assertEquals(Status.UNAVAILABLE, lab.resolve(0, 0).status());

      lab.startWitness(WITNESS);
      Wait.seconds(30).until(() -> lab.resolve(0, 0).status(), Status.OK::equals);
    }
  }

  @Test
  void withoutCheckpointsAReplicaServesNothingWhileItComputesItsDigest() throws IOException {
    try (FaultyCounters lab = FaultyCounters.withoutCheckpoints(directory)) {
      HookedWorld world = lab.hook(1);
      outvoteFirst(lab);
      lab.await(0, State.DISPUTED);
      lab.cluster.stop(2);
      SlowLoops held = new SlowLoops();
      held.take(world, "digest");

      assertEquals(Status.OK, lab.resolve(0, 0).status());
      Wait.seconds(30).until(() -> lab.repairs(1) > 0);
      VirtualBed.pass(Duration.ofSeconds(3));

      assertEquals(24, lab.read(1));
      assertEquals(State.REBUILDING, lab.report(1).state());
      held.giveBack(world);
      lab.await(1, State.DISPUTED);
    }
  }

  @Test
  void withoutCheckpointsAMissingDigestBeginsADisputeThatTheNextDecisionEnds() throws IOException {
    try (FaultyCounters lab = FaultyCounters.withoutCheckpoints(directory)) {
      outvoteFirst(lab);
      lab.await(0, State.DISPUTED);
      lab.hasDigests = false;
      assertEquals(Status.OK, lab.resolve(1, 1).status());
      Wait.seconds(30).until(() -> lab.repairs(0) > 0);

      lab.await(0, State.DISPUTED);
      Wait.seconds(30).until(() -> lab.report(1).dispute().isPresent());
      assertEquals(Status.OK, lab.resolve(1, 1).status());
      List.of(0, 1, 2).forEach(place -> lab.await(place, State.SERVING));
      lab.awaitCounts(12, 12, 12);
    }
  }
}

package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the replicas of a young group compare their states, and which serve. Rules H8, H23, I10. */
@VirtualTime
final class ComparisonTimesTest {
  private FaultyCounters lab;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    lab = FaultyCounters.withoutRounds(directory);
  }

  @AfterEach
  void close() {
    lab.close();
  }

  private void awaitWithin(int seconds, int place, State state) {
    Wait.seconds(seconds).until(() -> lab.report(place).state(), state::equals);
  }

  private CompletableFuture<StopCheck> checkStop(int place) {
    return lab.cluster.node(place).control().checkStop(lab.cluster.id(place));
  }

  /** Writes a hundred times a second until a condition holds. All writes must succeed. */
  private void writeUntil(int seconds, BooleanSupplier condition) {
    List<CompletableFuture<ProposeResult>> writes = new ArrayList<>();
    while (!condition.getAsBoolean()) {
      assertTrue(writes.size() < 100 * seconds, "The condition does not hold in time");
      writes.add(lab.client.group("g").propose(new byte[1]));
      VirtualBed.pass(Duration.ofMillis(10));
    }
    writes.forEach(write -> assertEquals(Status.OK, write.join().status()));
  }

  /** Waits until a comparison has just ended, so that the next one is two seconds away. */
  private void writeAndAwaitComparison() {
    int before = lab.computedDigests;
    lab.write("x", 1);
    Wait.seconds(6).until(() -> lab.computedDigests >= before + 3);
  }

  private void assertServesNothing(int... places) {
    for (int place : places) {
      awaitWithin(10, place, State.DISPUTED);
    }
    CompletionException refused =
        assertThrows(CompletionException.class, () -> lab.read(places[0]));
    assertTrue(refused.getMessage().contains("none has a majority"), refused::getMessage);
  }

  @Test
  void oneWrongCommandIsFoundWithinSeconds() {
    lab.doubling.add(2);
    lab.write("x", 1);

    awaitWithin(6, 2, State.DISPUTED);
    assertEquals(1, lab.read(2));
  }

  @Test
  void anIdleGroupComputesAndSendsNothing() throws IOException {
    AtomicInteger sent = new AtomicInteger();
    HookedWorld world = lab.hook(0);
    writeAndAwaitComparison();
    VirtualBed.pass(Duration.ofSeconds(6));
    world.loses = message -> message.hasStateDigests() && sent.incrementAndGet() < 0;
    int computed = lab.computedDigests;

    assertTrue(checkStop(0).join().isSafe());
    VirtualBed.pass(Duration.ofSeconds(10));

    assertEquals(computed, lab.computedDigests);
    assertEquals(0, sent.get());
  }

  @Test
  void aBusyGroupIsComparedWithinSecondsAndMayBeStopped() {
    lab.moveMasterTo(0);
    writeUntil(6, () -> lab.computedDigests > 3);
    CompletableFuture<StopCheck> check = checkStop(1);
    writeUntil(3, check::isDone);
    assertTrue(check.join().isSafe(), check.join()::toString);

    lab.doubling.add(2);

    writeUntil(6, () -> lab.report(2).state() == State.DISPUTED);
  }

  /** It hears no digests once it catches up, so only those from the time of its lag can count. */
  @Tag("extended")
  @Test
  void aReplicaThatLagsByManyComparisonsIsComparedWhenItReachesOne() throws IOException {
    HookedWorld world = lab.hook(2);
    lab.moveMasterTo(0);
    lab.doubling.add(2);
    world.drops = message -> message.getGroup() == lab.group && !message.hasStateDigests();
    int before = lab.computedDigests;
    writeUntil(40, () -> lab.computedDigests > before + 20);
    assertTrue(lab.report(2).dispute().isEmpty());

    world.drops = message -> message.hasStateDigests();
    world.loses = world.drops;

    writeUntil(6, () -> lab.report(2).state() == State.DISPUTED);
  }

  @Test
  void aStartThatChangesTheStateOfAnIdleGroupStopsTheRollout() throws IOException {
    lab.write("x", 3);
    lab.moveMasterTo(0);
    lab.awaitCounts(3, 3, 3);
    lab.cluster.node(2).control().local().checkpoint(lab.group).join();
    VirtualBed.pass(Duration.ofSeconds(8));
    lab.misloading.add(2);

    lab.restart(2);
    lab.cluster.node(2).ready().join();

    assertFalse(checkStop(1).join().isSafe());
    awaitWithin(6, 2, State.DISPUTED);

    // The decision copies the state through the same faulty load.
    assertEquals(Status.OK, lab.resolve(0, 0).status());
    Wait.seconds(10).until(() -> lab.repairs(2) == 1);
    awaitWithin(10, 2, State.DISPUTED);
  }

  @Test
  void aStopComparesTheLastCommandFirst() {
    writeAndAwaitComparison();
    lab.doubling.addAll(List.of(0, 1));
    lab.write("x", 1);
    lab.awaitCounts(3, 3, 2);

    StopCheck check = checkStop(2).join();

    assertTrue(check.toString().contains("the states differ"), check::toString);
  }

  @Test
  void aStopOfABusyNodeNamesTheDispute() {
    lab.moveMasterTo(0);
    lab.doubling.add(2);
    writeUntil(6, () -> lab.report(0).dispute().isPresent());

    for (int i = 0; i < 5; i++) {
      lab.write("x", 1);
      StopCheck check = checkStop(0).join();
      assertTrue(check.toString().contains("the states differ"), check::toString);
    }
  }

  @Test
  void aMoveComparesTheLastCommandFirst() throws IOException {
    HookedWorld world = lab.hook(2);
    lab.moveMasterTo(0);
    lab.start(3);
    lab.cluster.node(3).ready().join();
    lab.cluster.awaitSettled(0, layout -> true);
    world.loses = message -> message.getGroup() == lab.group && message.hasStateDigests();
    world.drops = world.loses;
    lab.doubling.addAll(List.of(0, 1, 3));
    lab.write("x", 1);

    var _ = lab.cluster.catalog(0).moveReplica("g", lab.cluster.id(2), lab.cluster.id(3));
    VirtualBed.pass(Duration.ofSeconds(10));
    assertTrue(lab.report(0).membership().contains(lab.cluster.id(2)));
    world.loses = message -> false;
    world.drops = world.loses;

    awaitWithin(6, 2, State.DISPUTED);
    assertTrue(lab.report(0).membership().contains(lab.cluster.id(2)));
  }

  @Test
  void threeDifferentStatesServeNothingUntilTheDecision() {
    lab.doubling.add(1);
    lab.tripling.add(2);
    lab.write("x", 1);

    assertServesNothing(0, 1, 2);
    ProposeResult refused = lab.client.group("g").propose(new byte[1]).join();
    assertTrue(
        refused.status() != Status.OK && refused.detail().contains("resolve-dispute"),
        refused::toString);
    lab.cluster.runningNodes().forEach(node -> assertTrue(node.health().isReady()));

    lab.doubling.clear();
    lab.tripling.clear();
    assertEquals(Status.OK, lab.resolve(2, 1).status());
    lab.write("x", 1);
    lab.awaitCounts(3, 3, 3);
  }

  @Test
  void twoDifferentStatesServeAgainWhenTheThirdMemberReturns() throws IOException {
    lab.cluster.stop(2);
    lab.doubling.add(1);
    lab.write("x", 1);
    assertServesNothing(0, 1);

    lab.start(2);

    awaitWithin(10, 0, State.SERVING);
    assertEquals(1, lab.read(1));
    assertEquals(State.DISPUTED, lab.report(1).state());
  }

  @Test
  void aMajorityServesWithoutAMemberAndStopsWhenItDiffersToo() throws IOException {
    lab.tripling.add(2);
    lab.write("x", 1);
    awaitWithin(6, 2, State.DISPUTED);
    lab.cluster.stop(1);
    lab.write("x", 1);
    VirtualBed.pass(Duration.ofSeconds(8));
    assertEquals(2, lab.read(0));
    lab.start(1);
    lab.awaitCounts(2, 2, 6);

    lab.doubling.add(1);
    lab.write("x", 1);

    assertServesNothing(0, 1, 2);
  }
}

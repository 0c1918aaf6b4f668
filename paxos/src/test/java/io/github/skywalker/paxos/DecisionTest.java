package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.HistoryPage;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.backup.ManagedSource;
import io.github.skywalker.paxos.protocol.life.Remedy;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The decision of an operator holds for each replica, also for one that was down. Rules H9 to H11.
 */
@VirtualTime
final class DecisionTest {
  @TempDir Path directory;

  /**
   * Lets the places 0 and 1 count two commands twice, and stops place 1 before the next comparison.
   *
   * @return the count of place 2; that of place 0 is higher by two
   */
  private static long disputeWithoutSecond(FaultyCounters lab) {
    long count = 0;
    do {
      lab.write("x", 1);
      assertEquals(++count, lab.read(2));
    } while (lab.report(2).chosenUpTo() % FaultyCounters.DIGEST_INSTANCES != 1);
    lab.doubling.addAll(List.of(0, 1));
    lab.write("x", 2);
    lab.awaitCounts(count + 4, count + 4, count + 2);
    lab.doubling.clear();
    lab.cluster.node(1).control().local().checkpoint(lab.group).join();
    lab.cluster.stop(1);
    lab.write("x", FaultyCounters.DIGEST_INSTANCES);
    Wait.seconds(30).until(() -> lab.report(2).dispute().isPresent());
    return count + 2 + FaultyCounters.DIGEST_INSTANCES;
  }

  private static void awaitRepair(FaultyCounters lab, int place) {
    Wait.seconds(30).until(() -> lab.repairs(place) > 0);
    lab.await(place, State.SERVING);
  }

  /** Lets the places 0 and 1 count 24, and place 2 count 12. */
  private static void outvoteThird(FaultyCounters lab) {
    lab.doubling.addAll(List.of(0, 1));
    lab.write("x", 12);
    lab.await(2, State.DISPUTED);
    lab.awaitCounts(24, 24, 12);
    lab.doubling.clear();
  }

  @Test
  void aReplicaThatHasMissedTheDisputeAnswersNoQueryFromItsOwnState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      long right = disputeWithoutSecond(lab);
      assertEquals(Status.OK, lab.resolve(2, 2).status());
      awaitRepair(lab, 0);

      lab.start(1);
      Wait.seconds(30).until(() -> lab.cluster.node(1).groups().contains(lab.group));
      assertEquals(right, lab.read(1));
      awaitRepair(lab, 1);
      lab.awaitCounts(right, right, right);
    }
  }

  @Test
  void aReplicaThatHasMissedTheDisputeGetsTheNamedStateWhileTheNamedNodeIsDown()
      throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      long right = disputeWithoutSecond(lab);
      assertEquals(Status.OK, lab.resolve(2, 2).status());
      awaitRepair(lab, 0);
      lab.cluster.stop(2);

      lab.start(1);
      awaitRepair(lab, 1);
      assertEquals(right, lab.read(1));
    }
  }

  /** Returns the counts in the history of a place, the newest one first. */
  private static List<String> notedCounts(FaultyCounters lab, int place) {
    ClusterControl control = lab.cluster.node(place).control();
    HistoryPage page =
        control.readHistory(lab.group, FaultyCounters.COUNT, HistoryPage.Position.NEWEST, 0).join();
    assertTrue(page.isLast());
    return page.pieces().stream().map(piece -> new String(piece.bytes(), UTF_8)).toList();
  }

  @Test
  void anOutvotedReplicaGivesNoHistoryUntilItsStateIsNamed() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.hasHistory = true;
      outvoteThird(lab);
      CompletionException refusal =
          assertThrows(CompletionException.class, () -> notedCounts(lab, 2));
      assertTrue(refusal.getMessage().contains("is disputed"), refusal::toString);

      assertEquals(Status.OK, lab.resolve(2, 2).status());
      lab.await(2, State.SERVING);
      assertEquals("12", notedCounts(lab, 2).getFirst());
    }
  }

  @Test
  void anOverruledReplicaForgetsTheHistoryOfItsState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.hasHistory = true;
      outvoteThird(lab);
      assertEquals("24", notedCounts(lab, 0).getFirst());
      assertEquals(Status.OK, lab.resolve(2, 2).status());
      awaitRepair(lab, 0);
      lab.awaitCounts(12, 12, 12);
      lab.write("x", 1);
      lab.awaitCounts(13, 13, 13);

      assertEquals(List.of("13"), notedCounts(lab, 0));
      restartAndAwait(lab, 0);
      assertEquals(List.of("13"), notedCounts(lab, 0));
      assertEquals(13, notedCounts(lab, 2).size());
    }
  }

  @Test
  void theOperatorNamesTheWrongNodeAndAtOnceTheRightOne() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      assertEquals(Status.OK, lab.resolve(0, 2).status());
      lab.awaitCounts(12, 12, 12);
    }
  }

  @Test
  void aReplicaThatHasLeftTheMajoritySinceItsComparisonFetchesTheNamedState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      lab.doubling.add(1);
      lab.write("x", 2);
      lab.awaitCounts(26, 28, 14);
      lab.doubling.clear();
      lab.await(0, State.DISPUTED); // The next comparison finds no majority.

      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.awaitCounts(26, 26, 26);
    }
  }

  /**
   * Like {@link #outvoteThird}, but the log takes a restarted replica to 12, and yields no digest.
   */
  private static void outvoteThirdAndEndComparisons(FaultyCounters lab) {
    outvoteThird(lab);
    lab.hasDigests = false;
  }

  private static void restartAndAwait(FaultyCounters lab, int place) throws IOException {
    lab.restart(place);
    lab.cluster.node(place).ready().join();
  }

  @ParameterizedTest
  @CsvSource({"0, 12", "1, 24"})
  void aDigestFromBeforeARestartKeepsNoReplica(int restarted, long named) throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThirdAndEndComparisons(lab);
      restartAndAwait(lab, restarted);

      assertEquals(Status.OK, lab.resolve(2, 0).status());
      assertEquals(named, lab.read(1));
      lab.awaitCounts(named, named, named);
    }
  }

  @Test
  void aReplicaThatRestartsBeforeItLearnsOfTheDecisionFetchesTheNamedState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(1);
      outvoteThirdAndEndComparisons(lab);
      lab.moveMasterTo(0);
      world.drops = message -> message.getGroup() == lab.group;
      assertEquals(Status.OK, lab.resolve(0, 0).status());

      lab.hook(1);
      lab.awaitCounts(24, 24, 24);
    }
  }

  @Test
  void aReplicaThatCannotSaveItsStateHoldsNoDecisionUp() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory, 1000)) {
      outvoteThirdAndEndComparisons(lab);
      lab.uncapturing.add(1);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.awaitCounts(24, 24, 24);

      restartAndAwait(lab, 1);
      assertEquals(24, lab.read(1));
      lab.awaitCounts(24, 24, 24);
    }
  }

  @Test
  void aReplicaThatHasOnlyTheNamedCheckpointNeedsNoRepairAfterARestart() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      lab.uncapturing.add(1);
      CompletableFuture<ControlResult> call = namePinned(lab, 0);
      lab.uncapturing.add(0);
      assertEquals(Status.OK, call.join().status());
      awaitRepair(lab, 1);
      assertEquals(lab.report(0).checkpointInstance(), lab.report(1).checkpointInstance());

      for (int place = 0; place < 2; place++) {
        restartAndAwait(lab, place);
        assertEquals(24, lab.read(place));
        assertEquals(0, lab.repairs(place));
      }
    }
  }

  /** Names a node, and returns when it has its checkpoint. */
  private static CompletableFuture<ControlResult> namePinned(FaultyCounters lab, int place) {
    long before = lab.report(place).checkpointInstance();
    CompletableFuture<ControlResult> call =
        lab.cluster.node(place).control().resolveDispute(lab.group, lab.cluster.id(place));
    while (lab.report(place).checkpointInstance() == before) {
      VirtualBed.step();
    }
    return call;
  }

  /** The others have later checkpoints of their own, and the named replica writes none. */
  @Test
  void theOthersGoBackToTheNamedCheckpointIfItsReplicaThrowsBeforeTheEntry() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(1);
      outvoteThird(lab);
      lab.throwing.add(2);
      SlowLoops held = new SlowLoops();
      held.take(world, "checkpoint");
      CompletableFuture<ControlResult> call = namePinned(lab, 2);
      VirtualBed.pass(Duration.ofSeconds(1));
      lab.write("bad", 1);
      lab.await(2, State.WAITING);
      lab.cluster.node(0).control().local().checkpoint(lab.group).join();
      assertTrue(lab.report(0).checkpointInstance() > lab.report(2).checkpointInstance());
      held.giveBack(world);

      assertEquals(Status.OK, call.join().status());

      awaitRepair(lab, 0);
      awaitRepair(lab, 1);
      assertEquals(13, lab.read(0));
      restartAndAwait(lab, 0);
      lab.throwing.clear();
      lab.awaitCounts(13, 13, 13);
    }
  }

  /** The log orders the calls, and the first entry counts. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void callsThatOverlapEndWithOneState(int second) throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);

      var first = lab.cluster.node(0).control().resolveDispute(lab.group, lab.cluster.id(0));
      var other = lab.cluster.node(1).control().resolveDispute(lab.group, lab.cluster.id(second));

      assertTrue(first.join().status() == Status.OK || other.join().status() == Status.OK);
      other.join();
      List.of(0, 1, 2).forEach(place -> lab.await(place, State.SERVING));
      long count = second == 0 ? 24 : lab.read(0);
      lab.awaitCounts(count, count, count);
      assertNoDisputeBegins(lab);
    }
  }

  @Test
  void anEntryThatIsDelayedBeyondAnotherDecisionHasNoEffect() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld late = lab.hook(1);
      lab.moveMasterTo(0);
      outvoteThird(lab);
      late.loses = message -> message.getGroup() == lab.group && message.hasForward();
      var delayed = lab.cluster.node(1).control().resolveDispute(lab.group, lab.cluster.id(1));
      VirtualBed.pass(Duration.ofMillis(500));
      assertEquals(Status.OK, lab.resolve(0, 2).status());
      awaitRepair(lab, 0);

      late.loses = message -> false;

      assertEquals(Status.CONFLICT, delayed.join().status());
      lab.write("x", 1);
      lab.awaitCounts(13, 13, 13);
    }
  }

  @Test
  void anEntryThatIsDelayedBeyondAChangeOfTheMembersHasNoEffect() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld late = lab.hook(1);
      lab.moveMasterTo(0);
      outvoteThird(lab);
      late.loses = message -> message.getGroup() == lab.group && message.hasForward();
      var delayed = lab.cluster.node(1).control().resolveDispute(lab.group, lab.cluster.id(2));
      VirtualBed.pass(Duration.ofMillis(500));
      List<MembershipChange> removal = List.of(new MembershipChange.Remove(lab.cluster.id(2)));
      ClusterControl control = lab.cluster.node(0).control();
      assertEquals(
          Status.OK, control.changeMembership(lab.group, 0, removal, true).join().status());

      late.loses = message -> false;

      assertTrue(delayed.join().detail().contains("has no effect"), delayed.join().detail());
      assertEquals(24, lab.read(0));
      assertEquals(Status.OK, lab.resolve(1, 0).status());
    }
  }

  @Test
  void callsWithoutAMajorityAreBoundedAndCanTakeEffectWhenItReturns() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.groupOptions = options -> options.maxPendingProposals(1);
      HookedWorld world = lab.hook(0);
      lab.moveMasterTo(0);
      lab.doubling.add(1);
      lab.write("x", 12);
      lab.await(1, State.DISPUTED);
      lab.awaitCounts(12, 24, 12);
      lab.doubling.clear();
      world.loses = message -> message.getGroup() == lab.group && message.hasAccept();

      String timedOut = lab.resolve(0, 1).detail();
      assertTrue(timedOut.contains("is not in the log yet"), timedOut);
      String refused = lab.resolve(0, 1).detail();
      assertTrue(refused.contains("maxPendingProposals"), refused);

      world.loses = message -> false;
      lab.awaitCounts(24, 24, 24);
      lab.beginDispute(2, 12);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
    }
  }

  @Test
  void theNamedStateOutlastsRestartsRightAfterTheDecision() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThirdAndEndComparisons(lab);
      lab.uncapturing.add(1);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.uncapturing.add(0);
      lab.restart(0);
      lab.restart(1);
      lab.uncapturing.clear();

      lab.awaitCounts(24, 24, 24);
      assertEquals(0, lab.repairs(0));
    }
  }

  @Test
  void aFollowerWithoutADigestInTheDisputeCanBeNamed() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory, 1000)) {
      HookedWorld world = new HookedWorld();
      world.drops = message -> message.getGroup() == lab.group && message.hasLearned();
      lab.cluster.worlds.put(3, world);
      lab.start(3);
      lab.cluster.node(3).ready().join();
      lab.write("x", 1);
      lab.cluster.catalog(0).setReplicas("g", 4).join();
      Wait.seconds(30).until(() -> lab.cluster.node(3).groups().contains(lab.group));
      lab.doubling.addAll(List.of(0, 1));
      lab.write("x", 12);
      lab.await(2, State.DISPUTED);
      lab.hasDigests = false;
      world.drops = message -> false;
      Wait.seconds(30).until(() -> lab.report(3).appliedUpTo() == lab.report(0).chosenUpTo());
      assertFalse(lab.report(0).membership().contains(lab.cluster.id(3)));

      ControlResult result = lab.resolve(0, 3);
      assertEquals(Status.OK, result.status(), result.detail());
      lab.awaitCounts(13, 13, 13);
    }
  }

  @Test
  void aBackupThroughAnOverruledNodeHasTheNamedState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.doubling.add(0);
      lab.write("x", 12);
      lab.await(0, State.DISPUTED);
      lab.awaitCounts(24, 12, 12);
      lab.doubling.clear();
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      assertEquals(State.REBUILDING, lab.report(1).state());

      Path backup = directory.resolve("backup");
      ClusterBackup.of(lab.cluster.node(1)).writeTo(backup);

      List<ManagedRestore.Host> hosts =
          IntStream.range(0, 3)
              .mapToObj(place ->
                  new ManagedRestore.Host(
                      Address.parse(lab.cluster.address(place)), "zone-" + place, false))
              .toList();
      ManagedRestore restore = ManagedRestore.of(backup, hosts);
      for (int place = 0; place < 3; place++) {
        lab.cluster.loseDisk(place);
        restore.createNode(hosts.get(place).address(), lab.cluster.dataDirectory(place));
      }
      for (int place = 0; place < 3; place++) {
        lab.start(place);
      }
      lab.cluster.node(0).ready().join();
      assertEquals(24, lab.read(0));
    }
  }

  /**
   * The overruled node has missed the decision, or has not fetched the named state yet. The entry
   * is in the recovered log, and names a node of the former cluster.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecoveryFromTheDirectoriesHasTheNamedState(boolean wasDown) throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(2);
      outvoteThird(lab);
      lab.cluster.node(2).control().local().checkpoint(lab.group).join();
      world.drops = message -> message.hasCheckpointOffer();
      if (wasDown) {
        lab.cluster.stop(2);
      }
      CompletableFuture<ControlResult> call = namePinned(lab, 0);
      lab.uncapturing.add(0);
      assertEquals(Status.OK, call.join().status());
      VirtualBed.pass(Duration.ofSeconds(1));
      lab.cluster.close();
      lab.uncapturing.clear();

      List<Path> remaining = List.of(lab.cluster.dataDirectory(2), lab.cluster.dataDirectory(0));
      List<Member> members = new ArrayList<>();
      for (int place = 0; place < 3; place++) {
        Address address = Address.parse(lab.cluster.address(place));
        members.add(new Member(place + 1, address.host(), address.port()));
      }
      lab.cluster.nodeOptions = node -> node.clusterName("second");
      try (ManagedSource source = ManagedSource.inSurvivors(remaining).orElseThrow()) {
        ManagedRestore restore = source.restoreAs("second", members);
        for (int place = 0; place < 3; place++) {
          lab.cluster.replaceDisk(place);
          restore.createNode(
              Address.parse(lab.cluster.address(place)), lab.cluster.dataDirectory(place));
        }
      }
      for (int place = 0; place < 3; place++) {
        lab.start(place);
      }
      lab.cluster.node(0).ready().join();
      assertEquals(24, lab.read(0));
    }
  }

  @Test
  void aCallDoesNotSucceedIfTheNamedNodeIsLostAfterItsAnswer() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(2);
      outvoteThird(lab);
      world.loses =
          message ->
              message.hasPiece()
                  || message.getMachinesTold().getDispute().getDecision().getInstance() > 0;

      assertEquals(Status.UNAVAILABLE, lab.resolve(0, 2).status());
      lab.cluster.stop(2);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.await(1, State.SERVING);
      assertEquals(24, lab.read(1));
    }
  }

  @Test
  void aNodeWhoseStateWasReplacedCannotBeNamed() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      awaitRepair(lab, 2);

      ControlResult refusal = lab.resolve(0, 2);
      assertEquals(Status.CONFLICT, refusal.status());
      assertTrue(refusal.detail().contains("has the state of node"), refusal.detail());
      lab.awaitCounts(24, 24, 24);
    }
  }

  /** The call arrives in each step of the transfer and the adoption of the wrong state. */
  @Tag("extended")
  @RepeatedTest(24)
  void aCorrectionDuringTheTransferTakesEffectEverywhereOrIsRefused(RepetitionInfo steps)
      throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      while (lab.report(2).fetching().isEmpty() && lab.report(2).state() != State.SERVING) {
        VirtualBed.step();
      }
      for (int step = 1; step < steps.getCurrentRepetition(); step++) {
        VirtualBed.step();
      }

      long count = lab.resolve(1, 2).status() == Status.OK ? 12 : 24;
      for (int place = 0; place < 3; place++) {
        lab.await(place, State.SERVING);
      }
      lab.awaitCounts(count, count, count);
      for (int place = 0; place < 3; place++) {
        assertTrue(lab.report(place).dispute().isEmpty());
      }
    }
  }

  @Test
  void aReplicaRestartsWithTheNamedStateThatItsLogNoLongerYields() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      outvoteThird(lab);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      awaitRepair(lab, 2);

      for (int place = 0; place < 3; place++) {
        lab.restart(place);
        lab.cluster.node(place).ready().join();
      }
      lab.awaitCounts(24, 24, 24);
    }
  }

  @Test
  void aNewMemberBeginsWithTheNamedStateAndNeedsNoRepair() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory, 1000)) {
      outvoteThird(lab);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      awaitRepair(lab, 2);

      lab.start(3);
      lab.cluster.node(3).ready().join();
      lab.cluster.catalog(0).setReplicas("g", 4).join();
      lab.await(3, State.SERVING);
      Wait.seconds(30).until(() -> lab.report(3).membership().contains(lab.cluster.id(3)));
      assertEquals(24, lab.read(3));
      assertEquals(0, lab.repairs(3));
    }
  }

  /** The members have the whole log, or only an earlier checkpoint and the log after it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewMemberServesNothingUntilAMemberCanOfferTheNamedState(boolean isCleaned)
      throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory, isCleaned ? 1 : 1000)) {
      HookedWorld named = lab.hook(0);
      lab.start(3);
      lab.cluster.node(3).ready().join();
      if (isCleaned) {
        lab.write("x", 5);
        for (int place = 0; place < 3; place++) {
          lab.cluster.node(place).control().local().checkpoint(lab.group).join();
        }
      }
      long before = lab.read(0);
      lab.doubling.addAll(List.of(0, 1));
      lab.write("x", 12);
      lab.await(2, State.DISPUTED);
      lab.awaitCounts(before + 24, before + 24, before + 12);
      lab.doubling.clear();
      lab.uncapturing.add(1);
      named.loses = message -> message.getGroup() == lab.group && message.hasCheckpointOffer();
      assertEquals(Status.OK, lab.resolve(0, 0).status());

      lab.cluster.catalog(0).setReplicas("g", 4).join();
      VirtualBed.pass(Duration.ofSeconds(5));
      assertFalse(lab.report(0).membership().contains(lab.cluster.id(3)));

      named.loses = message -> false;
      lab.uncapturing.clear();
      Wait.seconds(90).until(() -> lab.report(3).membership().contains(lab.cluster.id(3)));
      lab.await(3, State.SERVING);
      assertEquals(before + 24, lab.read(3));
    }
  }

  /** The new node first learns the decision, and then hears only from the witness. */
  @Test
  void aNewMemberThatGetsTheLogFromAWitnessFetchesTheNamedState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory, 1000)) {
      lab.startWitness(4);
      lab.cluster.node(4).ready().join();
      lab.cluster.catalog(0).setReplicas("g", 4).join();
      Wait.seconds(90).until(() -> lab.report(0).membership().contains(lab.cluster.id(4)));
      lab.doubling.add(0);
      lab.write("x", 12);
      Wait.seconds(30).until(() -> lab.report(0).dispute().isPresent());
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.awaitCounts(24, 24, 24);

      HookedWorld world = new HookedWorld();
      Set<Integer> offered = new HashSet<>();
      world.loses = message -> message.getGroup() == lab.group && message.hasPieceWanted();
      world.drops =
          message -> {
            if (message.hasCheckpointOffer()) {
              offered.add(message.getGroup());
            }
            return message.getGroup() == lab.group
                && message.hasLearned()
                && !offered.contains(lab.group);
          };
      lab.cluster.worlds.put(3, world);
      lab.start(3);
      lab.cluster.catalog(0).setReplicas("g", 5).join();
      lab.await(3, State.REBUILDING);

      world.loses = message -> false;
      lab.await(3, State.SERVING);
      assertEquals(24, lab.read(3));
    }
  }

  @Test
  void theMembersStayUntilMostOfThemHaveTheNamedState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory, 1000)) {
      lab.start(3);
      lab.cluster.node(3).ready().join();
      outvoteThird(lab);
      HookedWorld world = lab.hook(2);
      world.loses = message -> message.hasPiece();
      assertEquals(Status.OK, lab.resolve(0, 2).status());
      Membership members = lab.report(0).membership();

      lab.cluster.catalog(0).drain(lab.cluster.id(2)).join();
      Wait.slowly(10, "the same members")
          .throughout(() -> lab.report(0).membership().equals(members));
      assertFalse(lab.cluster.node(3).groups().contains(lab.group));

      world.loses = message -> false;
      Wait.seconds(90).until(() -> lab.report(0).membership().contains(lab.cluster.id(3)));
      assertEquals(12, lab.read(3));
    }
  }

  @Test
  void withoutCheckpointsAReplicaServesIfItsLogYieldsTheNamedState() throws IOException {
    try (FaultyCounters lab = FaultyCounters.withoutCheckpoints(directory)) {
      outvoteThird(lab);
      assertEquals(Status.OK, lab.resolve(0, 2).status());
      awaitRepair(lab, 0);
      awaitRepair(lab, 1);

      lab.awaitCounts(12, 12, 12);
      assertNoDisputeBegins(lab);
    }
  }

  @Test
  void withoutCheckpointsTheDisputeBeginsAgainIfTheLogYieldsAnotherState() throws IOException {
    try (FaultyCounters lab = FaultyCounters.withoutCheckpoints(directory)) {
      outvoteThird(lab);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      Wait.seconds(30).until(() -> lab.repairs(2) > 0);

      lab.await(2, State.DISPUTED);
      Wait.seconds(30).until(() -> lab.report(0).dispute().isPresent());

      assertEquals(Status.OK, lab.resolve(0, 2).status());
      lab.awaitCounts(12, 12, 12);
      assertNoDisputeBegins(lab);
    }
  }

  /** Without earlier writes, the replica returns empty. */
  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void withoutCheckpointsAReplicaThatWasDownMustShowTheNamedDigestToo(int before)
      throws IOException {
    try (FaultyCounters lab = FaultyCounters.withoutCheckpoints(directory)) {
      lab.write("x", before);
      lab.cluster.stop(1);
      lab.doubling.addAll(List.of(0, 1));
      lab.write("x", 12);
      Wait.seconds(30).until(() -> lab.report(2).dispute().isPresent());
      lab.doubling.remove(0);
      assertEquals(Status.OK, lab.resolve(2, 2).status());
      awaitRepair(lab, 0);
      lab.cluster.stop(2);

      lab.start(1);

      lab.await(1, State.DISPUTED);
      lab.start(2);
      lab.await(0, State.SERVING);
      assertEquals(before + 12, lab.read(0));
    }
  }

  /** The places 0 and 2 differ and wait at a command. Place 1 needs a checkpoint to reach it. */
  private static void failInADisputeWhileSecondLags(FaultyCounters lab) throws IOException {
    lab.write("x", 1);
    lab.cluster.stop(1);
    lab.write("x", 99);
    lab.doubling.add(0);
    lab.write("x", FaultyCounters.DIGEST_INSTANCES);
    lab.throwing.addAll(List.of(0, 1, 2));
    // The two still wait for the digest of the third, and then serve nothing.
    lab.cluster.node(2).group("g").propose("bad".getBytes(UTF_8)).join();
    Wait.seconds(30).until(() -> lab.report(2).dispute().isPresent());
    lab.doubling.clear();
    lab.await(0, State.WAITING);
    lab.start(1);
    lab.await(1, State.DISPUTED);
  }

  @Test
  void aSkipIsPossibleWhileOneMemberGetsNoCheckpointAndAnotherIsLost() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      failInADisputeWhileSecondLags(lab);
      Set<Integer> named = Set.of(lab.cluster.id(0), lab.cluster.id(1));
      lab.cluster.stop(0);

      ClusterControl control = lab.cluster.node(2).control();
      long instance = control.failedCommand(lab.group).join().instance();
      ControlResult skip = control.skipCommand(lab.group, instance, 1, named).join();

      assertEquals(Status.OK, skip.status(), skip.detail());
    }
  }

  @Test
  void aMemberThatGetsNoCheckpointInADisputeCanBeNamedInASkip() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      failInADisputeWhileSecondLags(lab);
      ClusterControl control = lab.cluster.node(2).control();
      long instance = control.failedCommand(lab.group).join().instance();
      ControlResult refusal = control.skipCommand(lab.group, instance, 1, Set.of()).join();
      assertTrue(refusal.detail().contains("name them as down"), refusal.detail());
      ControlResult skip =
          control.skipCommand(lab.group, instance, 1, Set.of(lab.cluster.id(1))).join();
      assertEquals(Status.OK, skip.status(), skip.detail());

      // No digest has a majority, so the replica executes, but serves only after the decision.
      Wait.seconds(30)
          .until(() ->
              lab.report(2).state() == State.DISPUTED && lab.report(2).appliedUpTo() > instance);
      assertEquals(Status.OK, lab.resolve(2, 2).status());
      lab.awaitCounts(110, 110, 110);
    }
  }

  /**
   * Stops place 0 in a dispute. Place 1 has no memory for votes above a gap, and in the dispute it
   * gets no checkpoint. Its state is from before instance 10.
   */
  private static HookedWorld strandSecond(FaultyCounters lab, boolean waits) throws IOException {
    lab.write("bad", 1);
    lab.awaitCounts(1, 1, 1);
    lab.cluster.node(1).control().local().checkpoint(lab.group).join();
    lab.write("bad", 1);
    lab.awaitCounts(2, 2, 2);
    lab.cluster.stop(1);
    lab.write("x", 98);
    lab.beginDispute(0, FaultyCounters.DIGEST_INSTANCES);
    lab.cluster.stop(0);
    HookedWorld world = new HookedWorld();
    world.lagBytes = 0;
    lab.cluster.worlds.put(1, world);
    lab.throwing.addAll(waits ? Set.of(1) : Set.of());
    lab.start(1);
    lab.await(1, waits ? State.WAITING : State.DISPUTED);
    return world;
  }

  private static void rescueSecond(FaultyCounters lab, int through) {
    String answer = lab.resolve(through, 2).detail();
    assertTrue(answer.contains("They now fetch the state"), answer);
    Wait.seconds(30).until(() -> lab.report(1).checkpointInstance() > 90);
  }

  private static void assertSecondKeepsItsState(FaultyCounters lab) throws IOException {
    Path group = lab.cluster.dataDirectory(1).resolve("groups/" + lab.group);
    byte[] manifest = Files.readAllBytes(group.resolve("suspect-stranded/manifest"));
    assertTrue(CheckpointManifest.decode(manifest).instance() < 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberThatNoLogCanHelpTakesTheNamedStateIfTheDecisionNeedsItsVote(boolean waits)
      throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      strandSecond(lab, waits);

      rescueSecond(lab, 2);
      assertEquals(Status.OK, lab.resolve(2, 2).status());

      lab.await(1, State.SERVING);
      assertEquals(110, lab.read(1));
      assertSecondKeepsItsState(lab);
    }
  }

  @Test
  void theStateOfAStrandedMemberOutlastsARestartAndTheDecision() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = strandSecond(lab, false);
      world.loses = message -> message.getGroup() == lab.group && message.hasForward();
      rescueSecond(lab, 1);
      lab.hook(1);
      lab.doubling.add(0); // Its log must yield another state than that of place 2 again.
      lab.start(0);
      lab.await(0, State.DISPUTED);

      assertEquals(Status.OK, lab.resolve(2, 0).status());

      awaitRepair(lab, 1);
      assertSecondKeepsItsState(lab);
    }
  }

  /** The named replica is cut off during the call, and the others delete the log that it needs. */
  @Test
  void theHealthAsksForAnotherDecisionIfNoLogLeadsFromTheNamedState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(2);
      outvoteThirdAndEndComparisons(lab);
      lab.moveMasterTo(0);
      world.drops = message -> message.hasCheckpointOffer();
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      awaitRepair(lab, 1);
      world.drops = message -> message.getGroup() == lab.group;
      lab.write("x", 100);
      lab.cluster.stop(1);
      var call = lab.cluster.node(2).control().resolveDispute(lab.group, lab.cluster.id(2));
      world.drops = message -> message.hasMachinesTold() || message.hasCheckpointOffer();
      call.join();
      lab.await(0, State.REBUILDING);
      world.drops = message -> false;
      lab.start(1);
      lab.await(1, State.REBUILDING);

      Wait.seconds(30)
          .until(
              lab.cluster.node(0)::health,
              health -> health.toString().contains(Remedy.AWAIT_NAMED_STATE.advice));
      assertEquals(Status.CONFLICT, lab.resolve(0, 2).status());
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      lab.awaitCounts(124, 124, 124);
    }
  }

  private static void assertNoDisputeBegins(FaultyCounters lab) {
    Wait.slowly(2, "no dispute")
        .throughout(
            () -> IntStream.range(0, 3).allMatch(place -> lab.report(place).dispute().isEmpty()));
  }

  @Test
  void withoutDifferentDigestsADecisionRepairsTheReplicaThatWaits() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.throwing.add(1);
      lab.cluster.node(0).group("g").propose("bad".getBytes(UTF_8)).join();
      lab.await(1, State.WAITING);
      assertEquals(Status.OK, lab.resolve(0, 0).status());
      awaitRepair(lab, 1);
      lab.awaitCounts(1, 1, 1);
      assertEquals(0, lab.repairs(0));
    }
  }
}

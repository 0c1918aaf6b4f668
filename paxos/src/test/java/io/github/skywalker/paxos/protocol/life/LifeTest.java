package io.github.skywalker.paxos.protocol.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.life.Setup.Origin;
import io.github.skywalker.paxos.protocol.life.Survey.Answer;
import io.github.skywalker.paxos.protocol.life.Survey.Machines;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Transcripts of the life of node 1 in a group of three. Rules H1 to H10. */
final class LifeTest {

  private static final long CHOSEN = 10;

  /* The checksums of the checkpoints of this replica, and of another one. */
  private static final int OWN = 11;
  private static final int FOREIGN = 22;

  private static final Answer HEALTHY =
      new Answer(Machines.RUNNING, CHOSEN, CHOSEN, 0, 0, false, DisputeState.NONE, 1);
  private static final Answer BEHIND =
      new Answer(Machines.RUNNING, 3, 3, 0, 0, false, DisputeState.NONE, 1);
  private static final Answer FAILED =
      new Answer(Machines.FAILED, CHOSEN - 1, CHOSEN, 0, CHOSEN, false, DisputeState.NONE, 1);

  private interface LifeEvent extends Consumer<Life.Transition> {}

  private Life life;
  private List<Integer> members = List.of(1, 2, 3);
  private boolean hasDisk = true;
  private boolean leads;
  private long nanos;
  private long stored;
  private long deleted;
  private long newest = 5;
  private int checksum = OWN;
  private long stepTicket;
  private long surveyTicket;

  private void open(Origin origin) {
    life =
        new Life(
            new Setup(7, 1, 1, origin, hasDisk, true, true, 100, Labels.NONE),
            Skips.NONE,
            DisputeState.NONE);
  }

  private void start(Origin origin) {
    open(origin);
    expect(on -> on.started(), State.SERVING, "");
  }

  /** Steps the life, and compares its state and the names of its effects. */
  private List<LifeEffect> expect(LifeEvent event, State state, String names) {
    List<LifeEffect> effects =
        life.step(
            event,
            new Situation(
                nanos, members, 2, CHOSEN, 9, deleted, newest, checksum, leads, false, stored, 0));
    for (LifeEffect effect : effects) {
      if (effect instanceof LifeEffect.AskReplicas ask) {
        surveyTicket = ask.ticket();
      }
    }
    for (long ticket = stepTicket; ticket < stepTicket + 20; ticket++) {
      stepTicket = life.awaits(ticket) ? ticket : stepTicket;
    }
    assertEquals(
        names,
        effects.stream()
            .filter(effect -> !(effect instanceof LifeEffect.Changed))
            .map(effect -> effect.getClass().getSimpleName())
            .collect(Collectors.joining(" ")));
    assertEquals(state, life.view().state());
    return effects;
  }

  private LifeEvent done() {
    long ticket = stepTicket;
    return on -> on.stepDone(ticket);
  }

  private static void damage(Life.Transition on) {
    on.faultFound(StateFault.ofFile("table", "rotten"));
  }

  private static void noRoom(Life.Transition on) {
    on.roomLacked(100, List.of(1, 2, 3));
  }

  private static void received(Life.Transition on) {
    on.stateReceived(CHOSEN, 0);
  }

  private LifeEvent answers(Answer second, Answer third) {
    long ticket = surveyTicket;
    return on -> on.surveyed(ticket, new Survey(new TreeMap<>(Map.of(2, second, 3, third))));
  }

  private void rebuilds(LifeEvent event, String names) {
    var _ = expect(event, State.REBUILDING, names);
  }

  /** From the arrival of the state to the end, for machines that can load it. */
  private void loadsReceivedState() {
    rebuilds(LifeTest::received, "Adopt");
    rebuilds(done(), "StartMachines");
    rebuilds(done(), "");
    expect(done(), State.SERVING, "Repaired");
  }

  private void repairsDamage() {
    rebuilds(LifeTest::damage, "StopMachines Report Store");
    rebuilds(done(), "AskReplicas");
    loadsReceivedState();
  }

  @Test
  void theCorePausesAndEndsAReplica() {
    open(Origin.PROGRAM);
    assertEquals(State.OPENING, life.view().state());
    expect(on -> on.started(), State.SERVING, "");
    expect(on -> on.votingChanged(Participation.LEARNS, "full"), State.PAUSED, "");
    assertEquals("full", life.view().reason());
    expect(on -> on.votingChanged(Participation.VOTES, null), State.SERVING, "");
    expect(on -> on.votingChanged(Participation.ENDED, "closed"), State.ENDED, "");
    expect(LifeTest::damage, State.ENDED, "");
    assertTrue(life.view().needsRestart());
  }

  @Test
  void aCommandThatFailsEverywhereIsReportedWhenNoReplicaCanStillExecuteIt() {
    start(Origin.TYPE);
    expect(thrown(CHOSEN, null), State.WAITING, "KeepLog SetTimer AskReplicas");
    expect(answers(FAILED, BEHIND), State.WAITING, "SetTimer");
    assertFalse(life.view().failsOnMajority());
    expect(answers(FAILED, FAILED), State.WAITING, "TellListeners SetTimer");
    assertTrue(life.view().failsOnMajority());
    assertFalse(life.view().needsRestart());
  }

  @Test
  void aReplicaThatNeverReachesTheCommandDelaysTheReportForThreeSeconds() {
    start(Origin.TYPE);
    expect(thrown(CHOSEN, null), State.WAITING, "KeepLog SetTimer AskReplicas");
    nanos += Duration.ofSeconds(3).toNanos();
    expect(answers(FAILED, BEHIND), State.WAITING, "TellListeners SetTimer");
  }

  @Test
  void aManagedMasterThatHasThrownHandsOverAndTriesItsOwnStateWithGrowingPauses() {
    start(Origin.TYPE);
    leads = true;
    expect(thrown(CHOSEN, null), State.WAITING, "KeepLog SetTimer AskReplicas");
    expect(answers(HEALTHY, HEALTHY), State.WAITING, "HandOver TellListeners SetTimer");
    assertFalse(life.view().acceptsState(false, false));
    expect(LifeTest::noRoom, State.WAITING, "");
    for (long seconds : List.of(2L, 4L, 8L, 16L, 32L, 60L, 60L)) {
      beginsAttempt();
      LifeEffect timer = expect(thrown(CHOSEN, null), State.WAITING, "SetTimer AskReplicas").get(0);
      assertEquals(Duration.ofSeconds(seconds).toNanos(), ((LifeEffect.SetTimer) timer).nanos());
    }
    beginsAttempt();
    expect(done(), State.SERVING, "Repaired");
  }

  private void beginsAttempt() {
    expect(on -> on.tick(stepTicket), State.WAITING, "AskReplicas");
    assertTrue(life.view().needsMachines() && life.view().keepsFiles());
    expect(on -> on.machinesCreated(true), State.WAITING, "StartMachines AskReplicas");
    expect(done(), State.WAITING, "AskReplicas");
  }

  @Test
  void theSurveyForASkipEndsTheRunningAttempt() {
    start(Origin.TYPE);
    expect(thrown(CHOSEN, null), State.WAITING, "KeepLog SetTimer AskReplicas");
    beginsAttempt();
    LifeEvent passed = done();
    expect(
        on -> on.skipPlanned(CHOSEN + 1),
        State.WAITING,
        "StoreDispute StopMachines SetTimer AskReplicas");
    expect(passed, State.WAITING, "");
  }

  private static LifeEvent thrown(long instance, Throwable cause) {
    return on ->
        on.machineFailed(
            new MachineFailure(7, instance, 1001, "bug", cause, List.of()), cause != null);
  }

  @Test
  void theAdviceForADamagedStateBeginsWithTheFilesOfThisNode() {
    start(Origin.TYPE);
    expect(
        thrown(CHOSEN, new DamagedStateException("wrong checksum")),
        State.WAITING,
        "KeepLog SetTimer AskReplicas");
    assertTrue(life.view().reason().contains("repair only this node"), life.view().reason());
  }

  @Test
  void aManagedMasterWithProofOfDamageGetsNewMachinesAfterTheState() {
    start(Origin.TYPE);
    leads = true;
    expect(
        thrown(CHOSEN, new DamagedStateException("wrong checksum")),
        State.WAITING,
        "KeepLog SetTimer AskReplicas");
    rebuilds(answers(FAILED, HEALTHY), "StopMachines Report Store");
    rebuilds(done(), "AskReplicas");
    assertEquals(
        List.of(new LifeEffect.AskForState(3, CHOSEN), new LifeEffect.HandOver(3)),
        expect(answers(FAILED, HEALTHY), State.REBUILDING, "AskForState HandOver SetTimer")
            .subList(0, 2));
    rebuilds(on -> on.stateReceived(CHOSEN - 1, 0), "");
    assertFalse(life.view().needsMachines());

    rebuilds(LifeTest::received, "Adopt");
    rebuilds(done(), "AskReplicas");
    assertTrue(life.view().needsMachines());
    assertFalse(life.view().needsRestart());
    rebuilds(on -> on.machinesCreated(false), "StartMachines");
    rebuilds(done(), "");
    expect(done(), State.SERVING, "Repaired");
  }

  @Test
  void aStaticReplicaAsksForARestartUnlessItHasFailedInTheReplay() {
    Answer ahead =
        new Answer(Machines.RUNNING, CHOSEN + 1, CHOSEN, 0, 0, false, DisputeState.NONE, 1);
    for (long instance : List.of(CHOSEN + 1, CHOSEN)) {
      start(Origin.PROGRAM);
      expect(thrown(instance, null), State.WAITING, "KeepLog AskReplicas");
      expect(answers(ahead, ahead), State.WAITING, "TellListeners SetTimer");
      assertEquals(instance > CHOSEN, life.view().needsRestart());
    }
  }

  @Test
  void aDamagedStaticReplicaAsksForItsRestartOnlyWhenItHasTheState() {
    start(Origin.PROGRAM);
    expect(
        thrown(CHOSEN, new DamagedStateException("wrong checksum")),
        State.WAITING,
        "KeepLog AskReplicas");
    rebuilds(answers(HEALTHY, HEALTHY), "StopMachines Report Store");
    rebuilds(done(), "AskReplicas");
    assertFalse(life.view().needsRestart());
    rebuilds(LifeTest::received, "Adopt");
    rebuilds(done(), "AskReplicas TellListeners");
    assertTrue(life.view().needsRestart());

    rebuilds(on -> on.spaceNeeded(), "");
    rebuilds(answers(HEALTHY, HEALTHY), "AskForState SetTimer");
    rebuilds(LifeTest::received, "Adopt");
    rebuilds(done(), "AskReplicas");
  }

  @Test
  void aFailureEndsTheCatalogAndAnyReplicaWithoutADataDirectory() {
    start(Origin.LIBRARY);
    expect(thrown(CHOSEN, null), State.WAITING, "KeepLog AskReplicas");
    expect(answers(HEALTHY, HEALTHY), State.ENDED, "End");

    hasDisk = false;
    start(Origin.TYPE);
    expect(thrown(CHOSEN, null), State.ENDED, "End");
  }

  /** Returns a comparison in which the nodes 1 to 3 have the letters of a text as digests. */
  private static LifeEvent compared(long instance, String digests) {
    return on ->
        on.compared(
            new Evidence(
                instance,
                1001,
                List.of(1, 2, 3),
                IntStream.range(0, digests.length())
                    .mapToObj(i ->
                        new Evidence.Digest(i + 1, digests.substring(i, i + 1), "1.0", false, 0))
                    .toList()));
  }

  /** Opens a replica without checkpoints that must still show its digest of instance 8. */
  private Decision openUnproven() {
    Evidence.Digest right = new Evidence.Digest(2, "a", "1.0", false, 0);
    Decision decision =
        new Decision(CHOSEN, 2, 0, 0, new Evidence(8, 1001, members, List.of(right)), 0);
    life =
        new Life(
            new Setup(7, 1, 1, Origin.TYPE, true, false, true, 100, Labels.NONE),
            Skips.NONE,
            new DisputeState(decision, null, 0, DisputeState.Standing.UNPROVEN, Waiters.NONE, 0));
    return decision;
  }

  @Test
  void aReplicaWithoutCheckpointsServesAfterARestartWhenItHasShownTheNamedDigest() {
    Decision decision = openUnproven();
    rebuilds(on -> on.started(), "AskReplicas");
    rebuilds(on -> on.proofEnded(decision, life.generation() - 1), "");

    Evidence.Digest own = new Evidence.Digest(1, "a", "1.0", false, life.generation());
    expect(on -> on.replayed(decision, own), State.SERVING, "StoreDispute");
    expect(on -> on.proofEnded(decision, life.generation()), State.SERVING, "");
  }

  @Test
  void machinesWhoseFilesHavePassedTheNamedDigestExecuteTheLogAgain() {
    stored = 9;
    var _ = openUnproven();
    rebuilds(on -> on.started(), "StoreDispute StopMachines Report Store");
  }

  private static Decision decision(long instance, int node, long checkpoint) {
    return new Decision(instance, node, checkpoint, node == 1 ? OWN : FOREIGN, null, 0);
  }

  private static LifeEvent named(long instance, int node, long checkpoint) {
    return on -> on.decided(decision(instance, node, checkpoint));
  }

  private static LifeEvent told(Decision decision, Evidence evidence) {
    return on ->
        on.disputeLearned(
            new DisputeState(decision, evidence, 0, DisputeState.Standing.IN_USE, Waiters.NONE, 0));
  }

  @Test
  void onlyAMajorityServesAndOnlyADecisionEndsTheDispute() {
    start(Origin.TYPE);
    expect(compared(5, "ab"), State.DISPUTED, "StoreDispute Warn AskReplicas");
    assertFalse(life.view().offersState() || life.view().acceptsState(false, false));
    expect(LifeTest::noRoom, State.DISPUTED, "");
    expect(compared(5, "aba"), State.SERVING, "StoreDispute Warn AskReplicas");
    expect(compared(6, "ab"), State.SERVING, ""); // Only the known minority differs.
    expect(compared(7, "abc"), State.DISPUTED, "StoreDispute Warn AskReplicas");
    expect(compared(8, "abb"), State.DISPUTED, "StoreDispute Warn AskReplicas");
    expect(compared(9, "bbb"), State.DISPUTED, "");
    expect(named(CHOSEN, 1, 5), State.SERVING, "StoreDispute");
    expect(compared(CHOSEN - 1, "abb"), State.SERVING, ""); // Digests of the overruled states.
    expect(told(Decision.NONE, Evidence.UNKNOWN), State.SERVING, "");
    expect(compared(CHOSEN, "abb"), State.DISPUTED, "StoreDispute Warn AskReplicas");
  }

  /** Lets a decision for a checkpoint of node 3 overrule a replica that knows of no dispute. */
  private void fetchesFromThird(long checkpoint) {
    start(Origin.PROGRAM);
    rebuilds(
        named(CHOSEN, 3, checkpoint),
        "StoreDispute StoreDispute StopMachines Report AwaitCheckpoint");
    rebuilds(done(), "Store");
    assertFalse(life.view().acceptsState(false, false));
    rebuilds(done(), "AskReplicas");
    assertTrue(life.view().acceptsState(false, false) && life.view().isRevocable());
  }

  @Test
  void anOverruledReplicaGoesBackToTheNamedCheckpointOfAReplicaThatWaits() {
    fetchesFromThird(4);
    assertEquals(
        new LifeEffect.AskForState(3, 4),
        expect(answers(FAILED, FAILED), State.REBUILDING, "AskForState SetTimer").get(0));
    assertFalse(life.view().admits(4, OWN) || life.view().admits(CHOSEN - 1, FOREIGN));
    rebuilds(on -> on.stateComplete(3), "");
    assertFalse(life.view().isRevocable());
    List<LifeEffect> adoption =
        expect(on -> on.stateReceived(4, FOREIGN), State.REBUILDING, "Adopt");
    assertEquals(new LifeEffect.Adopt(stepTicket, 4, CHOSEN), adoption.get(0));
    rebuilds(done(), "StartMachines StoreDispute");
    rebuilds(done(), "");
    expect(done(), State.SERVING, "Repaired");
  }

  @Test
  void aReplicaWithoutTheLogAfterTheNamedCheckpointNeedsOneAfterTheDecision() {
    deleted = 5;
    fetchesFromThird(4);
    assertEquals(CHOSEN, life.view().wantedInstance());
  }

  @Test
  void aReplicaInALaterDisputeAcceptsNoState() {
    fetchesFromThird(4);
    rebuilds(told(decision(CHOSEN, 3, 4), Evidence.UNKNOWN), "StoreDispute Warn AskReplicas");
    assertFalse(life.view().acceptsState(false, false));
    rebuilds(on -> on.stateComplete(3), "");
    assertTrue(life.view().isRevocable());
  }

  @Test
  void aStateThatWasAdmittedBeforeTheLastDecisionIsNotAdopted() {
    fetchesFromThird(4);
    rebuilds(on -> on.stateComplete(3), "");
    rebuilds(named(CHOSEN + 1, 2, 7), "StoreDispute AwaitCheckpoint");
    rebuilds(done(), "Store");
    rebuilds(done(), "AskReplicas");
    rebuilds(on -> on.stateReceived(CHOSEN, FOREIGN), "");

    rebuilds(on -> on.stateComplete(2), "");
    rebuilds(on -> on.stateReceived(7, FOREIGN), "Adopt");
  }

  @Test
  void aDecisionDuringTheAdoptionBeginsTheFetchAgain() {
    fetchesFromThird(4);
    rebuilds(on -> on.stateComplete(3), "");
    rebuilds(LifeTest::received, "Adopt");
    LifeEvent adopted = done();
    rebuilds(named(CHOSEN + 1, 2, 7), "StoreDispute AwaitCheckpoint");
    rebuilds(adopted, "");
    rebuilds(done(), "Store");
    rebuilds(done(), "AskReplicas");
    assertTrue(life.view().dispute().isOverruled());
  }

  @Test
  void anOverruledReplicaThatIsNamedAcceptsNoStateAndThenLoadsItsOwnCheckpoint() {
    fetchesFromThird(4);
    rebuilds(on -> on.named(), "SetTimer");
    assertFalse(life.view().acceptsState(false, false));
    rebuilds(named(CHOSEN + 1, 1, 5), "StoreDispute AwaitCheckpoint");
    rebuilds(done(), "Store");
    rebuilds(done(), "Adopt");
    assertFalse(life.view().isPinned());
  }

  @Test
  void aCheckpointStaysPinnedOnlyForATime() {
    start(Origin.TYPE);
    LifeEffect timer = expect(on -> on.named(), State.SERVING, "SetTimer").get(0);
    assertTrue(life.view().isPinned());
    expect(on -> on.tick(((LifeEffect.SetTimer) timer).ticket()), State.SERVING, "");
    assertFalse(life.view().isPinned());
  }

  @Test
  void theNamedNodeIsOverruledIfItHasAnotherCheckpointOfTheSameInstance() {
    checksum = FOREIGN;
    start(Origin.TYPE);
    rebuilds(named(CHOSEN, 1, 5), "StoreDispute StoreDispute StopMachines Report AwaitCheckpoint");
  }

  @Test
  void aSurveyOverrulesOnlyAReplicaThatHasNotPassedTheEntry() {
    start(Origin.TYPE);
    expect(told(decision(CHOSEN, 3, 4), null), State.SERVING, "StoreDispute");
    rebuilds(
        told(decision(CHOSEN + 2, 2, CHOSEN + 1), null),
        "StoreDispute StoreDispute StopMachines Report AwaitCheckpoint");
  }

  @Test
  void theOnlyMemberContinuesWithAWarning() {
    members = List.of(1);
    start(Origin.TYPE);
    expect(LifeTest::damage, State.SERVING, "Warn");
    assertTrue(life.view().warning().contains("Restore a backup"));
  }

  @Test
  void aFaultOfTheOpeningStopsTheMachinesAndIsRepairedAfterTheStart() {
    open(Origin.PROGRAM);
    rebuilds(on -> on.faultFound(StateFault.ofMark("NO_ROOM")), "StopMachines Report");
    rebuilds(on -> on.started(), "Store");
    rebuilds(done(), "AskReplicas");
    loadsReceivedState();
  }

  @Test
  void theStateIsDeletedFirstOnlyWhileAllOtherFullMembersKeepIt() {
    start(Origin.PROGRAM);
    Answer deleting =
        new Answer(Machines.RUNNING, CHOSEN, CHOSEN, 0, 0, true, DisputeState.NONE, 1);
    Answer rebuilding =
        new Answer(Machines.OUTDATED, CHOSEN, CHOSEN, 0, 0, false, DisputeState.NONE, 1);
    for (Answer doubtful : List.of(BEHIND, FAILED, deleting, rebuilding)) {
      expect(LifeTest::noRoom, State.SERVING, "AskReplicas");
      assertTrue(life.view().mayDelete());
      life.step(
          answers(HEALTHY, doubtful),
          new Situation(0, members, 2, CHOSEN, 9, 0, 5, 0, false, false, 0, 0));
      assertEquals(State.SERVING, life.view().state());
      assertFalse(life.view().mayDelete());
    }
    expect(on -> on.roomLacked(100, List.of(1, 2, 3, 4)), State.SERVING, "AskReplicas");
    expect(answers(HEALTHY, HEALTHY), State.SERVING, "");

    expect(LifeTest::noRoom, State.SERVING, "AskReplicas");
    rebuilds(answers(HEALTHY, HEALTHY), "StopMachines Report Store");
    rebuilds(done(), "DeleteState");
    rebuilds(done(), "AskReplicas");
    loadsReceivedState();
  }

  @Test
  void aSurveyFromBeforeTheClaimDoesNotAllowADeletion() {
    start(Origin.PROGRAM);
    expect(on -> on.spaceNeeded(), State.SERVING, "AskReplicas");
    LifeEvent early = answers(HEALTHY, HEALTHY);
    expect(LifeTest::noRoom, State.SERVING, "AskReplicas");
    expect(early, State.SERVING, "");
  }

  @Test
  void aSkipDuringAnAttemptNeedsMachinesWithoutTheFormerFiles() {
    start(Origin.TYPE);
    expect(thrown(CHOSEN, null), State.WAITING, "KeepLog SetTimer AskReplicas");
    expect(on -> on.tick(stepTicket), State.WAITING, "AskReplicas");
    LifeEvent late = on -> on.machinesCreated(true);
    rebuilds(
        on -> on.skipLearned(new Skip(CHOSEN, 1, CHOSEN + 1), CHOSEN, 0),
        "StopMachines Report UseSkips Store");
    rebuilds(late, "");
    rebuilds(done(), "AskReplicas");
    assertTrue(life.view().needsMachines());
  }

  @Test
  void aFailedStepIsRepeatedAfterAPauseUntilItSucceeds() {
    start(Origin.PROGRAM);
    rebuilds(LifeTest::damage, "StopMachines Report Store");
    for (int i = 0; i < 5; i++) {
      rebuilds(on -> on.stepFailed(stepTicket, "too many files"), "Warn SetTimer AskReplicas");
      assertTrue(life.view().reason().endsWith("too many files"));
      rebuilds(on -> on.tick(stepTicket), "Store");
    }
    rebuilds(done(), "AskReplicas");
    loadsReceivedState();
  }

  @Test
  void theAdviceNamesAShortageOfTheProcess() {
    start(Origin.TYPE);
    Exception shortage =
        new IllegalStateException("cannot store the row", new AccessDeniedException("000012.sst"));
    expect(
        on ->
            on.stateUnavailable(
                new MachineFailure(
                    7, CHOSEN, 1001, ExceptionText.of(shortage), shortage, List.of())),
        State.WAITING,
        "KeepLog SetTimer AskReplicas");

    String reason = life.view().reason();
    assertTrue(reason.contains("lacks permissions, correct only"), reason);
  }

  @Test
  void repeatedDamageNeverEndsAReplica() {
    start(Origin.PROGRAM);
    for (int i = 0; i < 5; i++) {
      repairsDamage();
    }
  }
}

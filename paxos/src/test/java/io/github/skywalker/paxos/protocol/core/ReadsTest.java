package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.ballot;
import static io.github.skywalker.paxos.protocol.core.TestValues.said;
import static io.github.skywalker.paxos.protocol.core.TestValues.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The read barriers at node 1 of five. Rules R1, R2, R3. */
class ReadsTest {

  private static final Ballot BALLOT = ballot(4);
  private static final int BOOT = 3;
  private static final long FIRST_ID = ((long) BOOT << 40) + 1;
  private static final long INDEX = 17;
  private static final long DEADLINE = 1_000_000;

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final Distance distance = new Distance(1, out);
  private final DirectReads direct = new DirectReads(1, () -> Ballot.ZERO, () -> 0, distance, out);
  private long chosenUpTo = INDEX;
  private final Reads reads =
      new Reads(
          1,
          BOOT,
          RETRY,
          voters(5),
          distance,
          new DirectLearners(distance),
          direct,
          () -> chosenUpTo,
          out);
  private final Lease dead = new Lease(1, false, Plain.grants(1, 1, Long.MIN_VALUE), voters(5));
  private long now = 1_000;

  /** The live lease of a sole member, which needs no grant. */
  private static Lease live() {
    Lease lease = new Lease(1, false, Plain.grants(1, 1, Long.MIN_VALUE), voters(1));
    lease.begin(BALLOT, voters(1));
    lease.prepared();
    assertTrue(lease.leftNanos(0) > 0);
    return lease;
  }

  private void read(String ticket, boolean majority) {
    reads.read(new Event.Read(new TestUser(ticket), majority, DEADLINE));
  }

  private void giveUp(String... names) {
    reads.giveUp(Stream.of(names).<WaitingReads>map(TestUser::new).toList(), now);
  }

  private void pump(Lease lease, int leader) {
    reads.pump(lease, INDEX, leader, true, now);
  }

  private void confirm(int from, long ticket) {
    reads.confirmed(from, BALLOT, ticket, now);
  }

  /** The messages and answers since the last call, in short. */
  private List<String> happened() {
    Ready ready = out.take();
    List<String> happened = new ArrayList<>(said(ready));
    for (Outcome outcome : ready.outcomes) {
      happened.add(
          outcome instanceof Outcome.ReadIndex it
              ? it.reads() + " at " + it.index()
              : outcome.toString());
    }
    return happened;
  }

  private static List<String> toAll(Object message) {
    List<String> all = new ArrayList<>();
    for (int node = 2; node <= 5; node++) {
      all.add("to " + node + ": " + message);
    }
    return all;
  }

  private static Message.Confirm confirmation(long ticket) {
    return new Message.Confirm(BALLOT, ticket);
  }

  @Test
  void anAnswerCompletesTheBarriersThatHaveNotGivenUp() {
    read("a", false);
    reads.read(new Event.Read(new TestUser("b"), false, DEADLINE + 1));
    pump(dead, 2);
    long id = ((Message.Read) out.take().sends.get(0).message()).id();
    giveUp("a");
    assertEquals(DEADLINE + 1, reads.readAt(id, 20, now));
    assertEquals(List.of("b at 20"), happened());
    assertNull(reads.readAt(id, 20, now), "no barrier waits any more");
  }

  @Test
  void anAnswerNamesTheLatestDeadlineOfItsBarriers() {
    reads.read(new Event.Read(new TestUser("patient"), false, DEADLINE + 1));
    read("hasty", false);
    pump(dead, 2);

    assertEquals(DEADLINE + 1, reads.readAt(FIRST_ID, 20, now));
  }

  @Test
  void withALiveLeaseABarrierIsAnsweredAtOnce() {
    reads.begin(BALLOT, voters(5));
    read("a", false);
    pump(live(), 1);
    assertEquals(List.of("a at 17"), happened());
    assertFalse(reads.isWaiting());
  }

  /** If the ballot ends first, the group may never reach the instances that Phase 1 reported. */
  @Test
  void aReadWaitsInTheBallotUntilItsIndexIsChosen() {
    chosenUpTo = INDEX - 1;
    reads.begin(BALLOT, voters(5));
    read("a", false);
    pump(live(), 1);
    reads.asked(2, new Message.Read(7, false), live(), INDEX, now);
    for (long ticket = 1; ticket <= 2; ticket++) {
      confirm(2, ticket);
      confirm(3, ticket);
    }
    assertEquals(List.of(), happened().stream().filter(line -> !line.contains("Confirm")).toList());

    chosenUpTo = INDEX;
    pump(live(), 1);
    assertEquals(List.of("to 2: " + new Message.ReadAt(7, INDEX), "a at 17"), happened());
  }

  @Test
  void aReadThatWantsAMajorityIsNotAnsweredByALease() {
    reads.begin(BALLOT, voters(5));
    read("a", true);
    pump(live(), 1);
    assertEquals(toAll(confirmation(1)), happened());
  }

  @Test
  void withoutALeaseAMajorityMustConfirmTheBallot() {
    reads.begin(BALLOT, voters(5));
    read("a", false);
    pump(dead, 1);
    assertEquals(toAll(confirmation(1)), happened());
    confirm(2, 1);
    assertEquals(List.of(), happened());
    confirm(5, 1);
    assertEquals(List.of("a at 17"), happened());
  }

  @Test
  void aRoundThatWasSentBeforeTheCallDoesNotConfirmTheRead() {
    reads.begin(BALLOT, voters(5));
    read("a", false);
    pump(dead, 1);
    happened();
    confirm(2, 1);
    read("b", false);
    pump(dead, 1);
    assertEquals(toAll(confirmation(2)), happened());
    confirm(3, 1);
    assertEquals(List.of("a at 17"), happened());
    confirm(4, 1);
    confirm(2, 2);
    assertEquals(List.of(), happened());
    confirm(4, 2);
    assertEquals(List.of("b at 17"), happened());
  }

  @Test
  void aConfirmationCountsForEarlierRounds() {
    reads.begin(BALLOT, voters(5));
    for (String ticket : List.of("a", "b", "c")) {
      read(ticket, true);
      pump(live(), 1);
    }
    happened();
    confirm(2, 2);
    assertEquals(List.of(), happened());
    confirm(3, 3);
    assertEquals(List.of("a at 17", "b at 17"), happened());
  }

  @Test
  void whileFourRoundsAreOpenNewReadsShareTheNext() {
    reads.begin(BALLOT, voters(5));
    for (int i = 1; i <= 100; i++) {
      read("r" + i, true);
      pump(live(), 1);
    }
    assertEquals(4 * 4, happened().size(), "four rounds, each to four members");
    confirm(2, 1);
    confirm(3, 1);
    List<String> next = new ArrayList<>(toAll(confirmation(5)));
    next.add("r1 at 17");
    assertEquals(next, happened());
    confirm(2, 5);
    confirm(3, 5);
    assertEquals(99, happened().size());
  }

  /** The members were down, and have answered none of the rounds. */
  @Test
  void roundsWithoutReadsDelayNoRead() {
    reads.begin(BALLOT, voters(5));
    for (int i = 1; i <= 4; i++) {
      read("r" + i, true);
      pump(live(), 1);
    }
    giveUp("r1", "r2", "r3", "r4");
    reads.due(reads.deadline());
    happened();
    reads.read(new Event.Read(new TestUser("a"), true, 2 * DEADLINE));
    pump(live(), 1);
    assertEquals(toAll(confirmation(5)), happened());
  }

  @Test
  void readsDoNotWaitForRoundsThatWereGivenUp() {
    reads.begin(BALLOT, voters(5));
    for (int i = 1; i <= 5; i++) {
      reads.read(new Event.Read(new TestUser("r" + i), true, i < 5 ? DEADLINE : 2 * DEADLINE));
      pump(live(), 1);
    }
    happened();
    giveUp("r1", "r2", "r3", "r4");
    assertTrue(happened().containsAll(toAll(confirmation(5))));
  }

  /** The member was down when the ballot was prepared, and has not promised it. */
  @Test
  void aMemberThatVotesForTheFirstTimeIsAskedToConfirmAtOnce() {
    reads.begin(BALLOT, voters(5));
    reads.joined(4);
    assertEquals(List.of(), happened(), "no read waits");
    read("a", true);
    pump(live(), 1);
    happened();
    reads.joined(4);
    assertEquals(List.of("to 4: " + confirmation(1)), happened());
  }

  @Test
  void repeatedAndForeignConfirmationsDoNotCount() {
    reads.begin(BALLOT, voters(5));
    read("a", false);
    pump(dead, 1);
    happened();
    reads.confirmed(2, ballot(5), 1, now);
    reads.confirmed(3, ballot(3), 1, now);
    confirm(9, 1);
    confirm(4, 1);
    confirm(4, 1);
    assertEquals(List.of(), happened());
    confirm(5, 1);
    assertEquals(List.of("a at 17"), happened());
  }

  @Test
  void anUnansweredConfirmIsRepeated() {
    reads.begin(BALLOT, voters(5));
    read("a", false);
    pump(dead, 1);
    happened();
    now += RETRY - 1;
    reads.due(now);
    assertEquals(List.of(), happened());
    now = reads.deadline();
    reads.due(now);
    assertEquals(toAll(confirmation(1)), happened());
  }

  @Test
  void theReadIndexIsThatOfTheTimeOfTheRequest() {
    reads.begin(BALLOT, voters(5));
    read("a", false);
    reads.pump(dead, 17, 1, true, now);
    happened();
    reads.pump(dead, 99, 1, true, now);
    confirm(2, 1);
    confirm(3, 1);
    assertEquals(List.of("a at 17"), happened());
  }

  @Test
  void aNodeThatDoesNotLeadAsksTheLeader() {
    read("a", true);
    pump(dead, 3);
    pump(dead, 3);
    assertEquals(List.of("to 3: " + new Message.Read(FIRST_ID, true)), happened());
    reads.readAt(1, 40, now);
    assertEquals(List.of(), happened(), "an answer to a barrier of another boot");
    reads.readAt(FIRST_ID, 40, now);
    assertEquals(List.of("a at 40"), happened());
    reads.readAt(FIRST_ID, 41, now);
    assertEquals(List.of(), happened());
  }

  @Test
  void whileFourRequestsAreOpenNewBarriersShareTheNext() {
    for (int i = 1; i <= 100; i++) {
      read("r" + i, i > 4);
      pump(dead, 3);
    }
    assertEquals(4, happened().size());
    reads.readAt(FIRST_ID, 40, now);
    pump(dead, 3);
    assertEquals(List.of("to 3: " + new Message.Read(FIRST_ID + 4, true), "r1 at 40"), happened());
    reads.readAt(FIRST_ID + 4, 41, now);
    assertEquals(96, happened().size());
  }

  @Test
  void anAnswerCompletesTheBarriersThatHaveNotTimedOut() {
    for (int i = 1; i <= 4; i++) {
      read("r" + i, true);
      pump(dead, 3);
    }
    read("early", true);
    reads.read(new Event.Read(new TestUser("late"), true, DEADLINE + 1));
    reads.readAt(FIRST_ID, 40, now);
    pump(dead, 3);
    giveUp("r2", "r3", "r4", "early");
    happened();
    assertEquals(DEADLINE + 1, reads.readAt(FIRST_ID + 4, 41, DEADLINE));
    assertEquals(List.of("late at 41"), happened());
  }

  @Test
  void anAnsweredRequestIsNotRepeated() {
    read("a", true);
    pump(dead, 3);
    happened();
    now += RETRY - 1;
    read("b", true);
    pump(dead, 3);
    reads.readAt(FIRST_ID, 40, now);
    happened();
    now += RETRY - 1;
    reads.due(now);
    pump(dead, 3);
    assertEquals(List.of(), happened());
    now++;
    reads.due(now);
    reads.readAt(FIRST_ID + 1, 41, now);
    assertEquals(List.of("b at 41"), happened());
    assertEquals(Times.NEVER, reads.deadline());
  }

  @Test
  void aLeaderThatDoesNotAnswerIsAskedAgainAndTheMembersInTurn() {
    read("a", false);
    pump(dead, 3);
    happened();
    TreeSet<Integer> others = new TreeSet<>();
    for (int i = 1; i <= 10; i++) {
      now = reads.deadline();
      reads.due(now);
      pump(dead, 3);
      List<Ready.Send> sends = out.take().sends;
      assertEquals(1, sends.size());
      if (i % 2 == 0) {
        assertEquals(3, sends.get(0).to(), "the leader, every other time");
      } else {
        others.add(sends.get(0).to());
      }
    }
    assertEquals(Set.of(2, 3, 4, 5), others);
  }

  @Test
  void withoutAKnownLeaderOnlyANodeThatDoesNotContendAsksTheMembers() {
    read("a", false);
    reads.pump(dead, INDEX, 0, true, now);
    assertEquals(List.of(), happened());
    reads.pump(dead, INDEX, 0, false, now);
    assertEquals(List.of("to 2: " + new Message.Read(FIRST_ID, false)), happened());
  }

  @Test
  void aNodeThatLosesItsBallotAsksTheNextLeader() {
    reads.begin(BALLOT, voters(5));
    read("a", false);
    reads.asked(4, new Message.Read(8, false), dead, INDEX, now);
    pump(dead, 1);
    happened();
    reads.end();
    confirm(2, 1);
    confirm(3, 1);
    pump(dead, 5);
    assertEquals(List.of("to 5: " + new Message.Read(FIRST_ID + 1, false)), happened());
  }

  @Test
  void aRepeatedRequestOfAnotherNodeIsAnsweredOnce() {
    reads.begin(BALLOT, voters(5));
    for (int i = 0; i < 3; i++) {
      reads.asked(4, new Message.Read(8, false), dead, INDEX, now);
    }
    assertEquals(toAll(confirmation(1)), happened());
    confirm(2, 1);
    confirm(3, 1);
    assertEquals(List.of("to 4: " + new Message.ReadAt(8, INDEX)), happened());
  }

  @Test
  void aNodeThatIsNotPreparedAnswersNoReads() {
    reads.asked(4, new Message.Read(8, false), live(), INDEX, now);
    assertEquals(List.of(), happened());
  }

  @Test
  void atMostTenThousandReadsOfOtherNodesWait() {
    reads.begin(BALLOT, voters(5));
    for (int i = 1; i <= 10_001; i++) {
      // Many nodes, because repeated requests of one node count once.
      reads.asked(100 + i, new Message.Read(i, false), dead, INDEX, now);
    }
    happened();
    confirm(2, 4);
    confirm(3, 4);
    happened();
    confirm(2, 5);
    confirm(3, 5);
    assertEquals(10_000 - 4, happened().size());
  }

  @Test
  void aBarrierThatWasGivenUpGetsNoIndex() {
    read("a", false);
    pump(dead, 3);
    happened();

    assertTrue(reads.isWaiting());
    giveUp("a");
    assertFalse(reads.isWaiting());
    reads.readAt(FIRST_ID, 40, now);
    assertEquals(List.of(), happened());
  }

  @Test
  void noBarrierWaitsAfterTheGroupHasStopped() {
    read("a", false);
    read("b", true);
    reads.stop();
    assertFalse(reads.isWaiting());
  }

  /** The former leader does not answer any more. */
  @Test
  void openRequestsAreAnsweredLocallyOnceThisNodeIsPrepared() {
    read("a", false);
    pump(dead, 2);
    assertEquals(List.of("to 2: " + new Message.Read(FIRST_ID, false)), happened());
    reads.begin(BALLOT, voters(5));
    pump(dead, 1);
    assertEquals(toAll(confirmation(1)), happened());
  }
}

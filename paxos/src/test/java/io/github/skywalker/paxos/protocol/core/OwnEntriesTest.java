package io.github.skywalker.paxos.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.OriginTable;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the queue of a node's own entries. */
class OwnEntriesTest {

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final OwnEntries ownEntries = new OwnEntries(1, 3, out);

  @Test
  void entriesAreNumberedFromOneWithoutGaps() {
    propose("a", 100, 10);
    propose("b", 100, 10);
    assertEquals(List.of("3#1", "3#2"), names(handOut(1000)));
  }

  @Test
  void entriesAreHandedOutAgainOnlyAfterARewind() {
    propose("a", 100, 10);
    assertEquals(List.of("3#1"), names(handOut(1000)));
    assertFalse(ownEntries.hasMore());
    ownEntries.rewind();
    assertEquals(List.of("3#1"), names(handOut(1000)));
  }

  @Test
  void aBatchTakesAtLeastOneEntryAndMoreOnlyIfTheyFit() {
    propose("a", 100, 10);
    propose("b", 100, 10);
    assertEquals(List.of("3#1"), names(handOut(0)));
    assertEquals(List.of("3#2"), names(handOut(0)));
  }

  @Test
  void executedEntriesAreNotHandedOutAgain() {
    propose("a", 100, 10);
    propose("b", 100, 10);
    List<Entry> both = handOut(1000);
    assertEquals("a", TestUser.nameOf(ownEntries.executed(both.get(0))));
    ownEntries.rewind();
    assertEquals(List.of("3#2"), names(handOut(1000)));
    assertEquals(1, ownEntries.size());
  }

  @Test
  void anEntryOfAnEarlierBallotMayBeExecutedBeforeItIsHandedOutAgain() {
    propose("a", 100, 10);
    Entry first = handOut(1000).get(0);
    ownEntries.rewind();
    assertEquals("a", TestUser.nameOf(ownEntries.executed(first)));
    assertFalse(ownEntries.hasMore());
    assertTrue(ownEntries.isEmpty());
    assertEquals(0, ownEntries.onTheWayBytes());
    assertEquals(0, ownEntries.waitingBytes());
  }

  @Test
  void entriesOfAnEarlierBootHaveNoCaller() {
    assertNull(TestUser.nameOf(ownEntries.executed(Entry.tombstone(1, 2, 7))));
    assertNull(ownEntries.otherProcess());
  }

  @Test
  void anEqualEntryCountsAsTheProposal() {
    propose("a", 100, 10);
    assertEquals("a", TestUser.nameOf(ownEntries.executed(entry(3, 1, 1001, 0, 1))));
    assertNull(ownEntries.otherProcess());
  }

  @Test
  void aDifferentEntryOfThisBootShowsAnotherProcess() {
    List<Entry> others =
        List.of(
            entry(3, 1, 1001, 0, 2),
            entry(3, 1, 1001, 0, 1, 1),
            entry(3, 1, 1001, 7, 1),
            entry(3, 1, 1002, 0, 1),
            entry(3, 2, 1001, 0, 1),
            Entry.tombstone(1, 3, 1),
            entry(4, 1, 1001, 0, 1));
    for (Entry other : others) {
      OwnEntries one = new OwnEntries(1, 3, out);
      one.propose(Plain.proposal(TestUser.caller("a"), 1001, 0, new byte[] {1}, 100, 10));
      assertNull(TestUser.nameOf(one.executed(other)), other::toString);
      assertNotNull(one.otherProcess(), other::toString);
    }
  }

  @Test
  void anEntryOfThisBootBeforeAnyWasProposedShowsAnotherProcess() {
    assertNull(TestUser.nameOf(ownEntries.executed(entry(3, 1, 1001, 0, 1))));
    assertTrue(ownEntries.otherProcess().contains("entry 3#1 of this node was executed"));
  }

  @Test
  void aProposalWhoseNumberAnotherProcessHasUsedIsCancelledAndTheOthersAreUnknown() {
    propose("a", 100, 10);
    propose("b", 100, 10);
    propose("c", 100, 10);
    assertEquals("a", TestUser.nameOf(ownEntries.executed(entry(3, 1, 1001, 0, 1))));
    assertNull(TestUser.nameOf(ownEntries.executed(entry(3, 2, 1001, 0, 9))));
    assertNull(
        TestUser.nameOf(ownEntries.executed(entry(3, 3, 1001, 0, 1))),
        "nothing is answered OK any more");
    ownEntries.end(Status.HALTED, "so");
    assertEquals(List.of("b CANCELLED", "c HALTED"), ended());
  }

  @Test
  void aProposalThatWasReportedUnknownIsNotAnsweredAgain() {
    propose("a", 100, 10);
    ownEntries.due(100);
    ownEntries.due(110);
    ended();
    assertNull(
        TestUser.nameOf(ownEntries.executed(entry(3, 1, 1001, 0, 9))),
        "its payload is not kept any more");
    assertNull(ownEntries.otherProcess());
    ownEntries.end(Status.HALTED, "so");
    assertEquals(List.of(), ended());
  }

  @Test
  void aCheckpointAnswersOkOnlyWhenAnEntryOfThisProcessWasSeenInTheLog() {
    propose("a", 100, 10);
    propose("b", 100, 10);
    ownEntries.covered(new OriginTable.Row(3, 1));
    assertEquals(List.of("a TIMEOUT"), ended());
    assertEquals("b", TestUser.nameOf(ownEntries.executed(entry(3, 2, 1001, 0, 1))));
    propose("c", 100, 10);
    ownEntries.covered(new OriginTable.Row(3, 3));
    assertEquals(
        List.of(new Outcome.Covered(TestUser.caller("c")).toString()),
        out.take().outcomes.stream().map(Object::toString).toList());
  }

  @Test
  void aCheckpointWithMoreThanWasProposedShowsAnotherProcess() {
    for (OriginTable.Row row : List.of(new OriginTable.Row(3, 2), new OriginTable.Row(4, 1))) {
      OwnEntries one = new OwnEntries(1, 3, out);
      one.propose(Plain.proposal(TestUser.caller("a"), 1001, 0, new byte[] {1}, 100, 10));
      one.covered(row);
      assertNotNull(one.otherProcess(), row::toString);
    }
    assertEquals(List.of(), ended());
  }

  @Test
  void aLateProposalIsReplacedByATombstoneAndThenReportedAsUnknown() {
    propose("a", 100, 10);
    handOut(1000);
    ownEntries.due(99);
    assertFalse(ownEntries.hasMore());
    ownEntries.due(100);
    assertTrue(handOut(1000).get(0).isTombstone());
    assertEquals(110, ownEntries.deadline());
    ownEntries.due(110);
    assertEquals(List.of("a TIMEOUT"), ended());
    assertEquals(Times.NEVER, ownEntries.deadline());
    ownEntries.rewind();
    assertTrue(handOut(1000).get(0).isTombstone());
    assertNull(TestUser.nameOf(ownEntries.executed(Entry.tombstone(1, 3, 1))));
  }

  @Test
  void aTombstoneAndItsProposalHaveTheSameCaller() {
    propose("a", 100, 10);
    ownEntries.due(100);
    assertEquals("a", TestUser.nameOf(ownEntries.executed(Entry.tombstone(1, 3, 1))));
  }

  @Test
  void aDeadlineIsNeverEarlierThanThatOfTheEntryBeforeIt() {
    propose("a", 100, 10);
    propose("b", 50, 10);
    ownEntries.due(99);
    assertEquals(100, ownEntries.deadline());
    assertEquals(0, names(handOut(1000)).indexOf("3#1"));
    ownEntries.due(100);
    ownEntries.rewind();
    assertTrue(handOut(1000).stream().allMatch(Entry::isTombstone));
  }

  @Test
  void aDeadlineIsIndependentOfEntriesThatHaveEnded() {
    propose("a", 1_000_000, 10);
    ownEntries.executed(handOut(1000).get(0));
    propose("b", 100, 10);
    assertEquals(100, ownEntries.deadline());
  }

  @Test
  void aTombstoneIsReportedAfterThoseBeforeIt() {
    propose("a", 100, 500);
    propose("b", 100, 10);
    ownEntries.due(100);
    assertEquals(600, ownEntries.deadline());
    ownEntries.due(600);
    assertEquals(List.of("a TIMEOUT", "b TIMEOUT"), ended());
  }

  @Test
  void pendingProposalsAreAnsweredInOrderAndOnceAtTheEnd() {
    propose("a", 100, 10);
    ownEntries.due(100);
    ownEntries.due(110);
    propose("b", 200, 10);
    propose("c", 200, 10);
    ended();
    ownEntries.end(Status.HALTED, "so");
    assertEquals(List.of("b HALTED", "c HALTED"), ended());
    ownEntries.end(Status.HALTED, "so");
    assertEquals(List.of(), ended());
  }

  @Test
  void manyEntriesPassThroughInOrder() {
    long executed = 0;
    for (int round = 0; round < 300; round++) {
      for (int i = 0; i < 10; i++) {
        propose("x", 1_000_000, 10);
      }
      for (Entry entry : handOut(round % 2 == 0 ? 10_000 : 4)) {
        ownEntries.executed(entry);
        assertEquals(++executed, entry.sequence());
      }
    }
    assertEquals(3000 - executed, ownEntries.size());
  }

  private void propose(String ticket, long deadline, long patience) {
    ownEntries.propose(
        Plain.proposal(TestUser.caller(ticket), 1001, 0, new byte[] {1}, deadline, patience));
  }

  private static Entry entry(int boot, long sequence, int machine, long fence, int... payload) {
    byte[] bytes = new byte[payload.length];
    for (int i = 0; i < payload.length; i++) {
      bytes[i] = (byte) payload[i];
    }
    return new Entry(1, boot, sequence, machine, fence, bytes, 0, bytes.length);
  }

  private List<Entry> handOut(long maxBytes) {
    List<Entry> batch = new ArrayList<>();
    ownEntries.handOut(batch, maxBytes);
    return batch;
  }

  private static List<String> names(List<Entry> entries) {
    return entries.stream().map(entry -> entry.boot() + "#" + entry.sequence()).toList();
  }

  private List<String> ended() {
    return out.take().outcomes.stream()
        .map(outcome -> (Outcome.Ended) outcome)
        .map(ended -> TestUser.nameOf(ended.caller()) + " " + ended.status())
        .toList();
  }
}

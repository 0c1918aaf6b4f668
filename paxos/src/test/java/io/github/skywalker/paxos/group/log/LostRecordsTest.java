package io.github.skywalker.paxos.group.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.LogRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The rules by which lost records of a damaged log can be learned again. Rule X2. */
final class LostRecordsTest {

  private static final Ballot LOW = new Ballot(0, 1, 1, 1);
  private static final Ballot HIGH = new Ballot(0, 2, 2, 1);
  private static final LogRecord DROP =
      new LogRecord(1, LogRecord.Kind.DROP, 0, LogRecord.EMPTY, LogRecord.EMPTY);

  private final LogRecordCodec records =
      new LogRecordCodec(
          1, new BuiltInState(new Membership(0, new TreeSet<>(List.of(new Member(1, "a", 1))))));

  /** The remaining log: records, and the numbers of lost batches. */
  private final List<Object> left = new ArrayList<>();

  private LostRecords losses() throws IOException {
    LostRecords losses = new LostRecords();
    for (Object each : left) {
      if (each instanceof LogRecord record) {
        losses.record(record);
      } else {
        losses.lost((Long) each);
      }
    }
    return losses;
  }

  private LogRecord record(Write write, Ballot promised, long votedUpTo, long madeAfter) {
    return records
        .of(List.of(write), new LogRecordCodec.Stamp(promised, votedUpTo, madeAfter))
        .get(0);
  }

  private LogRecord vote(long instance, long hint, long madeAfter) {
    return record(new Write.Accepted(instance, LOW, Value.NOOP, hint), LOW, instance, madeAfter);
  }

  private LogRecord learned(long instance, long votedUpTo, long madeAfter) {
    return record(new Write.Chosen(instance, Value.NOOP, instance - 1), LOW, votedUpTo, madeAfter);
  }

  private void left(Object... all) {
    left.addAll(Arrays.asList(all));
  }

  @Test
  void theHintsOfAnErasedHistoryDoNotApplyToTheNextOne() throws IOException {
    left(vote(9, 8, 0), DROP, vote(1, 0, 1), 3L);
    assertEquals(0, losses().hint());
    assertTrue(losses().isDoubtful(1));
  }

  @Test
  void aReplicaThatWasRemovedKeepsItsHint() throws IOException {
    left(vote(9, 8, 0), record(new Write.Promised(LOW, true, 9), LOW, 9, 1), DROP, 3L);
    assertEquals(9, losses().hint());
  }

  @Test
  void lostVotesForChosenValuesCanBeLearned() throws IOException {
    left(vote(1, 0, 0), 2L, vote(3, 1, 2), vote(4, 3, 3));
    assertTrue(losses().canBeLearned());
    assertEquals(3, losses().hint());
  }

  @Test
  void aLostVoteForAValueThatIsNotKnownToBeChosenCannotBeLearned() throws IOException {
    left(vote(1, 0, 0), 2L, vote(3, 1, 2), vote(4, 2, 3));
    assertFalse(losses().canBeLearned());
  }

  @Test
  void withoutALaterRecordTheLostVotesAreUnknown() throws IOException {
    left(vote(1, 0, 0), vote(2, 1, 1), 3L);
    assertFalse(losses().canBeLearned());
  }

  /** A record behind the lost batches may be an older one that was copied or written late. */
  @Test
  void aRecordThatWasMadeBeforeTheLostBatchesDoesNotBoundTheirVotes() throws IOException {
    left(5L, vote(3, 2, 1), learned(3, 3, 4));
    assertFalse(losses().canBeLearned());
    left(learned(4, 4, 5));
    assertTrue(losses().canBeLearned());
  }

  @Test
  void eachLostRangeNeedsALaterRecord() throws IOException {
    left(2L, learned(3, 3, 2), 5L);
    assertFalse(losses().canBeLearned());
    left(learned(4, 4, 5));
    assertTrue(losses().canBeLearned());
  }

  @Test
  void aGroupThatOnlyLearnedAfterALossStillOnlyLearns() throws IOException {
    left(vote(1, 0, 0), 2L, vote(5, 1, 2));
    for (long instance = 2; instance < 10; instance++) {
      left(learned(instance, LogRecordCodec.UNKNOWN, 3));
    }
    assertFalse(losses().canBeLearned());
    assertEquals(9, losses().hint());
  }

  @Test
  void damageWithoutLostBatchesCannotBeLearned() throws IOException {
    left(vote(1, 0, 0), vote(2, 1, 1));
    assertFalse(losses().canBeLearned());
  }

  @Test
  void thePromiseIsTheHighestBallotOfAnyRecord() throws IOException {
    left(record(new Write.Promised(LOW, false, 0), LOW, 0, 0), 2L);
    left(record(new Write.Accepted(3, HIGH, Value.NOOP, 2), HIGH, 3, 2), learned(3, 3, 3));
    assertEquals(HIGH, losses().promised());
    left.clear();
    left(2L, record(new Write.Chosen(3, Value.NOOP, 2), HIGH, 3, 2));
    assertEquals(HIGH, losses().promised());
  }

  /**
   * Instance 1 is covered by a hint, and 2 is marked as chosen. A lost record may have replaced the
   * vote at 3. A later record has replaced the one at 4.
   */
  @Test
  void aValueThatALostRecordMayHaveReplacedIsDoubtful() throws IOException {
    left(vote(1, 0, 0), vote(3, 1, 0), vote(4, 1, 0), learned(2, 4, 1));
    left(5L, vote(4, 2, 5), vote(6, 5, 6));
    LostRecords losses = losses();
    assertEquals(
        List.of(false, false, true, false),
        List.of(
            losses.isDoubtful(1),
            losses.isDoubtful(2),
            losses.isDoubtful(3),
            losses.isDoubtful(4)));
    assertTrue(losses.isDoubtfulWithin(2, 3));
    assertFalse(losses.isDoubtfulWithin(0, 2));
    assertFalse(losses.isDoubtfulWithin(3, 9));
  }

  @Test
  void aRecordOfFormatOneIsReadWithoutAStamp() throws IOException {
    LogRecord newer = vote(3, 2, 9);
    byte[] head = Arrays.copyOf(newer.head(), newer.head().length - 16);
    head[0] = 1;
    LogRecord older = new LogRecord(1, LogRecord.Kind.VALUE, 3, head, newer.body());
    LogRecordCodec.Held held = LogRecordCodec.readHeld(older);
    assertEquals(new LogRecordCodec.Stamp(LOW, LogRecordCodec.UNKNOWN, 0), held.stamp());
    assertEquals(new LogRecordCodec.Stamp(LOW, 3, 9), LogRecordCodec.readHeld(newer).stamp());
    assertEquals(2, held.hint());
  }
}

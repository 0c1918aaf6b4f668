package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.ballot;
import static io.github.skywalker.paxos.protocol.core.TestValues.value;
import static io.github.skywalker.paxos.protocol.core.TestValues.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Message.Promise;
import io.github.skywalker.paxos.protocol.core.Message.Report;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.util.Invariant;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The values that ballot 9 has to propose after its promises, from instance 5 on. Rules P7, P8, P9.
 */
class ReportedValuesTest {

  private static final Ballot BALLOT = ballot(9);

  private final ReportedValues reported = new ReportedValues(BALLOT, 5, voters(5));

  private static Report vote(long instance, long round, String value) {
    return new Report(instance, ballot(round), value(value));
  }

  private static Report chosen(long instance, String value) {
    return new Report(instance, null, value(value));
  }

  private void promise(int from, Report... reports) {
    reported.add(from, new Promise(BALLOT, 5, 5, 0, List.of(reports), GrantStamp.NONE, 0));
  }

  private void part(int from, long begin, long next, Report... reports) {
    reported.add(from, new Promise(BALLOT, 5, begin, next, List.of(reports), GrantStamp.NONE, 0));
  }

  @Test
  void withoutReportsThereIsNothingToPropose() {
    promise(1);
    promise(2);
    promise(3);
    assertTrue(reported.isComplete());
    assertEquals(4, reported.top());
  }

  @Test
  void theValueOfTheHighestBallotIsTakenInAnyOrderOfReports() {
    promise(1, vote(5, 3, "low"), vote(6, 7, "high"));
    promise(2, vote(5, 7, "high"), vote(6, 3, "low"));
    promise(3, vote(5, 5, "middle"), vote(6, 5, "middle"));
    assertEquals(value("high"), reported.pick(5));
    assertEquals(value("high"), reported.pick(6));
  }

  @Test
  void aChosenValueBeatsEveryBallotInAnyOrderOfReports() {
    promise(1, chosen(5, "chosen"), vote(6, 8, "other"));
    promise(2, vote(5, 8, "other"), chosen(6, "chosen"));
    assertEquals(value("chosen"), reported.pick(5));
    assertEquals(value("chosen"), reported.pick(6));
  }

  @Test
  void aGapBelowTheHighestReportIsFilledWithANoop() {
    promise(1, vote(7, 3, "seven"));
    assertEquals(7, reported.top());
    assertEquals(Value.NOOP, reported.pick(5));
    assertEquals(Value.NOOP, reported.pick(6));
    assertEquals(value("seven"), reported.pick(7));
  }

  @Test
  void onlyCompletePromisesOfAMajorityCountAndEachNodeOnce() {
    promise(1);
    promise(2);
    promise(2);
    part(3, 5, 8, vote(5, 3, "five"));
    assertFalse(reported.isComplete());
    assertFalse(reported.has(3));
    part(3, 8, 0);
    assertTrue(reported.isComplete());
    assertTrue(reported.has(3));
  }

  @Test
  void aPartBehindAGapIsIgnoredUntilTheGapIsFilled() {
    promise(1);
    promise(2);
    part(3, 8, 0, vote(9, 3, "nine"));
    assertFalse(reported.isComplete());
    part(3, 5, 8);
    assertFalse(reported.isComplete());
    part(3, 8, 0, vote(9, 3, "nine"));
    assertTrue(reported.isComplete());
    assertEquals(value("nine"), reported.pick(9));
  }

  @Test
  void repeatedPartsMayHaveOtherRanges() {
    promise(1);
    promise(2);
    part(3, 5, 8, vote(5, 3, "five"));
    part(3, 5, 7, vote(5, 3, "five"));
    part(3, 7, 9, vote(8, 3, "eight"));
    assertFalse(reported.isComplete());
    part(3, 8, 0, vote(8, 3, "eight"));
    assertTrue(reported.isComplete());
    assertEquals(value("eight"), reported.pick(8));
  }

  @Test
  void promisesOfOtherBallotsRangesAndNodesDoNotCount() {
    promise(1);
    promise(2);
    List<Report> reports = List.of(vote(5, 8, "wrong"));
    reported.add(3, new Promise(ballot(8), 5, 5, 0, reports, GrantStamp.NONE, 0));
    reported.add(3, new Promise(BALLOT, 4, 5, 0, reports, GrantStamp.NONE, 0));
    reported.add(3, new Promise(BALLOT, 6, 6, 0, reports, GrantStamp.NONE, 0));
    promise(9, vote(5, 8, "wrong"));
    assertFalse(reported.isComplete());
    assertEquals(4, reported.top());
  }

  @Test
  void reportsBelowTheFirstInstanceAreIgnored() {
    promise(1, vote(4, 3, "four"), vote(5, 3, "five"));
    assertEquals(5, reported.top());
    assertEquals(Value.NOOP, reported.pick(4));
  }

  @Test
  void twoValuesChosenAtOneInstanceAreABreach() {
    promise(1, chosen(5, "one"));
    assertThrows(Invariant.Breach.class, () -> promise(2, chosen(5, "other")));
  }

  @Test
  void twoValuesAcceptedInOneBallotAreABreach() {
    promise(1, vote(5, 3, "one"));
    assertThrows(Invariant.Breach.class, () -> promise(2, vote(5, 3, "other")));
  }
}

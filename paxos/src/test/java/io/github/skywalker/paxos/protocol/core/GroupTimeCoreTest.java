package io.github.skywalker.paxos.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Timestamp;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a proposer gives times to values, with clocks that are right, wrong or unknown. */
final class GroupTimeCoreTest {

  private static final long MILLI = 1_000_000;
  private static final long START = 1_800_000_000_000L;

  private static final Membership MEMBERS =
      Membership.founding(
          List.of(new Member(1, "a", 1), new Member(2, "b", 1), new Member(3, "c", 1)));

  private final Voters voters = new Voters(MEMBERS);
  private final BuiltInState state = new BuiltInState(MEMBERS);
  private long now = 5 * MILLI;
  private long ahead;
  private final WallClocks clocks = new WallClocks(() -> START + now / MILLI + ahead, 200_000);
  private final GroupTime time = new GroupTime(1, clocks, state);
  private long instance;

  private void hear(int node, long aheadMillis) {
    clocks.heard(node, START + now / MILLI + aheadMillis, now, now);
  }

  private long give() {
    return time.give(++instance, voters, now);
  }

  private void pass(long millis) {
    now += millis * MILLI;
  }

  @Test
  void theFirstEntriesWaitUntilAMajorityOfClocksIsKnown() {
    assertTrue(time.isAwaited(voters, now));
    hear(2, -700);
    assertFalse(time.isAwaited(voters, now));
    assertEquals(START + 5, give());
  }

  @Test
  void aNewGroupBeginsWithTheEarliestClockIfNoneAgree() {
    hear(2, -1_000_000);
    hear(3, 9_000_000);
    long first = give();
    assertTrue(Math.abs(first - (START + 5 - 1_000_000)) <= 2, "" + first);
  }

  @Test
  void theTimeContinuesWhenAllClocksStepForwardAndBack() {
    hear(2, 0);
    give();
    ahead = 30_000;
    hear(2, ahead);
    long stepped = give();
    ahead = 0;
    hear(2, ahead);
    pass(1_000);
    assertEquals(stepped + 500, give());
  }

  @Test
  void aWrongClockContinuesFromTheLastTime() {
    hear(2, 0);
    hear(3, 0);
    long first = give();
    ahead = 3_600_000;
    pass(40);
    assertEquals(first + 40, give());
    ahead = -3_600_000;
    pass(2);
    assertEquals(first + 42, give());
    ahead = 0;
    pass(1);
    assertEquals(first + 43, give());
  }

  @Test
  void theTimeAdvancesWithManyValuesInEachMillisecond() {
    hear(2, 0);
    long first = give();
    ahead = 3_600_000;
    long last = first;
    for (int i = 0; i < 1_000; i++) {
      now += MILLI / 10;
      last = give();
    }
    assertEquals(first + 100, last);
  }

  @Test
  void aNewMasterBeginsAtTheExecutedTime() {
    state.execute(1, Value.batch(List.of(), START + 900));
    time.executed(now);
    hear(2, 0);
    assertEquals(START + 900, give());
    pass(2_000);
    assertEquals(START + 2_005, give());
  }

  @Test
  void aMachineCausesOneValueWhenItsTimeHasCome() {
    hear(2, 0);
    long first = give();
    time.wakeUp(new Event.WakeUp(1, first + 100));
    assertFalse(time.isWakeUpDue(voters, now));
    assertEquals(now + 100 * MILLI, time.wakeUpDeadline(voters, now));
    pass(100);
    assertTrue(time.isWakeUpDue(voters, now));
    give();
    assertEquals(Times.NEVER, time.wakeUpDeadline(voters, now));

    // The machine has executed the value, and wants to be called again at once.
    time.wakeUp(new Event.WakeUp(2, first + 50));
    assertEquals(now + GroupTime.MIN_PAUSE_NANOS, time.wakeUpDeadline(voters, now));
    pass(10);
    assertTrue(time.isWakeUpDue(voters, now));
  }

  /** Another node may have led meanwhile, and the value of this one may be lost. */
  @Test
  void aNewBallotRepeatsTheCall() {
    hear(2, 0);
    long first = give();
    time.wakeUp(new Event.WakeUp(1, first));
    pass(10);
    give();
    assertEquals(Times.NEVER, time.wakeUpDeadline(voters, now));
    time.begin();
    pass(20);
    assertTrue(time.isWakeUpDue(voters, now));
  }

  @Test
  void theTimeContinuesAfterARestartThoughNoClocksAgree() {
    state.execute(1, Value.batch(List.of(), START + 900));
    time.executed(0);
    hear(2, 1_000_000);
    hear(3, -1_000_000);
    time.wakeUp(new Event.WakeUp(1, START + 1_000));
    assertFalse(time.isWakeUpDue(voters, now));
    pass(100);
    assertTrue(time.isWakeUpDue(voters, now));
  }

  @Test
  void aDeviationIsOnlyReportedAgainstAMajorityThatAgrees() {
    assertEquals(0, clocks.deviationMillis(now, false));
    hear(2, 0);
    ahead = 5_000;
    assertEquals(
        0, clocks.deviationMillis(now, false), "two clocks differ, and either may be wrong");
    ahead = 0;
    hear(3, 0);
    ahead = 5_000;
    long found = clocks.deviationMillis(now, false);
    assertTrue(Math.abs(found - 5_000) <= 2, "" + found);
    pass(61_000);
    assertEquals(0, clocks.deviationMillis(now, false), "the readings are old");
  }

  @Test
  void aWrongClockStaysWrongWithoutAMajorityUntilAnotherClockAgreesWithIt() {
    hear(2, 0);
    ahead = 5_000;
    assertEquals(4_999, clocks.deviationMillis(now, true));
    ahead = 0;
    assertEquals(0, clocks.deviationMillis(now, true));
  }

  @Test
  void aSlowMonotonicClockDoesNotMakeOldReadingsProveADeviation() {
    hear(2, 0);
    hear(3, 0);
    pass(27_000);
    ahead = 3_000; // The true time has advanced by 30 s on all nodes.
    assertEquals(0, clocks.deviationMillis(now, false));
    ahead = 60_000;
    assertEquals(59_999, clocks.deviationMillis(now, false), "no allowed rate explains this");
  }

  @Test
  void aSlowMonotonicClockDoesNotMakeLateAnswersProveADeviation() {
    long sent = now;
    long theirs = clocks.millis();
    pass(27_000);
    ahead = 3_000; // The answers were on their way for 30 s.
    clocks.heard(2, theirs, sent, now);
    clocks.heard(3, theirs, sent, now);
    assertEquals(0, clocks.deviationMillis(now, false));
  }

  @Test
  void aTimeThatIsFarAheadAdvancesByTheMonotonicClock() {
    state.execute(1, Value.batch(List.of(), START + 3_600_000));
    time.executed(now);
    hear(2, 0);
    pass(500);
    assertEquals(START + 3_600_500, give());
  }

  @Test
  void aTimeThatIsALittleAheadAdvancesUntilTheClocksReachIt() {
    state.execute(1, Value.batch(List.of(), START + 10_005));
    time.executed(now);
    hear(2, 0);
    pass(8_000);
    assertEquals(START + 14_005, give());
    pass(14_000);
    assertEquals(START + 22_005, give());
  }

  @Test
  void afterAResetValuesOfTheEarlierEraDoNotMoveTheTime() {
    hear(2, 0);
    long wrong = START + 3_600_000;
    byte[] payload = Timestamp.encode(Timestamp.of(1, START));
    state.execute(
        1,
        Value.batch(
            List.of(new Entry(2, 1, 1, Entry.TIME_RESET, 0, payload, 0, payload.length)), wrong));
    state.execute(2, Value.batch(List.of(), wrong + 1));
    time.executed(now);
    time.wakeUp(new Event.WakeUp(2, START + 105));
    assertEquals(now + 100 * MILLI, time.wakeUpDeadline(voters, now));
    assertEquals(Timestamp.of(1, START + 5), give());
  }
}

package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Timestamp;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;

/**
 * The time of one group. The proposer gives each new batch a time, and the replicated state keeps
 * the highest one: Rule T1. This class also knows when a machine wants to be called: Rule T3.
 *
 * <p>Thread: group loop.
 */
final class GroupTime {

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long MICROS_PER_MILLI = 1_000;

  /** The shortest time between two empty values for a machine that wants to be called again. */
  static final long MIN_PAUSE_NANOS = 10_000_000;

  /** The longest such pause. Each one is twice as long as the one before. */
  private static final long MAX_PAUSE_NANOS = 1_000_000_000;

  private final int self;
  private final WallClocks clocks;
  private final BuiltInState state;

  /** The era of the executed state; see {@link Timestamp}. */
  private int era;

  /**
   * The highest time of this era that this node has executed or given to a value; 0 if there was
   * none.
   */
  private long last;

  /** When {@link #last} was the time of the group; {@link Times#NEVER} if that is unknown. */
  private long lastAt = Times.NEVER;

  /** The instance after which a machine has asked to be called. */
  private long askedAfter;

  /** When a machine wants to be called, in milliseconds since 1970. */
  private long wakeUpAt = Long.MAX_VALUE;

  /** The last instance to which this node has given a time. */
  private long lastInstance;

  private long lastGivenAt = Times.NEVER;

  private long pauseNanos = MIN_PAUSE_NANOS;

  GroupTime(int self, WallClocks clocks, BuiltInState state) {
    this.self = self;
    this.clocks = clocks;
    this.state = state;
  }

  /**
   * A value was executed, or a checkpoint was loaded.
   *
   * @param now the time of the step; 0 before the first step
   */
  void executed(long now) {
    long time = Timestamp.millis(state.time());
    boolean isReset = Timestamp.era(state.time()) != era;
    if (isReset) {
      era = Timestamp.era(state.time());
      // The node may now follow a jump of its clock at once. Rule T1.
      clocks.timeWasReset(time);
    }
    if (isReset || time > last) {
      last = time;
      lastAt = now == 0 ? Times.NEVER : now;
    }
  }

  /** This node leads in a new ballot. A value of an earlier one may be lost. */
  void begin() {
    lastInstance = 0;
  }

  /** A machine wants to be called at this time, or no machine does any more. */
  void wakeUp(Event.WakeUp asked) {
    askedAfter = asked.instance();
    wakeUpAt = asked.time();
    boolean isOver = wakeUpAt <= Timestamp.millis(state.time());
    pauseNanos = isOver ? Math.min(2 * pauseNanos, MAX_PAUSE_NANOS) : MIN_PAUSE_NANOS;
  }

  /**
   * Whether new entries have to wait, because the group has no time yet, and less than a majority
   * of clocks is known. That lasts until the next heartbeats are answered.
   */
  boolean isAwaited(Voters voters, long now) {
    return last == 0 && present(voters, now) == 0;
  }

  /**
   * Returns the time of the group now, in milliseconds since 1970; 0 if it has none. While the
   * clock of this node does not agree with a majority, the time continues from the last one by the
   * monotonic clock, or from the earliest clock: Rule T2.
   */
  private long present(Voters voters, long now) {
    long own = clocks.millis();
    boolean agrees = clocks.agree(self, voters.nodes(), own, now);
    if (agrees && own >= last) {
      return own;
    }
    // Unless a majority of the clocks is wrong, the earliest one is not ahead.
    long earliest = clocks.earliest(self, voters.nodes(), own, now);
    if (last == 0) {
      return earliest;
    }
    lastAt = lastAt == Times.NEVER ? now : lastAt; // The log was replayed at an unknown time.
    long passed = Math.max(0, now - lastAt) / NANOS_PER_MILLI;
    // Rule T2. At half the speed, the clocks catch up with a group that is a little ahead.
    boolean isNear = agrees && last - own <= WallClocks.MAX_STEP_MILLIS;
    long continued = last + (isNear ? passed / 2 : passed);
    return earliest - continued > WallClocks.MAX_DIFFERENCE_MILLIS ? earliest : continued;
  }

  /** Returns a number above the tokens of any former group that this one replaces. Rule L9. */
  long tokenBase() {
    return Math.max(clocks.millis(), last) * MICROS_PER_MILLI;
  }

  /** Returns the {@link Timestamp} for a new value; 0 if it gets none. */
  long give(long instance, Voters voters, long now) {
    long time = present(voters, now);
    if (time == 0) {
      return 0;
    }
    if (time > last || lastAt == Times.NEVER) {
      // Only whole milliseconds have passed for the group. The rest counts for the next value.
      long passed = lastAt == Times.NEVER ? 0 : (time - last) * NANOS_PER_MILLI;
      long rest = now - lastAt - passed; // Negative after a step forward of the clocks.
      lastAt = passed > 0 && rest >= 0 && rest < NANOS_PER_MILLI ? lastAt + passed : now;
      last = time;
    }
    lastInstance = instance;
    lastGivenAt = now;
    return Timestamp.of(era, time);
  }

  /** Whether a value is needed now, because a machine wants to be called. */
  boolean isWakeUpDue(Voters voters, long now) {
    long deadline = wakeUpDeadline(voters, now);
    return deadline != Times.NEVER && deadline - now <= 0;
  }

  /**
   * When a value is needed, because a machine wants to be called. {@link Times#NEVER} if no machine
   * does, or a value is on its way that causes the call.
   */
  long wakeUpDeadline(Voters voters, long now) {
    if (wakeUpAt == Long.MAX_VALUE || (lastInstance > askedAfter && last >= wakeUpAt)) {
      return Times.NEVER;
    }
    long time = present(voters, now);
    if (time == 0) {
      return Times.NEVER; // The group is stepped when more clocks are known.
    }
    long millis = Math.min(Math.max(0, wakeUpAt - time), Integer.MAX_VALUE);
    long due = now + millis * NANOS_PER_MILLI;
    return lastGivenAt == Times.NEVER ? due : Math.max(due, lastGivenAt + pauseNanos);
  }
}

package io.github.skywalker.paxos.controllers.time;

import static io.github.skywalker.paxos.protocol.heartbeats.WallClocks.MAX_STEP_MILLIS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.util.Clock;

/**
 * The time of day of this node without its jumps. After a jump, this clock continues by the
 * monotonic clock. It follows when the jump has lasted for {@link #HOLD_NANOS}, or was confirmed.
 * Rule T2.
 *
 * <p>Thread: any.
 */
public final class SteadyClock implements WallClocks.OwnClock {

  /** For how long groups do not follow a jump. */
  public static final long HOLD_NANOS = 600_000_000_000L;

  /** The time of this clock at a moment of the monotonic clock. */
  private record Anchor(long millis, long nanos) {
    long at(long now) {
      return millis + NANOSECONDS.toMillis(now - nanos);
    }
  }

  private final Clock clock;
  private volatile Anchor anchor;

  /**
   * The jump at the last call of {@link #advance}; 0 if there was none. Guarded by {@code this}.
   */
  private long jump;

  /** When that jump was first seen. Guarded by {@code this}. */
  private long jumpedAt;

  /** {@link Clock#suspendedNanos} before that jump. Guarded by {@code this}. */
  private long suspendedNanos;

  /** Begins at the present time of day. */
  public SteadyClock(Clock clock) {
    this.clock = clock;
    this.anchor = read();
    this.suspendedNanos = clock.suspendedNanos();
  }

  private Anchor read() {
    return new Anchor(clock.wallMillis(), clock.nanos());
  }

  private long jumpAt(Anchor reading) {
    return jumpAt(reading.millis, reading.nanos);
  }

  private long jumpAt(long millis, long nanos) {
    long difference = millis - anchor.at(nanos);
    return Math.abs(difference) > MAX_STEP_MILLIS ? difference : 0;
  }

  @Override
  public long millis() {
    long millis = clock.wallMillis();
    return millis - jumpAt(millis, clock.nanos());
  }

  @Override
  public long jumpMillis() {
    return jumpAt(read());
  }

  /**
   * Follows the small steps of the time of day, and the jumps that need no further waiting. Called
   * with each heartbeat.
   */
  synchronized void advance(WallClocks all) {
    Anchor reading = read();
    long found = jumpAt(reading);
    boolean isNew = found != 0 && (jump == 0 || Math.abs(found - jump) > MAX_STEP_MILLIS);
    jump = found;
    if (found == 0 && reading.millis - anchor.at(reading.nanos) > 1_000) {
      suspendedNanos = clock.suspendedNanos(); // A short suspension explains no later jump.
    }
    if (isNew) {
      jumpedAt = reading.nanos;
    }
    if (found == 0
        || (isNew && isSuspension(found))
        || reading.nanos - jumpedAt >= HOLD_NANOS
        || all.isFollowedByMajority(reading.millis, reading.nanos)) {
      follow(reading);
    }
  }

  /** Whether the time of day is ahead because the monotonic clock has stood still. */
  private boolean isSuspension(long jumpMillis) {
    long before = suspendedNanos;
    suspendedNanos = clock.suspendedNanos();
    long suspendedMillis = NANOSECONDS.toMillis(suspendedNanos - before);
    return Math.abs(jumpMillis - suspendedMillis) <= MAX_STEP_MILLIS;
  }

  /**
   * Follows a jump if the operator has set the group to the time after it. The reset may be an old
   * one, which this node executes late.
   */
  @Override
  public synchronized void timeWasReset(long millis) {
    Anchor reading = read();
    if (Math.abs(reading.millis - millis) < Math.abs(anchor.at(reading.nanos) - millis)) {
      follow(reading);
    }
  }

  private void follow(Anchor reading) {
    anchor = reading;
    jump = 0;
  }
}

package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.SuspensionDetector;
import java.util.OptionalLong;

/**
 * The clocks of one host. The monotonic clock has its own origin and rate, and stops while the host
 * is suspended. The uptime and the time of day continue at the same rate.
 */
public final class HostClock implements Clock, SuspensionDetector.Clocks {

  /** The time of day at which a run begins, in milliseconds since 1970. */
  private static final long BEGIN_MILLIS = 1_800_000_000_000L;

  private static final long HOUR_MILLIS = 3_600_000;

  private final Scheduler scheduler;
  private final double rate;
  private final long setEveryNanos;
  private final boolean mayBeWrong;
  private SuspensionDetector detector;
  private long local;

  /** By how much the time of day on this host is ahead of the true time. */
  private long aheadMillis;

  /**
   * Replaces {@link #aheadMillis}, also after a restart; empty unless {@link #setAhead} was called.
   */
  private OptionalLong setMillis = OptionalLong.empty();

  private long since;
  private long suspendedNanos;
  private boolean stopped;

  /**
   * Creates the clocks of a host that has just started.
   *
   * @param setEveryNanos the interval at which the time of day is set forward; 0 if it is never set
   * @param mayBeWrong whether the time that groups use may be wrong by up to an hour
   */
  HostClock(Scheduler scheduler, double rate, long origin, long setEveryNanos, boolean mayBeWrong) {
    this.mayBeWrong = mayBeWrong;
    this.scheduler = scheduler;
    this.rate = rate;
    this.setEveryNanos = setEveryNanos;
    restart(origin);
  }

  @Override
  public long nanos() {
    return stopped ? local : local + elapsed();
  }

  private long elapsed() {
    return (long) ((scheduler.now() - since) * rate);
  }

  @Override
  public long awakeSince(long now) {
    return detector.awakeSince(now);
  }

  @Override
  public long uptimeNanos() {
    long uptime = local + suspendedNanos + elapsed();
    return uptime - Math.floorMod(uptime, SuspensionDetector.UPTIME_STEP_NANOS);
  }

  @Override
  public long timeOfDayNanos() {
    long set = setEveryNanos == 0 ? 0 : scheduler.now() / setEveryNanos;
    return local + suspendedNanos + elapsed() + set * set * Scheduler.SECONDS / 8;
  }

  /** The time that groups use. If it may be wrong, it is on one host in four. */
  @Override
  public long wallMillis() {
    return trueMillis() + setMillis.orElse(aheadMillis);
  }

  /** Returns the true time of day. */
  public long trueMillis() {
    return BEGIN_MILLIS + scheduler.now() / 1_000_000;
  }

  /** Sets the time of day, relative to the true one. */
  public void setAhead(long millis) {
    setMillis = OptionalLong.of(millis);
  }

  @Override
  public long suspendedNanos() {
    return suspendedNanos;
  }

  /**
   * Returns the true time at which the monotonic clock will show a value, unless the host is
   * suspended before.
   */
  long trueTime(long localNanos) {
    long left = localNanos - nanos();
    return left <= 0 ? scheduler.now() : scheduler.now() + (long) Math.ceil(left / rate) + 1;
  }

  /** Returns whether the host is suspended. */
  public boolean isStopped() {
    return stopped;
  }

  /** Suspends the host. */
  void stop() {
    local = nanos();
    since = scheduler.now();
    stopped = true;
  }

  /** Resumes the host if it was suspended. */
  void goOn() {
    if (stopped) {
      suspendedNanos += elapsed();
      since = scheduler.now();
      stopped = false;
    }
  }

  /** Restarts the host, so that the monotonic clock begins at another origin. */
  void restart(long origin) {
    local = origin;
    since = scheduler.now();
    suspendedNanos = 0;
    boolean isWrong = mayBeWrong && Math.floorMod(origin, 4) == 0;
    aheadMillis = origin / 4 % (isWrong ? HOUR_MILLIS : 300);
    stopped = false;
    detector = new SuspensionDetector(this, this);
  }
}

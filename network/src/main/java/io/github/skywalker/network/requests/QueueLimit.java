package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the waiting proposals of one sender to one group by the rate of their answers. Rule Q16.
 *
 * <p>The rate shows the capacity of the group only while a queue stands, which means that all
 * answers have waited for long. So nothing is refused after a light load or during an election. The
 * first refusal from a standing queue begins an overload. Then only a short queue is admitted,
 * until the refusals have ended.
 *
 * <p>Not thread-safe.
 */
final class QueueLimit {
  /** The length of a short queue in addition to its answers. It lets groups share a node evenly. */
  static final int MIN_LENGTH = 4;

  /** The wait in a short queue, for timeouts from one second to ten. */
  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A queue stands after this many periods. */
  private static final int STANDING_PERIODS = 2;

  /** The part of its timeout that a proposal may be expected to wait, since the rate varies. */
  private static final double USABLE_TIME = 0.9;

  /** The wait in a short queue, and the least length of a period. */
  private long shortNanos = SHORT_NANOS;

  /** The latest deadline among the waiting proposals. Later proposals have no earlier one. */
  private long lastDeadline;

  private long periodStart;
  private long answersInPeriod;

  /** The answers per nanosecond in the last period, and in the one before. */
  private double lastRate;

  private double earlierRate;

  /** The ends of periods since the last short wait. The first one ends a part of a period. */
  private int endsSinceShortWait;

  private boolean isOverloaded;
  private long refusedAt;

  /** The refusal for the present period. Cached, since its text is expensive to build. */
  private @Nullable ProposeResult refusal;

  QueueLimit(long now) {
    this.periodStart = now;
  }

  /** Returns the better of the last two rates, so that one pause begins no overload. */
  private double rate() {
    return Math.max(lastRate, earlierRate);
  }

  private boolean isStanding() {
    return endsSinceShortWait > STANDING_PERIODS;
  }

  /** Whether the group answers this many proposals in a short time, as far as it has shown. */
  boolean isShort(long waiting) {
    double usual = (lastRate + earlierRate) / 2 * shortNanos;
    return waiting < MIN_LENGTH + Math.max(usual, (double) answersInPeriod);
  }

  /** Returns whether a further proposal may wait. If not, the caller calls {@link #refused}. */
  boolean admits(long waiting, long timeoutNanos, long now) {
    isOverloaded &= now - refusedAt < 2 * shortNanos;
    if (isOverloaded) {
      return isShort(waiting);
    }
    return !isStanding()
        || waiting < MIN_LENGTH + rate() * USABLE_TIME * Math.max(timeoutNanos, lastDeadline - now);
  }

  /** Notes a proposal that joins the queue. */
  void admitted(long waiting, long timeoutNanos, long now) {
    shortNanos = Math.max(timeoutNanos / 20, Math.min(SHORT_NANOS, timeoutNanos / 2));
    if (waiting == 0) {
      endsSinceShortWait = 0;
    }
    if (waiting == 0 || now + timeoutNanos - lastDeadline > 0) {
      lastDeadline = now + timeoutNanos;
    }
  }

  /** Notes a refusal by this limit, or by a bound of count or bytes. */
  void refused(long now) {
    isOverloaded |= isStanding();
    refusedAt = now;
  }

  /** Returns the result of a proposal that {@link #admits} has refused. */
  ProposeResult refusal(GroupKey group) {
    if (refusal == null) {
      refusal =
          ProposeResult.of(
              Status.OVERLOADED,
              group
                  + " answers "
                  + Math.round(rate() * TimeUnit.SECONDS.toNanos(1))
                  + " proposals of this sender per second, and gets more. Propose fewer, or wait"
                  + " with GroupHandle.awaitRoom");
    }
    return refusal;
  }

  /**
   * Counts proposals that the group has executed.
   *
   * @param waitedNanos the wait of the last of them
   */
  void answered(int count, long waitedNanos, long now) {
    answersInPeriod += count;
    if (now - periodStart >= shortNanos) {
      earlierRate = lastRate;
      lastRate = (double) answersInPeriod / (now - periodStart);
      periodStart = now;
      answersInPeriod = 0;
      endsSinceShortWait = Math.min(endsSinceShortWait, STANDING_PERIODS) + 1;
      refusal = null;
    }
    if (waitedNanos < shortNanos) {
      endsSinceShortWait = 0;
    }
  }
}

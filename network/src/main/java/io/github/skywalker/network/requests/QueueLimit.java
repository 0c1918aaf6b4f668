package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Labels;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the waiting proposals to one group by the rate of their answers: those of a sender to a
 * managed group (Rule Q16), or those of a node to a static group (Rule Q7).
 *
 * <p>The rate shows the capacity of the group only while a queue stands, which means that all
 * answers have waited for long. So nothing is refused after a light load or during an election. The
 * first refusal from a standing queue begins an overload. Then only a short queue is admitted,
 * until the refusals have ended.
 *
 * <p>Not thread-safe, except for {@link #mayRefuse}.
 */
public final class QueueLimit {
  /** The length of a short queue in addition to its answers. It lets groups share a node evenly. */
  private static final int MIN_LENGTH = 4;

  /** A queue stands after this many periods. */
  private static final int STANDING_PERIODS = 2;

  /** An overload ends after two periods without a refusal, and at the earliest after this time. */
  private final long minCalmNanos;

  /** The wait in a short queue, and the least length of a period. */
  private long shortNanos;

  private long periodStart;
  private long answersInPeriod;

  /** The answers per nanosecond in the last period, and in the one before. */
  private double lastRate;

  private double earlierRate;

  /** The ends of periods since the last short wait. The first one ends a part of a period. */
  private volatile int endsSinceShortWait;

  private volatile boolean isOverloaded;
  private long refusedAt;

  /** The refusal for the present period. Cached, since its text is expensive to build. */
  private @Nullable ProposeResult refusal;

  public QueueLimit(long shortNanos, long minCalmNanos, long now) {
    this.minCalmNanos = minCalmNanos;
    this.shortNanos = shortNanos;
    this.periodStart = now;
  }

  public void setShortNanos(long nanos) {
    shortNanos = nanos;
  }

  /** Returns the better of the last two rates, so that one pause begins no overload. */
  private double rate() {
    return Math.max(lastRate, earlierRate);
  }

  private boolean isStanding() {
    return endsSinceShortWait > STANDING_PERIODS;
  }

  /** Whether the group answers this many proposals in a short time, as far as it has shown. */
  public boolean isShort(long waiting) {
    double usual = (lastRate + earlierRate) / 2 * shortNanos;
    return waiting < MIN_LENGTH + Math.max(usual, (double) answersInPeriod);
  }

  /** Whether the group has answered nothing for longer than it takes to end an overload. */
  public boolean isSilent(long now) {
    return now - periodStart > shortNanos + calmNanos();
  }

  private long calmNanos() {
    return Math.max(2 * shortNanos, minCalmNanos);
  }

  /** Whether {@link #admits} can return false. Thread: any. */
  public boolean mayRefuse() {
    return isOverloaded || isStanding();
  }

  /**
   * Returns whether a further proposal may wait. If not, the caller calls {@link #refused}.
   *
   * @param longestNanos the longest expected wait that begins no overload
   */
  public boolean admits(long waiting, long longestNanos, long now) {
    if (isOverloaded && now - refusedAt >= calmNanos()) {
      isOverloaded = false;
    }
    return isOverloaded
        ? isShort(waiting)
        : !isStanding() || waiting < MIN_LENGTH + rate() * longestNanos;
  }

  /** Notes that the queue does not stand: it is empty, or a proposal has waited only briefly. */
  void flows() {
    if (endsSinceShortWait != 0) { // Saves a volatile write for most proposals.
      endsSinceShortWait = 0;
    }
  }

  /** Notes a refusal by this limit, or by a bound of count or bytes. */
  public void refused(long now) {
    isOverloaded |= isStanding();
    refusedAt = now;
  }

  /** Returns the result of a proposal that {@link #admits} has refused. */
  public ProposeResult refusal(GroupKey group, Labels labels) {
    if (refusal == null) {
      refusal =
          ProposeResult.of(
              Status.OVERLOADED,
              group.describe(labels)
                  + " answers "
                  + Math.round(rate() * TimeUnit.SECONDS.toNanos(1))
                  + " proposals of this sender per second, and gets more. Propose fewer, or wait"
                  + " with awaitRoom");
    }
    return refusal;
  }

  /**
   * Counts proposals that the group has executed.
   *
   * @param waitedNanos the wait of the last of them
   */
  public void answered(int count, long waitedNanos, long now) {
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
      flows();
    }
  }
}

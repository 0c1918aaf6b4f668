package io.github.skywalker.paxos.group;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.RequestBounds;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Refuses proposals of one group that would wait too long, because more are proposed than answered
 * (Rule Q7). A longer queue has no advantage: its proposals only fill the memory, and the node then
 * answers fewer of them.
 *
 * <p>The limit is the group's rate of answers multiplied by the longest allowed wait. It applies
 * only if the queue stays above it for some time, which allows bursts. It does not apply while the
 * node has few waiting proposals, or while the group answers none, for example without a master.
 *
 * <p>The proposals of sessions have their numbers already, so a refusal would only repeat them.
 * Their senders are told to slow down instead: see {@link #isBusy}.
 *
 * <p>Thread: any.
 */
final class WaitLimit {

  /** The longest allowed wait of a proposal, in addition to four round trips to a majority. */
  static final long LONGEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** As long as fewer proposals of all groups wait on the node, none is refused. */
  static final int FREE_ON_NODE = 8192;

  /** After a longer wait, a group is busy even if few proposals wait on the node. */
  static final long SLOW_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The least limit of a group. */
  private static final int FREE_IN_GROUP = 16;

  /** The period for which answers are counted. */
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The time for which the queue may be too long before proposals are refused. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** For this long after a refusal, no burst above the limit is allowed. */
  private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** In one period, the estimated rate falls at most to this share of its former value. */
  private static final double KEPT_RATE = 0.9;

  /** The distance to the other nodes. */
  interface Distance {
    /** Returns the time until a majority of the nodes can have answered. */
    long roundTripNanos();
  }

  private final int group;
  private final RequestBounds ofNode;
  private final Distance distance;

  /** The answers in the present period, and its start. Guarded by this object. */
  private long answers;

  private long periodStart;

  /** The answers per nanosecond. Guarded by this object. */
  private double rate;

  private volatile int limit = Integer.MAX_VALUE;
  private volatile long lastAnswer;

  /** When the queue was last short enough, and when a proposal was last refused. */
  private volatile long lastShort;

  private volatile long lastRefusal;

  /** The refusal for the present period; null before its first use. Its text is expensive. */
  private volatile @Nullable ProposeResult refusal;

  /**
   * Creates the limit of a group.
   *
   * @param ofNode counts the waiting proposals of all groups of the node
   */
  WaitLimit(int group, RequestBounds ofNode, Distance distance, long now) {
    this.group = group;
    this.ofNode = ofNode;
    this.distance = distance;
    this.periodStart = now;
    this.lastAnswer = now - CALM_NANOS;
    this.lastShort = now;
    this.lastRefusal = now - CALM_NANOS;
  }

  /**
   * Returns whether one more proposal may wait.
   *
   * @param waiting the number of proposals of the group that wait
   */
  boolean admits(int waiting, long now) {
    if (waiting <= limit) {
      lastShort = now;
      return true;
    }
    if (ofNode.taken() < FREE_ON_NODE || now - lastAnswer > BURST_NANOS) {
      return true;
    }
    if (now - lastShort <= BURST_NANOS && now - lastRefusal > CALM_NANOS) {
      return true;
    }
    lastRefusal = now;
    return false;
  }

  /**
   * Returns whether the wait of an answered proposal shows a queue that is too long. A sender
   * doubles its window until it learns of that, so half of {@link #FREE_ON_NODE} counts as many.
   * Rule Q17.
   */
  boolean isBusy(long waitedNanos) {
    if (waitedNanos <= LONGEST_WAIT_NANOS) {
      return false;
    }
    long queued = waitedNanos - 4 * distance.roundTripNanos();
    return queued > SLOW_WAIT_NANOS
        || (queued > LONGEST_WAIT_NANOS && ofNode.taken() >= FREE_ON_NODE / 2);
  }

  /** Returns the answer to a proposal for which {@link #admits} has returned false. */
  ProposeResult refusal() {
    ProposeResult known = refusal;
    return known != null ? known : describe();
  }

  private synchronized ProposeResult describe() {
    ProposeResult described =
        ProposeResult.of(
            Status.OVERLOADED,
            "group "
                + group
                + " answers "
                + Math.round(rate * TimeUnit.SECONDS.toNanos(1))
                + " proposals per second, and more than "
                + limit
                + " proposals are waiting");
    refusal = described;
    return described;
  }

  /** Whether the group answers this many proposals in a short time, as far as it has shown. */
  boolean isShort(int waiting) {
    int measured = limit;
    return waiting < (measured == Integer.MAX_VALUE ? FREE_IN_GROUP : measured);
  }

  /** Counts proposals of the group that are answered. */
  synchronized void answered(int count, long now) {
    answers += count;
    lastAnswer = now;
    long period = now - periodStart;
    if (period < PERIOD_NANOS) {
      return;
    }
    rate = Math.max((double) answers / period, KEPT_RATE * rate);
    answers = 0;
    periodStart = now;
    long longest = LONGEST_WAIT_NANOS + 4 * distance.roundTripNanos();
    limit = (int) Math.min(Integer.MAX_VALUE, Math.max(FREE_IN_GROUP, rate * longest));
    refusal = null;
  }
}

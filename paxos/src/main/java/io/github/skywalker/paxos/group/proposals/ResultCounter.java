package io.github.skywalker.paxos.group.proposals;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.DurationCounter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the results of the proposals of all groups of a node, and passes each result to the
 * observer of the user. The results of one value are counted together, because that costs much less
 * than counting each of them.
 *
 * <p>Thread: any.
 */
public final class ResultCounter {

  private final NodeObserver observer;
  private final Map<Status, LongAdder> results = new EnumMap<>(Status.class);
  private final DurationCounter latency = new DurationCounter();

  /** Creates the counter of a node. */
  public ResultCounter(NodeObserver observer) {
    this.observer = observer;
    for (Status status : Status.values()) {
      results.put(status, new LongAdder());
    }
  }

  /** Counts a proposal that was refused immediately. */
  public void refused(ProposeResult result) {
    add(result.status(), 1);
  }

  /**
   * Begins to count results of accepted proposals.
   *
   * @param now the time at which the results are ready
   */
  Batch begin(long now) {
    return new Batch(now);
  }

  /**
   * Results that are counted together. Most of them have the same status and nearly the same
   * latency, so the shared counters are changed only a few times. Thread: one at a time.
   */
  final class Batch {

    private final long now;
    private Status status = Status.OK;
    private long count;
    private int bucket;
    private long nanos;

    private Batch(long now) {
      this.now = now;
    }

    /** Counts the result of some proposals; the totals contain it after {@link #end}. */
    void add(Status of, long submittedNanos, int proposals) {
      long time = Math.max(0, now - submittedNanos);
      int next = DurationCounter.bucketOf(time);
      if (of != status || next != bucket) {
        end();
        status = of;
        bucket = next;
      }
      count += proposals;
      nanos += proposals * time;
    }

    /** Adds the results to the totals. */
    void end() {
      if (count > 0) {
        ResultCounter.this.add(status, count);
        latency.add(bucket, count, nanos);
        count = 0;
        nanos = 0;
      }
    }
  }

  private void add(Status status, long count) {
    LongAdder sum = results.get(status);
    if (sum != null) {
      sum.add(count);
    }
  }

  /** Whether there is an observer. If not, the caller need not measure the time of each result. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  boolean isObserved() {
    return observer != NodeObserver.NONE;
  }

  /** Passes a result to the observer. */
  void tellObserver(int group, Status status, long nanos) {
    observer.answered(group, status, Duration.ofNanos(nanos));
  }

  /** Returns the totals so far. */
  public NodeStatistics.Proposals totals() {
    Map<Status, Long> sums = new EnumMap<>(Status.class);
    results.forEach((status, count) -> sums.put(status, count.sum()));
    return new NodeStatistics.Proposals(sums, latency.durations());
  }
}

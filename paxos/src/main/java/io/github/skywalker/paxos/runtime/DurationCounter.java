package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.NodeStatistics.Durations;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts durations in a histogram. Each bucket is twice as wide as the one before. Thread: any. */
public final class DurationCounter {

  /** The limit of the first bucket: 0.125 ms. */
  private static final long FIRST_NANOS = 125_000;

  /** The number of buckets with a limit. The last of these limits is 16.384 s. */
  private static final int LIMITED = 18;

  private final LongAdder[] buckets =
      Stream.generate(LongAdder::new).limit(LIMITED + 1).toArray(LongAdder[]::new);
  private final LongAdder totalNanos = new LongAdder();

  /** Returns the index of the bucket for a duration. */
  public static int bucketOf(long nanos) {
    int doublings = Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, nanos - 1) / FIRST_NANOS);
    return Math.min(doublings, LIMITED);
  }

  /** Counts one duration. */
  public void add(long nanos) {
    add(bucketOf(nanos), 1, nanos);
  }

  /**
   * Counts several durations in the same bucket.
   *
   * @param nanos the sum of the durations
   */
  public void add(int bucket, long count, long nanos) {
    buckets[bucket].add(count);
    totalNanos.add(nanos);
  }

  /** Returns the durations that were counted so far. */
  public Durations durations() {
    SortedMap<Duration, Long> upTo = new TreeMap<>();
    long count = 0;
    for (int i = 0; i < LIMITED; i++) {
      count += buckets[i].sum();
      upTo.put(Duration.ofNanos(FIRST_NANOS << i), count);
    }
    count += buckets[LIMITED].sum();
    return new Durations(upTo, count, Duration.ofNanos(totalNanos.sum()));
  }
}

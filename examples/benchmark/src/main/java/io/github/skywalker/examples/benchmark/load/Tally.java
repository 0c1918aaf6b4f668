package io.github.skywalker.examples.benchmark.load;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Counts the results of a load. Thread: any. */
final class Tally {

  /** The longest latency that is recorded. Longer ones count as this value. */
  static final long LONGEST_NANOS = 3_600_000_000_000L;

  private final Recorder proposals = new Recorder(LONGEST_NANOS, Sample.DIGITS);
  private final Recorder reads = new Recorder(LONGEST_NANOS, Sample.DIGITS);
  private final LongAdder errors = new LongAdder();
  private final AtomicLongArray done;
  private final AtomicLongArray unknown;

  Tally(int groups) {
    this.done = new AtomicLongArray(groups);
    this.unknown = new AtomicLongArray(groups);
  }

  /**
   * Counts the end of an operation.
   *
   * @param nanos the latency, from the start of the operation, or from its scheduled start in the
   *     open loop
   */
  void count(int group, boolean read, Target.Fate fate, long nanos) {
    long latency = Math.min(Math.max(nanos, 0), LONGEST_NANOS);
    if (fate != Target.Fate.DONE) {
      errors.increment();
      if (!read && fate == Target.Fate.UNKNOWN) {
        unknown.incrementAndGet(group);
      }
    } else if (read) {
      reads.recordValue(latency);
    } else {
      proposals.recordValue(latency);
      done.incrementAndGet(group);
    }
  }

  /** Returns the measurements since the last call. */
  Sample take() {
    Histogram proposed = proposals.getIntervalHistogram();
    Histogram read = reads.getIntervalHistogram();
    return new Sample(proposed, read, errors.sumThenReset(), 0, 0);
  }

  /** Returns the totals since the start. */
  LoadTotals answers() {
    return new LoadTotals(copy(done), copy(unknown));
  }

  private static long[] copy(AtomicLongArray from) {
    long[] copy = new long[from.length()];
    Arrays.setAll(copy, from::get);
    return copy;
  }
}

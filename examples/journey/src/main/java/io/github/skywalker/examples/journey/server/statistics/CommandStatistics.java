package io.github.skywalker.examples.journey.server.statistics;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.server.wire.Reply;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** The numbers and times of the executions of one command. Thread: any. */
public final class CommandStatistics {
  /** The histogram has this range, as that of Redis has, and counts longer times at its end. */
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long RESOLUTION_NANOS = 128;

  private final AtomicHistogram times = new AtomicHistogram(RESOLUTION_NANOS, MAX_NANOS, 2);
  private final AtomicLong totalNanos = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();

  CommandStatistics() {}

  public void executed(long nanos) {
    times.recordValue(Longs.constrainToRange(nanos, 0, MAX_NANOS));
    totalNanos.addAndGet(nanos);
  }

  /** Counts a command that was refused without an execution. */
  public void rejected() {
    rejected.incrementAndGet();
  }

  /** Counts an execution that has ended with an error. */
  public void failed() {
    failed.incrementAndGet();
  }

  long calls() {
    return times.getTotalCount();
  }

  boolean hasCounts() {
    return calls() > 0 || rejected.get() > 0 || failed.get() > 0;
  }

  /** Returns the value for the section "Commandstats" of INFO. */
  String describeCalls() {
    long calls = calls();
    long nanos = totalNanos.get();
    return String.format(
        Locale.ROOT,
        "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
        calls,
        nanos / 1000,
        calls == 0 ? 0 : nanos / 1000.0 / calls,
        rejected.get(),
        failed.get());
  }

  /** Returns the value for the section "Latencystats" of INFO, in microseconds. */
  String describeTimes() {
    Histogram copy = copyTimes();
    return String.format(
        Locale.ROOT,
        "p50=%.3f,p99=%.3f,p99.9=%.3f",
        copy.getValueAtPercentile(50) / 1000.0,
        copy.getValueAtPercentile(99) / 1000.0,
        copy.getValueAtPercentile(99.9) / 1000.0);
  }

  /** Returns the part of LATENCY HISTOGRAM: the number of calls up to each power of two. */
  Reply histogram() {
    Histogram copy = copyTimes();
    Map<Long, Long> callsUpTo = new TreeMap<>();
    for (long nanos = 1024, before = 0; before < copy.getTotalCount(); nanos *= 2) {
      long calls = copy.getCountBetweenValues(0, nanos - 1);
      if (calls > before) {
        callsUpTo.put(nanos / 1000, calls);
      }
      before = calls;
    }
    return to -> {
      to.map(2);
      to.bulk("calls");
      to.number(copy.getTotalCount());
      to.bulk("histogram_usec");
      to.map(callsUpTo.size());
      callsUpTo.forEach((micros, calls) -> {
        to.number(micros);
        to.number(calls);
      });
    };
  }

  /** Copies count by count, because queries of a histogram can fail if it changes meanwhile. */
  private Histogram copyTimes() {
    Histogram copy = new Histogram(RESOLUTION_NANOS, MAX_NANOS, 2);
    for (long nanos = 0; nanos <= MAX_NANOS; nanos = times.nextNonEquivalentValue(nanos)) {
      long count = times.getCountAtValue(nanos);
      if (count > 0) {
        copy.recordValueWithCount(nanos, count);
      }
    }
    return copy;
  }
}

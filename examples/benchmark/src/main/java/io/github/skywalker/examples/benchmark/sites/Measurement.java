package io.github.skywalker.examples.benchmark.sites;

import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * The result of one load on a cluster.
 *
 * @param latencies those of the successful calls, in nanoseconds
 * @param failures the number of calls without success
 * @param seconds the measured time
 * @param link the round trips of the relay during the load, in nanoseconds
 * @param masterStayed whether the first node was still the master afterwards
 */
public record Measurement(
    Histogram latencies, long failures, double seconds, Histogram link, boolean masterStayed) {

  static final double NANOS_PER_MILLI = 1e6;

  /** The share of the offered calls that a system must answer to count as keeping up. */
  private static final double LEAST_SHARE = 0.9;

  double perSecond() {
    return latencies.getTotalCount() / seconds;
  }

  /** Formats the median and the 99th percentile of the latencies, as multiples of a unit. */
  String percentiles(double unitNanos) {
    return percentiles(latencies, unitNanos);
  }

  static String percentiles(Histogram nanos, double unitNanos) {
    if (nanos.getTotalCount() == 0) {
      return "no answer";
    }
    return String.format(
        Locale.ROOT,
        "%.2f, %.2f",
        nanos.getValueAtPercentile(50) / unitNanos,
        nanos.getValueAtPercentile(99) / unitNanos);
  }

  /** Returns a suffix for the figures that names their flaws; empty if they have none. */
  String flaws() {
    return (failures == 0 ? "" : " (" + failures + " failed)")
        + (masterStayed ? "" : " (the master changed)");
  }

  /** Like {@link #flaws()}, and also names a rate of answers that is far below the offered one. */
  String flaws(long offeredRate) {
    boolean keptUp = latencies.getTotalCount() + 1 >= LEAST_SHARE * offeredRate * seconds;
    return flaws()
        + (keptUp ? "" : String.format(Locale.ROOT, " (only %,.0f a second)", perSecond()));
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%,d calls, %,.0f a second; p50, p99 ms: %s; of the link: %s%s",
        latencies.getTotalCount(),
        perSecond(),
        percentiles(NANOS_PER_MILLI),
        percentiles(link, NANOS_PER_MILLI),
        flaws());
  }
}

package io.github.skywalker.examples.benchmark.limit;

import java.util.Locale;

/**
 * The limits of the machine for a workload: the lowest latency and the highest throughput that
 * three replicas can reach.
 *
 * <ul>
 *   <li>For each acknowledged operation, a message has crossed loopback to a peer and back, and the
 *       peer has synced the operation while the two others sync, too. So the lowest latency is the
 *       sum of a sync and a round trip, both as medians.
 *   <li>Each operation in flight takes at least this time. So the throughput is at most window /
 *       (sync + round trip). This formula uses means, because pauses of the machine reduce the
 *       throughput but do not affect a median. It assumes that all operations in flight are synced
 *       together.
 *   <li>For each batch, the processors perform three appends, and two exchanges of a batch and an
 *       answer. The load generator creates and counts each operation. So the throughput is at most
 *       the number of processors / processor time per operation.
 * </ul>
 *
 * <p>The lower of the two throughputs is the limit.
 *
 * @param sync the time to append and sync a batch with all operations in flight, while two other
 *     writers do the same
 * @param busySync the same measurement during a {@link ProcessorLoad}, which shows how much the
 *     latency varies while the processors are busy
 * @param roundTrip the time to send a batch over loopback and to receive a short answer
 * @param appendCpuNanos the processor time to append and sync a batch
 * @param exchangeCpuNanos the processor time of an exchange, at both ends
 * @param operationCpuNanos the processor time of the load generator for each operation
 */
public record Limit(
    int window,
    int processors,
    Times sync,
    Times busySync,
    Times roundTrip,
    double appendCpuNanos,
    double exchangeCpuNanos,
    double operationCpuNanos) {

  /** The formula, as it is printed with the results. */
  static final String FORMULA =
      "highest throughput = min(window / (sync + round trip, means), processors / cpu);"
          + " lowest latency = sync + round trip (medians);"
          + " cpu = (3 appends + 2 exchanges) / window + load generator";

  private static final int APPENDS = 3;
  private static final int EXCHANGES = 2;
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * The durations of an operation, in nanoseconds. All are 0 if nothing was measured.
   *
   * @param max the longest duration
   */
  public record Times(double p50, double p99, double max, double mean) {

    /** Returns how often the operation can be repeated in a second; 0 if nothing was measured. */
    double perSecond() {
      return mean == 0 ? 0 : NANOS_PER_SECOND / mean;
    }

    /** Returns the ratio of the 99th percentile to the median. */
    public double spread() {
      return p99 / p50;
    }
  }

  public double leastLatencyNanos() {
    return sync.p50 + roundTrip.p50;
  }

  public double cpuNanos() {
    return (APPENDS * appendCpuNanos + EXCHANGES * exchangeCpuNanos) / window + operationCpuNanos;
  }

  public double mostPerSecond() {
    double byLatency = window / (sync.mean + roundTrip.mean);
    double byProcessor = processors / cpuNanos();
    return NANOS_PER_SECOND * Math.min(byLatency, byProcessor);
  }

  /** Formats the limit for people. */
  public String show() {
    return String.format(
        Locale.ROOT,
        "three writers that sync at the same time: %,.0f appends/s each, p50 %.0f µs, p99 %.0f µs,"
            + " max %.0f µs%n"
            + "the same with busy processors: p50 %.0f µs, p99 %.0f µs, max %.0f µs%n"
            + "loopback round trip: p50 %.0f µs, p99 %.0f µs%n"
            + "processor time: %.1f µs for an append, %.1f µs for an exchange, %.2f µs for the load"
            + " generator per operation%n"
            + "%s%n"
            + "with %d in flight on %d processors: lowest latency %.0f µs, processor time %.2f µs"
            + " per operation, highest throughput %,.0f/s",
        sync.perSecond(),
        sync.p50 / 1e3,
        sync.p99 / 1e3,
        sync.max / 1e3,
        busySync.p50 / 1e3,
        busySync.p99 / 1e3,
        busySync.max / 1e3,
        roundTrip.p50 / 1e3,
        roundTrip.p99 / 1e3,
        appendCpuNanos / 1e3,
        exchangeCpuNanos / 1e3,
        operationCpuNanos / 1e3,
        FORMULA,
        window,
        processors,
        leastLatencyNanos() / 1e3,
        cpuNanos() / 1e3,
        mostPerSecond());
  }
}

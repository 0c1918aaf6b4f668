package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.Limit;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.Pauses;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param sample all measurements
 * @param seconds the duration of the measurement
 * @param pauses the pauses that the system did not cause
 * @param measuredLimit the limits of the machine, measured before and after the load; null if they
 *     were left out
 */
record Result(
    String system,
    Workload work,
    Sample sample,
    double seconds,
    Pauses pauses,
    @Nullable Limit measuredLimit) {

  private static final double[] SHOWN = {50, 90, 99, 99.9, 99.99, 100};
  private static final double BITS_PER_MEGABIT = 1e6;

  /** Returns the limits of the machine, which must have been measured. */
  Limit limit() {
    return Objects.requireNonNull(measuredLimit);
  }

  double perSecond() {
    return (sample.proposals().getTotalCount() + sample.reads().getTotalCount()) / seconds;
  }

  private double latency(Histogram of, double percentile) {
    return of.getValueAtPercentile(percentile) / 1e3;
  }

  private long operations() {
    return sample.proposals().getTotalCount() + sample.reads().getTotalCount();
  }

  private long allocatedPerOperation() {
    return sample.allocatedBytes() / Math.max(1, operations());
  }

  /** Returns all figures by name. Strings include their quotes. */
  Map<String, String> fields() {
    Histogram proposals = sample.proposals();
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("system", quote(system));
    fields.put("mode", quote(work.mode().toString()));
    fields.put("groups", String.valueOf(work.groups()));
    fields.put("valueBytes", String.valueOf(work.valueBytes()));
    fields.put("window", String.valueOf(work.window()));
    fields.put("sync", String.valueOf(work.sync()));
    fields.put("opsPerSec", number(perSecond()));
    fields.put("p50us", number(latency(proposals, 50)));
    fields.put("p99us", number(latency(proposals, 99)));
    fields.put("p999us", number(latency(proposals, 99.9)));
    fields.put("maxus", number(latency(proposals, 100)));
    fields.put("ops", String.valueOf(operations()));
    fields.put("errors", String.valueOf(sample.errors()));
    fields.put("proposeAt", quote(work.proposeAt().toString()));
    fields.put("storage", quote(work.storage().toString()));
    fields.put("rate", String.valueOf(work.rate()));
    fields.put("reads", String.valueOf(work.reads()));
    fields.put("readConsistency", quote(work.consistency().toString()));
    fields.put("readP50us", number(latency(sample.reads(), 50)));
    fields.put("readP99us", number(latency(sample.reads(), 99)));
    fields.put("cpuUsPerOp", number(sample.cpuNanos() / 1e3 / Math.max(1, operations())));
    fields.put("hiccupMaxUs", number(pauses.machineNanos() / 1e3));
    fields.put("diskMaxUs", number(pauses.diskNanos() / 1e3));
    Limit limit = measuredLimit;
    if (limit != null) {
      fields.put("limitOpsPerSec", number(limit.mostPerSecond()));
      fields.put("ofLimit", number(perSecond() / limit.mostPerSecond()));
      fields.put("leastLatencyUs", number(limit.leastLatencyNanos() / 1e3));
      fields.put("syncP50us", number(limit.sync().p50() / 1e3));
      fields.put("syncP99us", number(limit.sync().p99() / 1e3));
      fields.put("syncMaxUs", number(limit.sync().max() / 1e3));
      fields.put("busySyncP50us", number(limit.busySync().p50() / 1e3));
      fields.put("busySyncP99us", number(limit.busySync().p99() / 1e3));
      fields.put("roundTripUs", number(limit.roundTrip().p50() / 1e3));
    }
    fields.put("allocatedBytesPerOp", String.valueOf(allocatedPerOperation()));
    return fields;
  }

  private static String quote(String word) {
    return "\"" + word + "\"";
  }

  private static String number(double value) {
    return value >= 100 || value == 0
        ? String.valueOf(Math.round(value))
        : String.format(Locale.ROOT, "%.3f", value);
  }

  String json() {
    return json(fields());
  }

  static String json(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(field -> quote(field.getKey()) + ":" + field.getValue())
        .collect(Collectors.joining(",", "{", "}"));
  }

  /** Formats the result for people. */
  String table() {
    Limit limit = limit();
    StringBuilder table = new StringBuilder();
    line(
        table,
        "%,.0f/s, %.1f Mbit/s of values, %,d operations, %d errors, %.2f µs of processor time each",
        perSecond(),
        perSecond() * work.valueBytes() * Byte.SIZE / BITS_PER_MEGABIT,
        operations(),
        sample.errors(),
        sample.cpuNanos() / 1e3 / Math.max(1, operations()));
    line(table, "%,d bytes allocated for each operation", allocatedPerOperation());
    line(table, "%10s %12s%s", "percentile", "latency µs", work.reads() > 0 ? "      read µs" : "");
    for (double percentile : SHOWN) {
      String read = work.reads() > 0 ? column(sample.reads(), percentile) : "";
      line(table, "%10s%s%s", percentile, column(sample.proposals(), percentile), read);
    }
    line(
        table,
        "longest pause of the machine or JVM: %.1f ms; longest sync of a separate writer: %.1f ms",
        pauses.machineNanos() / 1e6,
        pauses.diskNanos() / 1e6);
    boolean hasProposals = sample.proposals().getTotalCount() > 0;
    line(
        table,
        "%.2f of the highest throughput, %,.0f/s%s",
        perSecond() / limit.mostPerSecond(),
        limit.mostPerSecond(),
        hasProposals ? medianAndLimit() : "");
    if (work.sync()) {
      line(
          table,
          "p99/p50%s of syncs alone: %.1f, with busy processors: %.1f",
          hasProposals ? String.format(Locale.ROOT, ": %.1f;", proposalSpread()) : "",
          limit.sync().spread(),
          limit.busySync().spread());
    } else {
      line(table, "No syncs, because the logs were in memory.");
    }
    return table.toString();
  }

  /** Formats a latency; "-" if there were no operations. */
  private String column(Histogram of, double percentile) {
    return of.getTotalCount() == 0
        ? String.format(Locale.ROOT, " %12s", "-")
        : String.format(Locale.ROOT, " %12.1f", latency(of, percentile));
  }

  private String medianAndLimit() {
    Limit limit = limit();
    return String.format(
        Locale.ROOT,
        "; p50 is %.1f times the lowest latency, %.0f µs",
        latency(sample.proposals(), 50) * 1e3 / limit.leastLatencyNanos(),
        limit.leastLatencyNanos() / 1e3);
  }

  private double proposalSpread() {
    return latency(sample.proposals(), 99) / latency(sample.proposals(), 50);
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void line(StringBuilder to, String format, Object... arguments) {
    to.append(String.format(Locale.ROOT, format, arguments)).append(System.lineSeparator());
  }
}

package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.NodeStatistics.Durations;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The figures of the last minutes, for the charts. They are kept here, so that a browser can load
 * the page again without losing them. Thread: the one of the server.
 */
final class History {

  /** The time for which figures are kept. */
  static final Duration KEPT = Duration.ofMinutes(15);

  /**
   * The figures of a node since the sample before. They are null if no proposal was made, or if the
   * node was started in between.
   *
   * @param rate the number of writes per second
   * @param median the median time of a proposal, in milliseconds
   * @param slow the time in milliseconds that 99% of the proposals did not exceed
   * @param lag the number of instances by which the node is behind, in the group where it is
   *     highest
   * @param logBytes the size of the log
   * @param background the part of the time in which each kind of background work has run
   */
  record Figures(
      @Nullable Double rate,
      @Nullable Double median,
      @Nullable Double slow,
      long lag,
      long logBytes,
      Map<BackgroundJob, Double> background) {

    List<@Nullable Object> values() {
      return Arrays.asList(rate, median, slow, lag, logBytes);
    }
  }

  private record Sample(long number, long atMillis, Map<Integer, Figures> nodes) {}

  private record Earlier(long nanos, NodeReport report) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private final Map<Integer, Earlier> earlier = new HashMap<>();
  private long lastNumber;

  /**
   * Adds the reports of the nodes that have answered.
   *
   * @param atMillis the time of day
   * @param nanos a monotonic time
   * @return the figures of each node
   */
  Map<Integer, Figures> add(long atMillis, long nanos, List<NodeReport> reports) {
    Map<Integer, Figures> figures = new LinkedHashMap<>();
    Map<Integer, Earlier> now = new HashMap<>();
    for (NodeReport report : reports) {
      int node = report.node().nodeId();
      figures.put(node, figures(report, nanos, earlier.get(node)));
      now.put(node, new Earlier(nanos, report));
    }
    earlier.clear();
    earlier.putAll(now);
    samples.addLast(new Sample(++lastNumber, atMillis, figures));
    while (samples.getFirst().atMillis < atMillis - KEPT.toMillis()) {
      samples.removeFirst();
    }
    return figures;
  }

  private static Figures figures(NodeReport report, long nanos, @Nullable Earlier before) {
    var groups = report.statistics().groups();
    long lag = groups.maxLearningLag() + groups.maxApplyingLag();
    long logBytes = report.statistics().log().sizeBytes();
    // A node that was started again counts from 0.
    if (before == null || report.uptime().compareTo(before.report.uptime()) < 0) {
      return new Figures(null, null, null, lag, logBytes, Map.of());
    }
    double seconds = (nanos - before.nanos) / 1e9;
    long done = executed(report) - executed(before.report);
    Durations from = before.report.statistics().proposals().latency();
    Durations to = report.statistics().proposals().latency();
    Map<BackgroundJob, Double> background = new EnumMap<>(BackgroundJob.class);
    report
        .statistics()
        .background()
        .forEach((kind, job) -> {
          Duration earlier =
              before.report.statistics().background().getOrDefault(kind, job).worked();
          background.put(kind, job.worked().minus(earlier).toNanos() / 1e9 / seconds);
        });
    return new Figures(
        done / seconds,
        quantile(from, to, 0.5),
        quantile(from, to, 0.99),
        lag,
        logBytes,
        background);
  }

  private static long executed(NodeReport report) {
    return report.statistics().proposals().writes();
  }

  /**
   * Returns the time in milliseconds that a part of the durations between two reports did not
   * exceed; null if there are none. It is interpolated between two limits of the histogram.
   */
  static @Nullable Double quantile(Durations from, Durations to, double part) {
    long count = to.count() - from.count();
    if (count <= 0) {
      return null;
    }
    double wanted = part * count;
    double lower = 0;
    long below = 0;
    for (Map.Entry<Duration, Long> limit : to.upTo().entrySet()) {
      double upper = limit.getKey().toNanos() / 1e6;
      long within = limit.getValue() - from.upTo().getOrDefault(limit.getKey(), 0L);
      if (within >= wanted) {
        return lower + (upper - lower) * (wanted - below) / Math.max(1, within - below);
      }
      lower = upper;
      below = within;
    }
    return lower; // Longer than the highest limit.
  }

  /** Returns the samples with a higher number than the given one, for JSON. */
  List<Object> since(long number) {
    List<Object> found = new ArrayList<>();
    for (Sample sample : samples) {
      if (sample.number > number) {
        Map<String, Object> nodes = new LinkedHashMap<>();
        sample.nodes.forEach((node, figures) -> nodes.put(node.toString(), figures.values()));
        found.add(Map.of("number", sample.number, "at", sample.atMillis, "nodes", nodes));
      }
    }
    return found;
  }
}

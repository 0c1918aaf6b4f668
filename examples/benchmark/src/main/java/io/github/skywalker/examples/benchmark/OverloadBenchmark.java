package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.OpenLoop;
import io.github.skywalker.examples.benchmark.load.OpenLoop.Measured;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.LocalNode;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Offers a cluster more proposals than it can carry. First searches the highest rate at which
 * nearly all proposals are answered. Then offers multiples of this rate, in turn for several
 * rounds.
 */
final class OverloadBenchmark {

  private static final Duration LONGEST_ELECTION = Duration.ofMinutes(5);
  private static final Duration LONGEST_LAG = Duration.ofMinutes(2);

  /** The time between two checks whether all groups are served. */
  private static final Duration LOOK = Duration.ofMillis(50);

  private static final long CHECKPOINT_BYTES = 16 << 20;
  private static final long KEPT_INSTANCES = 100;

  /**
   * The result of a measurement.
   *
   * @param offered the proposals per second that were offered
   * @param answered the proposals per second that were executed
   * @param unavailable the highest number of groups that a node could not serve at the same time
   * @param elections the number of changes of masters
   */
  record Point(
      double offered,
      double answered,
      double medianMillis,
      double p99Millis,
      double refusalMicros,
      int unavailable,
      long elections) {}

  private final Workload work;
  private final List<Double> levels;
  private final double share;
  private final int rounds;
  private final PrintStream out;
  private final List<LocalNode> nodes = new ArrayList<>();
  private LoadTotals totals;

  /**
   * Creates a measurement.
   *
   * @param work the groups, the size of values, and the warm-up and duration of each measurement
   * @param levels the offered rates, as multiples of the highest rate that the cluster can carry
   * @param share the share of all processors that the load generators use
   * @param out receives a line for each measurement, and the medians
   */
  OverloadBenchmark(Workload work, List<Double> levels, double share, int rounds, PrintStream out) {
    if (rounds < 1) {
      throw new IllegalArgumentException("--rounds must be at least 1; got " + rounds);
    }
    if (!(share > 0 && share < 1)) {
      throw new IllegalArgumentException("--share must be between 0 and 1; got " + share);
    }
    if (levels.stream().anyMatch(level -> !(level > 0))) {
      throw new IllegalArgumentException("--levels must be positive; got " + levels);
    }
    this.work = work;
    this.levels = levels;
    this.share = share;
    this.rounds = rounds;
    this.out = out;
    this.totals = LoadTotals.none(work.groups());
  }

  /** Measures, and writes the chart. */
  void run(Path chart) throws IOException {
    Files.createDirectories(work.data());
    if (work.sync()) {
      LimitMeter.checkIsDisk(work.data());
    }
    Path directory = Files.createTempDirectory(work.data(), "overload-");
    List<Endpoint> endpoints = new ArrayList<>();
    try {
      List<Member> members = SkywalkerSystem.members();
      for (Member self : members) {
        Path own = directory.resolve("node-" + self.nodeId());
        LocalNode node = new LocalNode(self, members, work, own, OverloadBenchmark::withShortLog);
        nodes.add(node);
        endpoints.add(node);
      }
      Files.writeString(chart, OverloadChart.of(measure(endpoints)));
      out.println("the chart is in " + chart);
    } finally {
      Endpoints.close(endpoints);
      Run.delete(directory);
    }
  }

  /** Makes a group delete its log early. Otherwise, the log would need 50 GB in a minute. */
  private static GroupOptions.Builder withShortLog(GroupOptions.Builder options) {
    return options.checkpointBytes(CHECKPOINT_BYTES).keptInstances(KEPT_INSTANCES);
  }

  /** Returns the medians for each level. */
  private List<Point> measure(List<Endpoint> endpoints) throws IOException {
    double capacity = capacity(endpoints);
    out.printf(Locale.ROOT, "the cluster carries %,.0f proposals/s%n", capacity);
    TreeMap<Double, List<Point>> measured = new TreeMap<>();
    for (int round = 1; round <= rounds; round++) {
      for (double level : levels) {
        Point point = measure(endpoints, level * capacity);
        show(String.format(Locale.ROOT, "round %d, %4.1f times", round, level), point);
        measured.computeIfAbsent(level, each -> new ArrayList<>()).add(point);
      }
    }
    List<Point> medians = new ArrayList<>();
    measured.forEach((level, points) -> medians.add(median(points)));
    double best = medians.stream().mapToDouble(Point::answered).max().orElseThrow();
    int number = 0;
    for (double level : measured.keySet()) {
      Point median = medians.get(number++);
      show(String.format(Locale.ROOT, "median,  %4.1f times", level), median);
      out.printf(
          Locale.ROOT,
          "                     %s of the best rate%n",
          Figures.ratio(median.answered(), best));
    }
    return medians;
  }

  /** Returns the highest number of proposals per second that the cluster answers. */
  private double capacity(List<Endpoint> endpoints) throws IOException {
    return CapacitySearch.find((purpose, rate) -> {
      Point point = measure(endpoints, rate);
      show(purpose, point);
      return point.answered();
    });
  }

  private Point measure(List<Endpoint> endpoints, double rate) throws IOException {
    Endpoints.awaitLeaders(endpoints, work.groups(), LONGEST_ELECTION);
    List<OpenLoop> loads = new ArrayList<>();
    double ofEach = share * Runtime.getRuntime().availableProcessors() / nodes.size();
    for (LocalNode node : nodes) {
      List<Integer> led = node.ledGroups();
      if (!led.isEmpty()) {
        double part = rate * led.size() / work.groups();
        loads.add(new OpenLoop(node, led, work.groups(), work.valueBytes(), part, ofEach));
      }
    }
    long elections = elections();
    loads.forEach(OpenLoop::begin);
    int unavailable = watch(work.warmup());
    var _ = take(loads);
    long begun = System.nanoTime();
    unavailable = Math.max(unavailable, watch(work.duration()));
    Measured all = take(loads);
    double seconds = (System.nanoTime() - begun) / 1e9;
    elections = elections() - elections;
    LoadTotals answers = LoadTotals.none(work.groups());
    for (OpenLoop load : loads) {
      answers = answers.plus(load.finish());
    }
    totals = totals.plus(answers);
    Endpoints.check(endpoints, totals, LONGEST_LAG);
    return new Point(
        all.offered() / seconds,
        all.answered().getTotalCount() / seconds,
        all.answered().getValueAtPercentile(50) / 1e6,
        all.answered().getValueAtPercentile(99) / 1e6,
        all.refused().getValueAtPercentile(99) / 1e3,
        unavailable,
        elections);
  }

  /** Waits, and returns the highest number of groups that a node could not serve. */
  private int watch(Duration time) throws IOException {
    long end = System.nanoTime() + time.toNanos();
    int most = 0;
    while (System.nanoTime() - end < 0) {
      Waiting.sleep(LOOK);
      for (LocalNode node : nodes) {
        most = Math.max(most, node.unavailableGroups());
      }
    }
    return most;
  }

  private long elections() {
    return nodes.stream().mapToLong(LocalNode::electionsWon).sum();
  }

  private static Measured take(List<OpenLoop> loads) {
    return loads.stream().map(OpenLoop::take).reduce(Measured::plus).orElseThrow();
  }

  private static Point median(List<Point> points) {
    return new Point(
        median(points, Point::offered),
        median(points, Point::answered),
        median(points, Point::medianMillis),
        median(points, Point::p99Millis),
        median(points, Point::refusalMicros),
        points.stream().mapToInt(Point::unavailable).max().orElseThrow(),
        points.stream().mapToLong(Point::elections).sum());
  }

  private static double median(List<Point> points, ToDoubleFunction<Point> figure) {
    return Figures.median(points.stream().mapToDouble(figure));
  }

  private void show(String what, Point point) {
    out.printf(
        Locale.ROOT,
        "%s: offered %,9.0f/s, answered %,8.0f/s after %.1f ms (median), %.1f ms (p99);"
            + " refused within %.0f µs (p99); unavailable groups %d, new masters %d%n",
        what,
        point.offered(),
        point.answered(),
        point.medianMillis(),
        point.p99Millis(),
        point.refusalMicros(),
        point.unavailable(),
        point.elections());
  }
}

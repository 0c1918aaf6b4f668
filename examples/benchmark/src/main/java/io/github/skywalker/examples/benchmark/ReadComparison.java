package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.SystemUnderTest;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Compares the read consistencies. Measures them in turn for several rounds on one cluster, so that
 * all of them have the same JVM, masters and disturbances.
 */
final class ReadComparison {

  private static final Duration LONGEST_ELECTION = Duration.ofMinutes(5);
  private static final Duration LONGEST_LAG = Duration.ofMinutes(2);

  private final SystemUnderTest system;
  private final Workload work;
  private final int rounds;
  private final PrintStream out;
  private final Map<Workload.Consistency, List<Double>> perSecond =
      new EnumMap<>(Workload.Consistency.class);

  /**
   * Creates a comparison.
   *
   * @param work its warm-up and duration apply to each round; if it has no reads, all operations
   *     become reads
   * @param out receives a line for each measurement, and the medians
   */
  ReadComparison(SystemUnderTest system, Workload work, int rounds, PrintStream out) {
    if (rounds < 1) {
      throw new IllegalArgumentException("--rounds must be at least 1; got " + rounds);
    }
    this.system = system;
    this.work = work.reads() > 0 ? work : work.withReads(1, work.consistency());
    this.rounds = rounds;
    this.out = out;
  }

  /** Performs the comparison. Prints the throughput of each consistency relative to lease reads. */
  void run() throws IOException {
    Files.createDirectories(work.data());
    if (work.sync()) {
      LimitMeter.checkIsDisk(work.data());
    }
    Path directory = Files.createTempDirectory(work.data(), "reads-");
    try {
      List<Endpoint> endpoints = system.start(work, directory);
      try {
        compare(endpoints);
      } finally {
        Endpoints.close(endpoints);
      }
    } finally {
      Run.delete(directory);
    }
  }

  private void compare(List<Endpoint> endpoints) throws IOException {
    LoadTotals answers = LoadTotals.none(work.groups());
    for (int round = 0; round <= rounds; round++) { // Round 0 only warms up the JVM.
      for (Workload.Consistency consistency : Workload.Consistency.values()) {
        answers = answers.plus(measure(endpoints, consistency, round));
      }
    }
    Endpoints.check(endpoints, answers, LONGEST_LAG);
    double lease = median(Workload.Consistency.LEASE);
    for (Workload.Consistency consistency : Workload.Consistency.values()) {
      double median = median(consistency);
      out.printf(
          Locale.ROOT,
          "%-12s  median of %d: %,10.0f/s, %s of lease%n",
          consistency,
          rounds,
          median,
          Figures.ratio(median, lease));
    }
  }

  private LoadTotals measure(List<Endpoint> endpoints, Workload.Consistency consistency, int round)
      throws IOException {
    int[] leaders = Endpoints.awaitLeaders(endpoints, work.groups(), LONGEST_ELECTION);
    List<Load> loads =
        Load.spread(work.withReads(work.reads(), consistency), endpoints.size(), leaders);
    for (int i = 0; i < endpoints.size(); i++) {
      endpoints.get(i).begin(loads.get(i));
    }
    Waiting.sleep(work.warmup());
    Endpoints.take(endpoints);
    long begun = System.nanoTime();
    Waiting.sleep(work.duration());
    Sample sample = Endpoints.take(endpoints);
    double seconds = (System.nanoTime() - begun) / 1e9;
    LoadTotals answers = LoadTotals.none(work.groups());
    for (Endpoint endpoint : endpoints) {
      answers = answers.plus(endpoint.finish());
    }
    Histogram reads = sample.reads();
    double rate = (reads.getTotalCount() + sample.proposals().getTotalCount()) / seconds;
    out.printf(
        Locale.ROOT,
        "%-12s  %d: %,10.0f/s, read p50 %.0f µs, p99 %.0f µs, errors %d%n",
        consistency,
        round,
        rate,
        reads.getValueAtPercentile(50) / 1e3,
        reads.getValueAtPercentile(99) / 1e3,
        sample.errors());
    if (round > 0) {
      perSecond.computeIfAbsent(consistency, key -> new ArrayList<>()).add(rate);
    }
    return answers;
  }

  private double median(Workload.Consistency consistency) {
    return Figures.median(
        perSecond.getOrDefault(consistency, List.of()).stream().mapToDouble(Double::doubleValue));
  }
}

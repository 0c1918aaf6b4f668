package io.github.skywalker.examples.benchmark;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.Allocation;
import io.github.skywalker.examples.benchmark.meter.DiskMeter;
import io.github.skywalker.examples.benchmark.meter.FlameGraph;
import io.github.skywalker.examples.benchmark.meter.HiccupMeter;
import io.github.skywalker.examples.benchmark.meter.Pauses;
import io.github.skywalker.examples.benchmark.meter.ProcessCpu;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.SystemUnderTest;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** One run: starts a new cluster, applies and measures the load, and compares the replicas. */
final class Run {

  private static final Duration LONGEST_ELECTION = Duration.ofMinutes(5);
  private static final Duration LONGEST_LAG = Duration.ofMinutes(2);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final double BITS_PER_MEGABIT = 1e6;

  private record Measured(Sample sample, double seconds, Pauses pauses) {}

  private final SystemUnderTest system;
  private final Workload work;
  private final Duration limitTime;
  private final PrintStream progress;
  private @Nullable Path flameGraph;

  /**
   * Creates a run.
   *
   * @param limitTime the duration of the limit measurements, which are made before and after the
   *     load; zero leaves them out
   * @param progress receives a line every second
   */
  Run(SystemUnderTest system, Workload work, Duration limitTime, PrintStream progress) {
    this.system = system;
    this.work = work;
    this.limitTime = limitTime;
    this.progress = progress;
  }

  /** Makes the run write a flame graph of the measured time, which excludes the warm-up. */
  void writeFlameGraphTo(Path file) throws IOException {
    if (work.mode() != Workload.Mode.ONE_JVM) {
      throw new IllegalArgumentException("--flame-graph samples only this JVM; use --mode 1jvm");
    }
    FlameGraph.check(file);
    flameGraph = file;
  }

  Result run() throws IOException {
    Files.createDirectories(work.data());
    if (work.sync()) {
      LimitMeter.checkIsDisk(work.data());
    }
    Path directory = Files.createTempDirectory(work.data(), "run-");
    try {
      LimitMeter limit = limitTime.isZero() ? null : new LimitMeter(work, directory, limitTime);
      if (limit != null) {
        limit.measure();
      }
      Measured measured = measure(directory);
      if (limit != null) {
        limit.measure();
      }
      return new Result(
          system.name(),
          work,
          measured.sample(),
          measured.seconds(),
          measured.pauses(),
          limit == null ? null : limit.limit());
    } finally {
      delete(directory);
    }
  }

  private Measured measure(Path directory) throws IOException {
    List<Endpoint> endpoints = system.start(work, directory);
    try {
      return measure(endpoints, directory);
    } finally {
      Endpoints.close(endpoints);
    }
  }

  private Measured measure(List<Endpoint> endpoints, Path directory) throws IOException {
    int[] leaders = Endpoints.awaitLeaders(endpoints, work.groups(), LONGEST_ELECTION);
    if (work.proposeAt() == Workload.ProposeAt.CLIENT) {
      Arrays.fill(leaders, endpoints.size() - 1);
    }
    List<Load> loads = Load.spread(work, endpoints.size(), leaders);
    for (int i = 0; i < endpoints.size(); i++) {
      endpoints.get(i).begin(loads.get(i));
    }
    Waiting.sleep(work.warmup());
    Sample all = Sample.nothing();
    ProcessCpu cpu = new ProcessCpu();
    Allocation allocation = new Allocation();
    long begun;
    long ended;
    Pauses pauses;
    FlameGraph samples = flameGraph == null ? null : FlameGraph.start(flameGraph);
    try (samples;
        HiccupMeter hiccups = new HiccupMeter();
        DiskMeter disk = work.sync() ? new DiskMeter(directory.resolve("meter")) : null) {
      Endpoints.take(endpoints);
      cpu.takeNanos();
      allocation.takeBytes();
      begun = System.nanoTime();
      ended = begun;
      while (ended - begun < work.duration().toNanos()) {
        long left = begun + work.duration().toNanos() - ended;
        Waiting.sleep(left < SECOND.toNanos() ? Duration.ofNanos(left + 999_999) : SECOND);
        Sample last = Endpoints.take(endpoints).withCosts(cpu.takeNanos(), allocation.takeBytes());
        long now = System.nanoTime();
        show((now - begun) / 1e9, last, (now - ended) / 1e9);
        ended = now;
        all = all.plus(last);
      }
      pauses = new Pauses(hiccups.longestNanos(), disk == null ? 0 : disk.finish());
    }
    LoadTotals answers = LoadTotals.none(work.groups());
    for (Endpoint endpoint : endpoints) {
      answers = answers.plus(endpoint.finish());
    }
    Endpoints.check(endpoints, answers, LONGEST_LAG);
    return new Measured(all, (ended - begun) / 1e9, pauses);
  }

  private void show(double at, Sample last, double seconds) {
    Histogram proposals = last.proposals();
    double perSecond = (proposals.getTotalCount() + last.reads().getTotalCount()) / seconds;
    progress.printf(
        Locale.ROOT,
        "%6.1f s  %,12.0f values/s  %8.1f Mbit/s  latency µs min %.1f max %.1f avg %.1f%s%n",
        at,
        perSecond,
        perSecond * work.valueBytes() * Byte.SIZE / BITS_PER_MEGABIT,
        proposals.getTotalCount() == 0 ? 0 : proposals.getMinNonZeroValue() / 1e3,
        proposals.getMaxValue() / 1e3,
        proposals.getMean() / 1e3,
        last.errors() == 0 ? "" : "  errors " + last.errors());
  }

  static void delete(Path directory) throws IOException {
    MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}

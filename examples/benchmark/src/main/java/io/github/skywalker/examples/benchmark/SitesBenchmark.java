package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.sites.Call;
import io.github.skywalker.examples.benchmark.sites.Layout;
import io.github.skywalker.examples.benchmark.sites.Measurement;
import io.github.skywalker.examples.benchmark.sites.SiteCluster;
import io.github.skywalker.examples.benchmark.sites.SitesReport;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Measures one system for the command {@code sites}. Each layout gets a new cluster in the same
 * JVMs, which stay warm.
 */
final class SitesBenchmark implements Closeable {

  private final String system;
  private final List<String> command;
  private final List<Long> rates;
  private final PrintWriter progress;
  private final List<ChildProcess> processes = new ArrayList<>();

  /**
   * Creates a benchmark that has no processes yet.
   *
   * @param command starts the program of one site
   */
  SitesBenchmark(String system, List<String> command, List<Long> rates, PrintWriter progress) {
    this.system = system;
    this.command = command;
    this.rates = rates;
    this.progress = progress;
  }

  /** Repeats all calls at the highest rate and the full window, for at least the given time. */
  void warmUp(Layout layout, Workload work, Duration time) throws IOException {
    progress.printf("%s: warm-up of %s with %s%n", system, Durations.show(time), layout);
    Path directory = Files.createTempDirectory(work.data(), "sites-");
    try (SiteCluster cluster = new SiteCluster(layout.roundTrip(), work)) {
      cluster.startNodes(processes(cluster.processesFor(layout.members())), directory);
      long begun = System.nanoTime();
      while (System.nanoTime() - begun < time.toNanos()) {
        for (Call call : Call.values()) {
          cluster.atRate(call, Collections.max(rates));
          cluster.withFullWindow(work.warmup()); // Only this load is limited by the processor.
        }
      }
    } finally {
      Run.delete(directory);
    }
  }

  SitesReport.Entry measure(Layout layout, Workload work, Duration windowWarmup)
      throws IOException {
    progress.printf("%s, %s%n", system, layout);
    Path directory = Files.createTempDirectory(work.data(), "sites-");
    try (SiteCluster cluster = new SiteCluster(layout.roundTrip(), work)) {
      Histogram link = cluster.calibrateLink();
      cluster.startNodes(processes(cluster.processesFor(layout.members())), directory);
      Map<Call, List<Measurement>> calls = new EnumMap<>(Call.class);
      for (Call call : Call.values()) {
        calls.put(call, atEachRate(cluster, call));
      }
      Measurement fullWindow = cluster.withFullWindow(windowWarmup);
      progress.printf(Locale.ROOT, "  %,d proposals in flight: %s%n", work.window(), fullWindow);
      return new SitesReport.Entry(system, layout, link, calls, fullWindow);
    } finally {
      Run.delete(directory);
    }
  }

  private List<Measurement> atEachRate(SiteCluster cluster, Call call) throws IOException {
    List<Measurement> measurements = new ArrayList<>();
    for (long rate : rates) {
      Measurement measurement = cluster.atRate(call, rate);
      progress.printf(Locale.ROOT, "  %s, rate %,d: %s%n", call, rate, measurement);
      measurements.add(measurement);
    }
    return measurements;
  }

  private List<ChildProcess> processes(int count) throws IOException {
    while (processes.size() < count) {
      processes.add(ChildProcess.start(command));
    }
    return processes.subList(0, count);
  }

  @Override
  public void close() throws IOException {
    Endpoints.close(processes);
  }
}

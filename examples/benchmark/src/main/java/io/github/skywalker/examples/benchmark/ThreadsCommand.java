package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Tuning;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.ThreadTimes;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.Deployment;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.RemoteNode;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code threads}. */
@Command(
    name = "threads",
    mixinStandardHelpOptions = true,
    description =
        "Measures the share of each thread in the processor time of a node, with the threads of a"
            + " larger machine. The busiest thread limits the number of cores that a node can use.")
final class ThreadsCommand implements Callable<Integer> {

  private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);
  private static final Pattern ANY = Pattern.compile("");

  /** A column of the table, and the names of its threads. */
  private record Kind(String title, Pattern names) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind("network", Pattern.compile("-network")),
          new Kind("log writer", Pattern.compile("-log$")),
          new Kind("group loop", Pattern.compile("-groups-")),
          new Kind("apply, callbacks", Pattern.compile("-machines-")));

  @Option(
      names = "--processors",
      paramLabel = "N",
      description =
          "number of processors that the JVM of each node reports, 4 to 1024; default"
              + " ${DEFAULT-VALUE}")
  int processors = 16;

  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "number of groups; default ${DEFAULT-VALUE}")
  int groups = 48;

  @Option(
      names = "--window",
      paramLabel = "N",
      description = "number of proposals in flight over all groups; default ${DEFAULT-VALUE}")
  int window = 4_096;

  @Option(
      names = "--each-value-bytes",
      paramLabel = "N",
      split = ",",
      defaultValue = "16,1024",
      description = "size of the values in each row; default ${DEFAULT-VALUE}")
  List<Integer> sizes = new ArrayList<>();

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description = "load before each measurement; default 30s")
  Duration warmup = Duration.ofSeconds(30);

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "duration of each measurement; default 10s")
  Duration duration = Duration.ofSeconds(10);

  @Option(names = "--all", description = "also print each thread of the first node")
  boolean all;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
  Path data = Path.of("benchmark-data");

  @Mixin Tuning tuning = new Tuning();

  PrintStream out = System.out;

  @Override
  public Integer call() throws IOException {
    if (processors < 4 || processors > 1_024) {
      throw new IllegalArgumentException(
          "--processors must be between 4 and 1024; got " + processors);
    }
    List<Workload> rows = sizes.stream().map(this::workload).toList();
    Files.createDirectories(data);
    LimitMeter.checkIsDisk(data);
    out.printf(
        "The busiest thread of each kind, in percent of its node. Each row takes %d s.%n",
        warmup.plus(duration).toSeconds());
    out.printf("%7s%14s", "bytes", "proposals/s");
    KINDS.forEach(kind -> out.printf("%18s", kind.title()));
    out.printf("%20s%n", "the gain ends at");
    List<String> options = List.of("-XX:ActiveProcessorCount=" + processors, "-Xms1g", "-Xmx1g");
    try (Deployment system = new Deployment(new SkywalkerSystem(), Main.class, options)) {
      for (Workload work : rows) {
        Path directory = Files.createTempDirectory(work.data(), "threads-");
        try {
          measure(system.start(work, directory), work);
        } finally {
          Run.delete(directory);
        }
      }
    }
    return CommandLine.ExitCode.OK;
  }

  private Workload workload(int valueBytes) {
    if (valueBytes < 1 || valueBytes > Workload.MOST_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "--each-value-bytes must be between 1 and "
              + Workload.MOST_VALUE_BYTES
              + "; got "
              + valueBytes);
    }
    return new Workload(
        groups,
        valueBytes,
        window,
        warmup,
        duration,
        Workload.Mode.PROCESSES,
        Workload.ProposeAt.MASTER,
        Workload.Storage.JOURNAL,
        data.toAbsolutePath(),
        0,
        Workload.Consistency.LINEARIZABLE,
        0,
        tuning);
  }

  private void measure(List<Endpoint> nodes, Workload work) throws IOException {
    try {
      int[] leaders = Endpoints.awaitLeaders(nodes, groups, LONGEST_WAIT);
      List<Load> loads = Load.spread(work, nodes.size(), leaders);
      for (int i = 0; i < nodes.size(); i++) {
        nodes.get(i).begin(loads.get(i));
      }
      Waiting.sleep(warmup);
      Endpoints.take(nodes);
      List<ThreadTimes> used = timesOf(nodes);
      long begun = System.nanoTime();
      Waiting.sleep(duration);
      List<ThreadTimes> after = timesOf(nodes);
      long proposals = Endpoints.take(nodes).proposals().getTotalCount();
      double perSecond = proposals * 1e9 / (System.nanoTime() - begun);
      LoadTotals answers = LoadTotals.none(groups);
      for (int i = 0; i < nodes.size(); i++) {
        used.set(i, after.get(i).since(used.get(i)));
        answers = answers.plus(nodes.get(i).finish());
      }
      Endpoints.check(nodes, answers, LONGEST_WAIT);
      print(work.valueBytes(), perSecond, used);
    } finally {
      Endpoints.close(nodes);
    }
  }

  private static List<ThreadTimes> timesOf(List<Endpoint> nodes) throws IOException {
    List<ThreadTimes> times = new ArrayList<>();
    for (Endpoint node : nodes) {
      times.add(((RemoteNode) node).threadTimes());
    }
    return times;
  }

  private void print(int valueBytes, double perSecond, List<ThreadTimes> nodes) {
    out.printf(Locale.ROOT, "%7d%,14.0f", valueBytes, perSecond);
    KINDS.forEach(kind -> out.printf(Locale.ROOT, "%16.1f %%", 100 * share(nodes, kind.names())));
    out.printf(Locale.ROOT, "%14.1f cores%n", 1 / share(nodes, ANY));
    if (all) {
      ThreadTimes first = nodes.get(0);
      first
          .nanos()
          .forEach((name, nanos) ->
              out.printf(Locale.ROOT, "%21.1f %%  %s%n", 100.0 * nanos / first.total(), name));
    }
  }

  /** Returns the share of the busiest matching thread of a node, as the mean over the nodes. */
  private static double share(List<ThreadTimes> nodes, Pattern names) {
    return nodes.stream().mapToDouble(node -> node.largestShare(names)).average().orElseThrow();
  }
}

package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.OutputFile;
import io.github.skywalker.examples.benchmark.system.Deployment;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code table}. */
@Command(
    name = "table",
    mixinStandardHelpOptions = true,
    description =
        "Measures the library, its variants, other builds and other systems in turn, for several"
            + " rounds. Prints medians and ratios.")
final class TableCommand implements Callable<Integer> {

  private static final Pattern NAMED = Pattern.compile("(\\w[\\w.-]*)=(.*)");

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
  Path data = Path.of("benchmark-data");

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "processes: each node in its own JVM, which is the default; 1jvm: all in one")
  Workload.Mode mode = Workload.Mode.PROCESSES;

  @Option(
      names = "--first-warmup",
      paramLabel = "TIME",
      description = "load that each case gets once, before all rounds; default 6s")
  Duration firstWarmup = Duration.ofSeconds(6);

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description = "time before each measurement; default 3s")
  Duration warmup = Duration.ofSeconds(3);

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "duration of each measurement; default 3s")
  Duration duration = Duration.ofSeconds(3);

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "number of measurements of each case; default ${DEFAULT-VALUE}")
  int rounds = 5;

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description =
          "cases to measure, such as 1x100x64 for 1 group, 100 B and 64 in flight, or"
              + " 1x100x64r90 with 90%% reads; default: eight cases with 1 to 64 groups")
  List<String> cases = new ArrayList<>();

  @Option(
      names = "--each-window",
      paramLabel = "N",
      split = ",",
      description = "adds cases with one group and these windows; default 1,8,64,1024")
  @Nullable List<Integer> windows;

  @Option(
      names = "--each-value-bytes",
      paramLabel = "N",
      split = ",",
      description = "adds cases with one group and these sizes of values; default 100")
  @Nullable List<Integer> sizes;

  @Option(names = Worker.NO_LIMIT, description = "do not measure the limit of the machine")
  boolean noLimit;

  @Option(
      names = "--new-jvms",
      description =
          "start new JVMs for each measurement, so that --warmup is all the load that they have"
              + " had")
  boolean newJvms;

  @Option(
      names = "--client",
      description = "all systems get their load from a client in its own process")
  boolean client;

  @Option(names = "--managed", description = "the library uses the groups of a managed cluster")
  boolean managed;

  @Option(
      names = "--own-thread",
      description =
          "a thread of the application proposes again after each callback; default: the callback"
              + " does")
  boolean ownThread;

  @Option(
      names = "--variant",
      paramLabel = "NAME=OPTIONS",
      description =
          "also measure this build with further options of the command run, separated by spaces;"
              + " repeatable")
  List<String> variants = new ArrayList<>();

  @Option(
      names = "--other",
      paramLabel = "[NAME=]PATH",
      description = "class path of another build of this program to compare; repeatable")
  List<String> others = new ArrayList<>();

  @Option(
      names = "--peer",
      paramLabel = "SYSTEM",
      split = ",",
      description =
          "other systems: sofajraft, aeron-parking, aeron-yielding, or the main class of a worker")
  List<String> peers = new ArrayList<>();

  @Option(
      names = "--peer-class-path",
      paramLabel = "PATH",
      description = "class path of the other systems")
  @Nullable String peerClassPath;

  @Option(
      names = "--java-options",
      paramLabel = "OPTION",
      split = " ",
      description = "options for all JVMs that run nodes; default: a heap of fixed size")
  @Nullable List<String> javaOptions;

  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "also draw the rates in this SVG file")
  @Nullable Path chart;

  @Override
  public Integer call() throws IOException {
    if (chart != null) {
      OutputFile.check("--chart", chart);
    }
    Map<String, Map<String, Double>> rates = table().run(System.out);
    if (chart != null) {
      Files.writeString(chart, ThroughputChart.of(rates));
      System.out.println("The chart is in " + chart + ".");
    }
    return CommandLine.ExitCode.OK;
  }

  Table table() {
    if (peerClassPath != null && peers.isEmpty()) {
      throw new IllegalArgumentException("--peer-class-path needs --peer");
    }
    Table.Schedule schedule = new Table.Schedule(firstWarmup, warmup, duration, rounds, newJvms);
    Table table = new Table(data.toAbsolutePath().normalize(), mode, schedule, allCases());
    String classPath = System.getProperty("java.class.path");
    table.add(library("skywalker", classPath, List.of()));
    for (String variant : variants) {
      Matcher named = NAMED.matcher(variant);
      if (!named.matches()) {
        throw new IllegalArgumentException(
            "--variant: expected NAME=OPTIONS, such as one-loop=--group-loops=1; got " + variant);
      }
      table.add(library(named.group(1), classPath, List.of(named.group(2).split(" +", -1))));
    }
    for (String other : others) {
      Matcher named = NAMED.matcher(other);
      table.add(
          named.matches()
              ? library(named.group(1), named.group(2), List.of())
              : library("other", other, List.of()));
    }
    for (String word : peers) {
      Peer peer = Peer.of(word);
      List<String> command =
          worker(Objects.requireNonNullElse(peerClassPath, ""), peer.main(), peer.javaOptions());
      table.add(new Table.Entrant(peer.name(), command, words(List.of()), peer::supports));
    }
    return table;
  }

  private List<Table.Case> allCases() {
    List<Table.Case> all = new ArrayList<>(Table.parse(cases));
    if (windows != null || sizes != null) {
      for (int size : Objects.requireNonNullElse(sizes, List.of(100))) {
        for (int window : Objects.requireNonNullElse(windows, List.of(1, 8, 64, 1024))) {
          all.add(new Table.Case(1, size, window));
        }
      }
    }
    return all.isEmpty() ? Table.CASES : all.stream().distinct().toList();
  }

  private Table.Entrant library(String name, String classPath, List<String> options) {
    List<String> command = worker(classPath, Main.class.getName(), List.of());
    return new Table.Entrant(name, command, words(options), what -> true);
  }

  private List<String> words(List<String> options) {
    List<String> words = new ArrayList<>();
    if (client) {
      words.add("--propose-at=" + Workload.ProposeAt.CLIENT);
    }
    if (managed) {
      words.add("--managed");
    }
    words.addAll(options);
    if (noLimit) {
      words.add(Worker.NO_LIMIT);
    }
    return words;
  }

  private List<String> worker(String classPath, String main, List<String> needed) {
    List<String> options = new ArrayList<>(Objects.requireNonNullElse(javaOptions, fixedHeap()));
    options.addAll(needed);
    if (ownThread) {
      options.add("-D" + Generator.OWN_THREAD + "=true");
    }
    List<String> command = new ArrayList<>(JavaProcess.command(classPath));
    if (mode == Workload.Mode.ONE_JVM) {
      command.addAll(options);
    } else {
      command.addAll(needed);
      command.add("-D" + Deployment.NODE_OPTIONS + "=" + String.join(" ", options));
    }
    command.addAll(List.of(main, "worker"));
    return command;
  }

  /** A growing heap would cause page faults that affect the results. */
  private List<String> fixedHeap() {
    String size = mode == Workload.Mode.ONE_JVM ? "3g" : "768m";
    return List.of("-Xms" + size, "-Xmx" + size, "-XX:+AlwaysPreTouch");
  }
}

package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.locks.LockWorker;
import io.github.skywalker.examples.benchmark.locks.SkywalkerLocks;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code locks}. */
@Command(
    name = "locks",
    mixinStandardHelpOptions = true,
    description =
        "Measures the hand-overs of a contended lock, and the time until a killed leader has a"
            + " successor; optionally beside Curator on ZooKeeper and beside etcd.")
final class LocksCommand implements Callable<Integer> {
  private static final Map<String, String> PEERS =
      Map.of("curator", "CuratorLocks", "etcd", "EtcdLocks");

  /** The shortest session that ZooKeeper allows by default. */
  private static final Duration LEASE = Duration.ofSeconds(4);

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ComparedPrograms programs = new ComparedPrograms();

  @Option(
      names = "--contenders",
      paramLabel = "N",
      description = "clients that take the lock; default ${DEFAULT-VALUE}")
  private int contenders = 8;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description = "load on each system before all rounds; default 30s")
  private Duration warmup = Duration.ofSeconds(30);

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "load on each system in a round; default 2s")
  private Duration duration = Duration.ofSeconds(2);

  @Option(names = "--rounds", paramLabel = "N", description = "default ${DEFAULT-VALUE}")
  private int rounds = 7;

  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "kills of a leader in each system; default ${DEFAULT-VALUE}")
  private int kills = 5;

  @Override
  public Integer call() throws IOException {
    if (contenders < 2 || contenders > SkywalkerLocks.MAX_CONTENDERS) {
      throw new IllegalArgumentException(
          "--contenders must be between 2 and " + SkywalkerLocks.MAX_CONTENDERS);
    } else if (rounds < 1 || kills < 0 || duration.toMillis() < 1) {
      throw new IllegalArgumentException(
          "--rounds and --duration must be positive, and --kills at least 0");
    }
    Map<String, List<String>> commands = programs.commands(SkywalkerLocks.class, PEERS);
    LimitMeter.checkIsDisk(Files.createDirectories(programs.data));
    Path directory = Files.createTempDirectory(programs.data.toAbsolutePath(), "locks-");
    Map<String, ChildProcess> workers = new LinkedHashMap<>();
    try {
      for (Map.Entry<String, List<String>> system : commands.entrySet()) {
        List<String> command = new ArrayList<>(system.getValue());
        command.add(directory.resolve(system.getKey()).toString());
        command.addAll(List.of(Long.toString(LEASE.toMillis()), Integer.toString(contenders)));
        workers.put(system.getKey(), ChildProcess.start(command));
      }
      measure(workers, spec.commandLine().getOut());
    } finally {
      Endpoints.close(List.copyOf(workers.values()));
      Run.delete(directory);
    }
    return CommandLine.ExitCode.OK;
  }

  private void measure(Map<String, ChildProcess> workers, PrintWriter out) throws IOException {
    inTurns(workers, 1, LockWorker.CONTEND + warmup.toMillis(), warmup);
    Map<String, double[]> rates =
        inTurns(workers, rounds, LockWorker.CONTEND + duration.toMillis(), duration);
    double[] own = Objects.requireNonNull(rates.get(ComparedPrograms.LIBRARY));
    out.println("Hand-overs per second among " + contenders + " contenders: median (range)");
    rates.forEach((system, theirs) -> {
      double[] ratios = IntStream.range(0, rounds).mapToDouble(i -> own[i] / theirs[i]).toArray();
      boolean isOwn = system.equals(ComparedPrograms.LIBRARY);
      String ratio = isOwn ? "" : ", the library's ratio " + spread("%.2f", ratios);
      out.println("  " + system + ": " + spread("%,.0f", theirs) + ratio);
    });
    out.flush();
    if (kills > 0) {
      out.println(
          "Seconds until a killed leader has a successor; lease " + LEASE.toSeconds() + " s");
      inTurns(workers, kills, LockWorker.KILL, LEASE)
          .forEach((system, times) -> out.println("  " + system + ": " + spread("%.2f", times)));
      out.flush();
    }
  }

  /** The systems take turns, so that they meet a similar load of the machine. */
  private static Map<String, double[]> inTurns(
      Map<String, ChildProcess> workers, int turns, String request, Duration time)
      throws IOException {
    Map<String, double[]> figures = new LinkedHashMap<>();
    for (int turn = 0; turn < turns; turn++) {
      for (Map.Entry<String, ChildProcess> worker : workers.entrySet()) {
        figures.computeIfAbsent(worker.getKey(), none -> new double[turns])[turn] =
            Double.parseDouble(worker.getValue().ask(request, time.plus(PATIENCE)));
      }
    }
    return figures;
  }

  private static String spread(String format, double[] figures) {
    return String.format(
        Locale.ROOT,
        format + " (" + format + " to " + format + ")",
        Figures.median(Arrays.stream(figures)),
        Arrays.stream(figures).min().orElseThrow(),
        Arrays.stream(figures).max().orElseThrow());
  }
}

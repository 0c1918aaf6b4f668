package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.load.WorkloadCommandLine;
import io.github.skywalker.examples.benchmark.load.WorkloadOptions;
import io.github.skywalker.examples.benchmark.system.Deployment;
import io.github.skywalker.examples.benchmark.system.NodeProcess;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line program. */
@Command(
    name = "benchmark",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      FailoverCommand.class,
      FeaturesCommand.class,
      GroupsCommand.class,
      LocksCommand.class,
      ManagedCommand.class,
      QueriesCommand.class,
      ShardsCommand.class,
      SitesCommand.class,
      StoreCommand.class,
      TableCommand.class,
      TablesCommand.class,
      ThreadsCommand.class,
      YcsbCommand.class
    },
    mixinStandardHelpOptions = true,
    description = "Measures the library, and compares it with the limits of this machine.")
public final class Main {

  private static final Duration LIMIT_TIME = Duration.ofSeconds(3);

  private Main() {}

  public static void main(String[] arguments) {
    System.exit(program().execute(arguments));
  }

  static CommandLine program() {
    return withVersion(
        WorkloadCommandLine.of(new Main()).setCaseInsensitiveEnumValuesAllowed(true));
  }

  /** Returns the library as the system under test, in either mode. */
  static Deployment deployment() {
    return new Deployment(new SkywalkerSystem(), Main.class);
  }

  /** Makes {@code --version} work for the program and for each of its commands. */
  private static CommandLine withVersion(CommandLine program) {
    String version = "benchmark " + PaxosNode.version();
    program.getCommandSpec().version(version);
    for (CommandLine command : program.getSubcommands().values()) {
      withVersion(command);
    }
    return program;
  }

  @Command(mixinStandardHelpOptions = true, description = "Measures one workload.")
  int run(
      @Mixin WorkloadOptions options,
      @Option(names = "--json", description = "print only one line of JSON") boolean json,
      @Option(
              names = "--flame-graph",
              paramLabel = "FILE",
              description =
                  "write a flame graph of the measured time: an HTML page, or collapsed stacks if"
                      + " the name ends with .txt")
          @Nullable Path flameGraph)
      throws IOException {
    PrintStream progress = json ? new PrintStream(PrintStream.nullOutputStream()) : System.out;
    try (Deployment system = deployment()) {
      Run run = new Run(system, options.workload(), LIMIT_TIME, progress);
      if (flameGraph != null) {
        run.writeFlameGraphTo(flameGraph);
      }
      Result result = run.run();
      System.out.print(json ? result.json() + System.lineSeparator() : result.table());
    }
    return CommandLine.ExitCode.OK;
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Measures the limits of this machine for a workload. They depend only on --value-bytes,"
              + " --window, --storage and --data; the other options of a workload have no effect.")
  int limit(
      @Mixin WorkloadOptions options,
      @Option(
              names = "--time",
              paramLabel = "TIME",
              defaultValue = "6s",
              description =
                  "approximate duration of all measurements together; default ${DEFAULT-VALUE}")
          Duration time)
      throws IOException {
    Workload work = options.workload();
    Files.createDirectories(work.data());
    Path directory = Files.createTempDirectory(work.data(), "limit-");
    try {
      LimitMeter limit = new LimitMeter(work, directory, time);
      limit.measure();
      System.out.println(limit.limit().show());
    } finally {
      Files.delete(directory);
    }
    return CommandLine.ExitCode.OK;
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Measures all combinations of groups, value sizes and windows. Writes a CSV file and an"
              + " SVG chart. An option for one value, such as --groups 8, replaces the default"
              + " values.")
  int sweep(
      @Mixin SweepOptions options,
      @Option(
              names = "--out",
              paramLabel = "FILE",
              defaultValue = "sweep",
              description =
                  "path of the result files, without .csv and .svg; default ${DEFAULT-VALUE}")
          Path out)
      throws IOException {
    try (Deployment system = deployment()) {
      options.sweep().run(system, LIMIT_TIME, out, System.out);
    }
    return CommandLine.ExitCode.OK;
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Compares reads that a majority confirms with reads that rely on the master's lease, in"
              + " turn on one cluster. All operations are reads, unless --reads is given."
              + " --read-consistency has no effect.")
  int reads(
      @Mixin WorkloadOptions options,
      @Option(
              names = "--rounds",
              paramLabel = "N",
              defaultValue = "5",
              description = "number of measurements of each consistency; default ${DEFAULT-VALUE}")
          int rounds)
      throws IOException {
    try (Deployment system = deployment()) {
      new ReadComparison(system, options.workload(), rounds, System.out).run();
    }
    return CommandLine.ExitCode.OK;
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Measures three processes with many idle groups: their processor time, the time to"
              + " restart a node, and the time until the groups of a killed node have new masters.")
  int idle(
      @Option(names = "--managed", description = "use the groups of a managed cluster")
          boolean managed,
      @Option(
              names = "--groups",
              paramLabel = "N",
              defaultValue = "10000",
              description = "number of Paxos groups; default ${DEFAULT-VALUE}")
          int groups,
      @Option(
              names = "--warmup",
              paramLabel = "TIME",
              defaultValue = "60s",
              description = "time in which the masters are balanced; default ${DEFAULT-VALUE}")
          Duration warmup,
      @Option(
              names = "--duration",
              paramLabel = "TIME",
              defaultValue = "60s",
              description = "duration of the measurement of idle groups; default ${DEFAULT-VALUE}")
          Duration duration,
      @Option(
              names = "--data",
              paramLabel = "DIR",
              defaultValue = "benchmark-data",
              description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
          Path data)
      throws IOException {
    Workload work = Workload.ofProcesses(groups, warmup, duration, data);
    work.tuning().managed = managed;
    Files.createDirectories(data);
    LimitMeter.checkIsDisk(data);
    Path directory = Files.createTempDirectory(data, "idle-");
    try {
      new IdleBenchmark(work, directory, System.out).run();
    } finally {
      Run.delete(directory);
    }
    return CommandLine.ExitCode.OK;
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Offers three nodes in this JVM more proposals than they can carry. Draws the answered"
              + " rate against the offered rate.")
  int overload(
      @Option(names = "--managed", description = "use the groups of a managed cluster")
          boolean managed,
      @Option(
              names = "--groups",
              paramLabel = "N",
              defaultValue = "64",
              description = "number of Paxos groups; default ${DEFAULT-VALUE}")
          int groups,
      @Option(
              names = "--value-bytes",
              paramLabel = "N",
              defaultValue = "1024",
              description = "size of each value; default ${DEFAULT-VALUE}")
          int valueBytes,
      @Option(
              names = "--levels",
              paramLabel = "N",
              split = ",",
              defaultValue = "1,2,5",
              description =
                  "offered rates, as multiples of the rate that the nodes can carry; default"
                      + " ${DEFAULT-VALUE}")
          List<Double> levels,
      @Option(
              names = "--share",
              paramLabel = "SHARE",
              defaultValue = "0.25",
              description =
                  "share of all processors that the load generators use at each rate; default"
                      + " ${DEFAULT-VALUE}")
          double share,
      @Option(
              names = "--warmup",
              paramLabel = "TIME",
              defaultValue = "2s",
              description = "time before each measurement; default ${DEFAULT-VALUE}")
          Duration warmup,
      @Option(
              names = "--duration",
              paramLabel = "TIME",
              defaultValue = "3s",
              description = "duration of each measurement; default ${DEFAULT-VALUE}")
          Duration duration,
      @Option(
              names = "--rounds",
              paramLabel = "N",
              defaultValue = "5",
              description = "number of measurements of each rate; default ${DEFAULT-VALUE}")
          int rounds,
      @Option(
              names = "--data",
              paramLabel = "DIR",
              defaultValue = "benchmark-data",
              description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
          Path data,
      @Option(
              names = "--out",
              paramLabel = "FILE",
              defaultValue = "overload.svg",
              description = "path of the chart; default ${DEFAULT-VALUE}")
          Path out)
      throws IOException {
    Workload work =
        new Workload(
            groups,
            valueBytes,
            1,
            warmup,
            duration,
            Workload.Mode.ONE_JVM,
            Workload.ProposeAt.MASTER,
            Workload.Storage.JOURNAL,
            data,
            0,
            Workload.Consistency.LINEARIZABLE,
            0);
    work.tuning().managed = managed;
    new OverloadBenchmark(work, levels, share, rounds, System.out).run(out);
    return CommandLine.ExitCode.OK;
  }

  @Command(
      hidden = true,
      description = "Runs the nodes that standard input asks for, one at a time.")
  int node() throws IOException {
    NodeProcess.serve(new SkywalkerSystem(), System.in, System.out);
    return CommandLine.ExitCode.OK;
  }

  @Command(
      hidden = true,
      description = "Measures the workloads that it reads from standard input, one per line.")
  int worker() throws IOException {
    Worker.serve(new SkywalkerSystem(), Main.class, System.in, System.out);
    return CommandLine.ExitCode.OK;
  }
}

package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.failover.FailoverBenchmark;
import io.github.skywalker.examples.benchmark.failover.WaitingClients;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.system.LoadedEndpoint;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code failover}. */
@Command(
    name = "failover",
    mixinStandardHelpOptions = true,
    description =
        "Kills or stops the master among three processes under load. Measures the longest wait of a"
            + " client on the other nodes, optionally also with another system.")
final class FailoverCommand implements Callable<Integer> {

  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "number of Paxos groups; default ${DEFAULT-VALUE}")
  int groups = 3;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "number of failures with each signal; default ${DEFAULT-VALUE}")
  int rounds = 10;

  @Option(
      names = "--signals",
      paramLabel = "SIGNAL",
      split = ",",
      description = "sigkill, sigstop, or both, which is the default")
  List<FailoverBenchmark.Signal> signals = List.of(FailoverBenchmark.Signal.values());

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description = "time under load before each failure; default 5s")
  Duration warmup = Duration.ofSeconds(5);

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
  Path data = Path.of("benchmark-data");

  @Option(names = "--managed", description = "the library uses the groups of a managed cluster")
  boolean managed;

  @Option(
      names = "--peer",
      paramLabel = "SYSTEM",
      split = ",",
      description = "other systems: sofajraft, or the main class of a node")
  List<String> peers = new ArrayList<>();

  @Option(
      names = "--peer-class-path",
      paramLabel = "PATH",
      description = "class path of the other system")
  @Nullable String peerClassPath;

  @Override
  public Integer call() throws IOException {
    if (groups < 1 || rounds < 1) {
      throw new IllegalArgumentException("--groups and --rounds must be at least 1");
    }
    if (peerClassPath != null && peers.isEmpty()) {
      throw new IllegalArgumentException("--peer-class-path needs --peer");
    }
    List<Peer> others = peers.stream().map(Peer::of).toList();
    Files.createDirectories(data);
    LimitMeter.checkIsDisk(data);
    measure(
        "skywalker",
        JavaProcess.command(),
        Main.class.getName(),
        "failover",
        "--managed=" + managed,
        "node");
    for (Peer peer : others) {
      if (peer.isComplete()) {
        measure(
            peer.name(),
            JavaProcess.command(Objects.requireNonNullElse(peerClassPath, "")),
            peer.main());
      } else {
        System.out.println(peer.name() + " is left out: its failover is not measured.");
      }
    }
    return CommandLine.ExitCode.OK;
  }

  private void measure(String system, List<String> java, String... program) throws IOException {
    List<String> command = new ArrayList<>(java);
    command.addAll(List.of(program));
    Path directory = Files.createTempDirectory(data.toAbsolutePath(), "failover-");
    try {
      new FailoverBenchmark(command, groups, warmup, directory)
          .run(system, signals, rounds, System.out);
    } finally {
      Run.delete(directory);
    }
  }

  @Command(hidden = true, description = "Runs one node with its clients.")
  int node(
      @Parameters(index = "0") int id,
      @Parameters(index = "1") Path directory,
      @Parameters(index = "2") int groupCount,
      @Parameters(index = "3..*") List<String> addresses)
      throws IOException {
    Workload work =
        Workload.ofProcesses(groupCount, Duration.ZERO, Duration.ofSeconds(1), directory);
    work.tuning().managed = managed;
    try (LoadedEndpoint node = new SkywalkerSystem().startNode(id, addresses, work, directory)) {
      WaitingClients.serve(node, groupCount, System.in, System.out);
    }
    return CommandLine.ExitCode.OK;
  }
}

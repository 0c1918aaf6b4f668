package io.github.skywalker.examples.torture;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.torture.cluster.Fault;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.cluster.ServiceSettings;
import io.github.skywalker.examples.torture.history.History;
import io.github.skywalker.examples.torture.history.HistoryCheck;
import io.github.skywalker.examples.torture.history.Linearizability;
import io.github.skywalker.examples.torture.node.ExitCodes;
import io.github.skywalker.examples.torture.node.NodeServer;
import io.github.skywalker.examples.torture.node.NodeSettings;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command line program, with the commands {@code torture run} and {@code torture check FILE}.
 */
@Command(
    name = "torture",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    description = "Runs a cluster of real processes under faults, and checks its answers.")
final class Main {

  private Main() {}

  public static void main(String[] arguments) {
    System.exit(program().execute(arguments));
  }

  static CommandLine program() {
    return withVersion(new CommandLine(new Main()))
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler(Main::failed);
  }

  /** Makes {@code --version} work for the program and for each of its commands. */
  private static CommandLine withVersion(CommandLine program) {
    String version = "torture " + PaxosNode.version();
    program.getCommandSpec().version(version);
    for (CommandLine command : program.getSubcommands().values()) {
      command.getCommandSpec().version(version);
    }
    return program;
  }

  /**
   * Prints the message of invalid input or an I/O error. Any other exception is a defect, and is
   * printed with its stack trace.
   */
  private static int failed(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (failure instanceof IllegalArgumentException || failure instanceof IOException) {
      command.getErr().println(failure.getMessage());
      return ExitCodes.REFUSED;
    }
    throw failure;
  }

  @Command(
      name = "run",
      mixinStandardHelpOptions = true,
      description = "Starts a cluster, causes faults, ends them, and checks the results.")
  int run(
      @Mixin ServiceFlags serviceFlags,
      @Option(
              names = "--seconds",
              paramLabel = "N",
              defaultValue = "180",
              description = "duration of the faults; default ${DEFAULT-VALUE}")
          int seconds,
      @Option(
              names = "--seed",
              paramLabel = "N",
              description = "selects faults and operations; default: random")
          Optional<Long> seed,
      @Option(
              names = "--nodes",
              paramLabel = "N",
              description = "number of nodes at the start; default 3, and 7 for managed")
          Optional<Integer> nodes,
      @Option(
              names = "--groups",
              paramLabel = "N",
              description =
                  "number of Paxos groups; default 3, 2 for ledger, and 4 for managed; saber has 1")
          Optional<Integer> groups,
      @Option(
              names = "--clients",
              paramLabel = "N",
              defaultValue = "6",
              description = "number of clients; default ${DEFAULT-VALUE}")
          int clients,
      @Option(
              names = "--lease-ms",
              paramLabel = "MILLIS",
              defaultValue = "1000",
              description = "lease of a master; default ${DEFAULT-VALUE}")
          int leaseMillis,
      @Option(
              names = "--faults",
              paramLabel = "FAULT",
              split = ",",
              description = "cause only these faults: ${COMPLETION-CANDIDATES}")
          @Nullable List<Fault> faults,
      @Option(
              names = "--lose-unsynced",
              negatable = true,
              defaultValue = "true",
              fallbackValue = "true",
              description =
                  "lose unsynced data at SIGKILL, like a power failure; needs gcc; default"
                      + " ${DEFAULT-VALUE}")
          boolean loseUnsynced,
      @Option(
              names = "--checkpoint-instances",
              paramLabel = "N",
              description =
                  "number of instances between two checkpoints; default 300, 100 for managed, 200"
                      + " for ledger, and 1000 for journey and saber, which compare their digests"
                      + " equally often")
          Optional<Integer> checkpointInstances,
      @Option(
              names = "--kept-instances",
              paramLabel = "N",
              description =
                  "number of instances before the newest checkpoint that stay in the logs; default"
                      + " 1000000, 100 for managed and ledger, and 1000 for journey; saber keeps a"
                      + " tenth of --checkpoint-instances")
          Optional<Integer> keptInstances,
      @Option(
              names = "--keep",
              description = "keep the data of the nodes and the history, even if the run passes")
          boolean keep,
      @Option(
              names = "--directory",
              paramLabel = "DIR",
              description =
                  "new or empty directory for the run; default: a new temporary directory")
          Optional<Path> where)
      throws IOException, InterruptedException {
    ServiceSettings service = serviceFlags.settings();
    if (service.kind() == ServiceSettings.Kind.SABER && keptInstances.isPresent()) {
      throw new IllegalArgumentException("saber has no setting for --kept-instances");
    }
    RunSettings settings =
        new RunSettings(
            service,
            seconds,
            seed.orElseGet(() -> ThreadLocalRandom.current().nextLong(1_000_000)),
            nodes.orElse(service.kind().nodes),
            groups.orElse(service.kind().groups),
            clients,
            leaseMillis,
            Objects.requireNonNullElse(faults, List.of()),
            loseUnsynced,
            checkpointInstances.orElse(service.kind().checkpointInstances),
            keptInstances.orElse(service.kind().keptInstances),
            Path.of(""),
            keep,
            "");
    RunDirectory directory =
        where.isPresent()
            ? RunDirectory.at(where.get().toAbsolutePath().normalize())
            : RunDirectory.temporary();
    Results findings = new Torture(settings.in(directory.path()), System.out).run();
    if (!findings.wrong().isEmpty()) {
      return CommandLine.ExitCode.SOFTWARE;
    }
    if (!findings.undecided().isEmpty()) {
      return ExitCodes.UNDECIDED;
    }
    if (!keep) {
      directory.delete();
    }
    return CommandLine.ExitCode.OK;
  }

  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description = "Checks the history in a file for linearizability.")
  int check(
      @Parameters(paramLabel = "FILE", description = "history, with one line of JSON for each step")
          Path file,
      @Option(
              names = "--max-remembered",
              paramLabel = "N",
              defaultValue = "" + Linearizability.MAX_REMEMBERED,
              description =
                  "memory limit of the search for one key, in sets of operations; default"
                      + " ${DEFAULT-VALUE}")
          int maxRemembered)
      throws IOException {
    History history = History.read(file);
    if (!history.holdsAnswers()) {
      throw new IllegalArgumentException(
          file
              + (history.size() == 0 ? " is empty" : " contains no answer")
              + ": there is nothing to check");
    }
    HistoryCheck.Verdict verdict = HistoryCheck.judge(history, maxRemembered);
    verdict.undecided().forEach(System.out::println);
    verdict.wrong().forEach(System.out::println);
    System.out.printf("%d operations on %d keys: ", verdict.operations(), verdict.keys());
    if (!verdict.wrong().isEmpty()) {
      System.out.println("not linearizable");
      return CommandLine.ExitCode.SOFTWARE;
    }
    System.out.println(verdict.undecided().isEmpty() ? "linearizable" : "undecided");
    return verdict.undecided().isEmpty() ? CommandLine.ExitCode.OK : ExitCodes.UNDECIDED;
  }

  @Command(name = "node", hidden = true, description = "Runs one node; the command run starts it.")
  int node(
      @Option(names = "--self", paramLabel = "ID=HOST:PORT", required = true) String self,
      @Option(names = "--founding", paramLabel = "ID=HOST:PORT", split = ",")
          @Nullable List<String> founding,
      @Option(names = "--seeds", paramLabel = "ID=HOST:PORT", split = ",")
          @Nullable List<String> seeds,
      @Option(names = "--zone", paramLabel = "NAME", defaultValue = "") String zone,
      @Option(names = "--groups", paramLabel = "N", required = true) int groups,
      @Option(names = "--data", paramLabel = "DIR", required = true) Path data,
      @Option(names = "--clients", paramLabel = "N", required = true) String clients,
      @Option(names = "--lease-ms", paramLabel = "MILLIS", required = true) int leaseMillis,
      @Option(names = "--timeout-ms", paramLabel = "MILLIS", required = true) int timeoutMillis,
      @Option(names = "--reserve-bytes", paramLabel = "BYTES", required = true) long reserveBytes,
      @Option(names = "--checkpoint-instances", paramLabel = "N", required = true)
          long checkpointInstances,
      @Option(names = "--kept-instances", paramLabel = "N", required = true) long keptInstances)
      throws IOException {
    PrintStream out = System.out;
    int colon = clients.lastIndexOf(':');
    NodeServer.run(
        new NodeSettings(
            Member.parse(self),
            members(founding),
            members(seeds),
            zone,
            groups,
            data,
            new InetSocketAddress(
                clients.substring(0, colon), Integer.parseInt(clients.substring(colon + 1))),
            Duration.ofMillis(leaseMillis),
            Duration.ofMillis(timeoutMillis),
            reserveBytes,
            checkpointInstances,
            keptInstances),
        out);
    return CommandLine.ExitCode.OK;
  }

  private static List<Member> members(@Nullable List<String> words) {
    return Objects.requireNonNullElse(words, List.<String>of()).stream()
        .map(Member::parse)
        .toList();
  }
}

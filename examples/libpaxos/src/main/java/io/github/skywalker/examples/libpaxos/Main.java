package io.github.skywalker.examples.libpaxos;

import io.github.skywalker.examples.service.cli.Program;
import io.github.skywalker.examples.service.files.FoundingRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line, with a command for each sample program of LibPaxos. */
@Command(
    name = "libpaxos",
    mixinStandardHelpOptions = true,
    description = "The sample programs of LibPaxos.")
final class Main {

  private static final Logger log = LoggerFactory.getLogger(Main.class);
  private static final String ID = "id of this process in the file";
  private static final String FILE = "configuration; default paxos.conf";
  private static final int MAX_OUTSTANDING_BYTES = 16 << 20;

  @Option(
      names = "--verbosity",
      paramLabel = "LEVEL",
      scope = CommandLine.ScopeType.INHERIT,
      description =
          "quiet, error, info, or debug, which prints the messages of Paxos; default: as in the"
              + " file")
  private Configuration.@Nullable Verbosity verbosity;

  private Main() {}

  public static void main(String[] arguments) {
    System.exit(program().execute(arguments));
  }

  static CommandLine program() {
    return Program.commandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true);
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Votes on proposals.",
      footer = {"Example:", "  acceptor 0 paxos.conf"})
  void acceptor(
      @Parameters(paramLabel = "ID", description = ID) int id,
      @Parameters(paramLabel = "FILE", defaultValue = "paxos.conf", description = FILE) Path file)
      throws IOException {
    Configuration configuration = read(file);
    requireId(file, "acceptor", id, configuration.acceptors.keySet());
    new Nodes(configuration).runMember(id, /* proposes= */ false, /* prints= */ false);
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Proposes the values of clients.",
      footer = {"Example:", "  proposer 2 paxos.conf"})
  void proposer(
      @Parameters(paramLabel = "ID", description = ID) int id,
      @Parameters(paramLabel = "FILE", defaultValue = "paxos.conf", description = FILE) Path file)
      throws IOException {
    Configuration configuration = read(file);
    requireId(file, "proposer", id, configuration.proposers.keySet());
    if (configuration.replicas.contains(id)) {
      new Nodes(configuration).runMember(id, /* proposes= */ true, /* prints= */ false);
      return;
    }
    List<InetSocketAddress> acceptors =
        configuration.acceptors.values().stream().map(Configuration::clientAddress).toList();
    AtomicInteger turn = new AtomicInteger();
    boolean noDelay = configuration.tcpNoDelay;
    InetSocketAddress own = Objects.requireNonNull(configuration.proposers.get(id));
    configuration.requireChoicesFor(own.getHostString());
    try (ServerSocket clients = Connections.listen(own)) {
      log.info("Started as a proposer that passes values on to the acceptors.");
      Connections.acceptAll(
          clients,
          noDelay,
          client -> Connections.relay(client, Connections.connect(acceptors, turn, noDelay)));
    }
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Is acceptor, proposer and learner in one process.",
      footer = {"Example:", "  replica 0 paxos.conf"})
  void replica(
      @Parameters(paramLabel = "ID", description = ID) int id,
      @Parameters(paramLabel = "FILE", defaultValue = "paxos.conf", description = FILE) Path file)
      throws IOException {
    Configuration configuration = read(file);
    requireId(file, "replica", id, configuration.replicas);
    new Nodes(configuration).runMember(id, /* proposes= */ true, /* prints= */ true);
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Founds the group beyond loopback. Run it once, on the computer of a waiting member.",
      footer = {"Example:", "  libpaxos init 0 paxos.conf"})
  void init(
      @Parameters(paramLabel = "ID", description = "id of that member in the file") int id,
      @Parameters(paramLabel = "FILE", defaultValue = "paxos.conf", description = FILE) Path file)
      throws IOException, InterruptedException {
    Configuration configuration = read(file);
    requireId(file, "acceptor", id, configuration.acceptors.keySet());
    FoundingRequest.send(configuration.directoryOf(id));
    log.info("Member {} has the request. Its log shows the result.", id);
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Prints each delivered value.",
      footer = {"Example:", "  learner paxos.conf"})
  void learner(
      @Parameters(paramLabel = "FILE", defaultValue = "paxos.conf", description = FILE) Path file)
      throws IOException, InterruptedException {
    new Nodes(read(file)).runLearner();
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Submits values, and prints throughput and latency.",
      footer = {"Example:", "  client paxos.conf 100 64"})
  void client(
      @Parameters(paramLabel = "FILE", defaultValue = "paxos.conf", description = FILE) Path file,
      @Parameters(
              paramLabel = "OUTSTANDING",
              defaultValue = "1",
              description = "number of values in flight; default 1")
          String outstanding,
      @Parameters(
              paramLabel = "SIZE",
              defaultValue = "64",
              description = "bytes of a value; default 64")
          String size,
      @Option(
              names = "--count",
              paramLabel = "N",
              description = "exit after N values; default: never")
          Optional<Long> count)
      throws IOException, InterruptedException {
    int values = Configuration.number("OUTSTANDING", outstanding, 1, Connections.MAX_OUTSTANDING);
    int bytes = Configuration.number("SIZE", size, 1, Connections.MAX_VALUE_BYTES);
    Configuration.require(
        (long) values * bytes <= MAX_OUTSTANDING_BYTES,
        "OUTSTANDING times SIZE must be at most 16 MiB");
    Configuration.require(count.orElse(1L) > 0, "--count must be at least 1");
    Configuration configuration = read(file);
    Configuration.require(
        !configuration.proposers.isEmpty(),
        file + " has no proposer. Add a line like: proposer 0 127.0.0.1 5550");
    new Client(configuration, values, bytes, count.orElse(Long.MAX_VALUE)).run();
  }

  private Configuration read(Path file) throws IOException {
    Configuration configuration = Configuration.read(file);
    Logging.configure(Objects.requireNonNullElse(verbosity, configuration.verbosity));
    if (!configuration.keysWithoutEffect.isEmpty()) {
      log.warn(
          "These keys of {} have no effect here: {}",
          file,
          String.join(", ", configuration.keysWithoutEffect));
    }
    return configuration;
  }

  private static void requireId(Path file, String role, int id, Set<Integer> ids) {
    Configuration.require(
        ids.contains(id), file + " has no " + role + " " + id + "; its " + role + "s are " + ids);
  }
}

package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Router;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.client.Shell;
import io.github.skywalker.examples.journey.client.ShellCommands;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.paxos.tool.TlsFlags;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of three processes with real sockets and disks, started with the command line, and a
 * shell. {@link #close} kills all processes.
 */
final class LocalCluster implements AutoCloseable {

  private static final int NODES = 3;

  private final ClusterPlan plan;
  private final @Nullable TlsOptions tls;
  private final ServiceProcesses processes;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private @Nullable Process cluster;

  /**
   * Chooses the ports of a cluster.
   *
   * @param tls the certificate files for the nodes and the shell; null for connections without TLS
   */
  LocalCluster(Path directory, @Nullable TlsOptions tls, boolean isManaged) throws IOException {
    this.plan =
        ClusterPlan.of(
            directory,
            OptionalInt.of(NODES),
            OptionalInt.empty(),
            OptionalInt.of(freeBasePort()),
            new ClusterPlan.Defaults(3, 3, 0, isManaged));
    this.tls = tls;
    this.processes = new ServiceProcesses(plan::logOf);
  }

  /** Starts the cluster, and waits until each node knows all masters. */
  Process start() throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("cluster", "--data", plan.data().toString()));
    words.addAll(TlsFlags.words(tls));
    cluster = processes.launch(command(words));
    assertEquals(NODES, nodes().size());
    awaitAllNodes();
    return cluster;
  }

  /** The cluster is ready as soon as a majority has started, but tests ask single nodes. */
  private void awaitAllNodes() throws IOException, InterruptedException {
    try (Servers servers = servers()) {
      for (InetSocketAddress address : plan.clientAddresses()) {
        while (!knowsAllMasters(servers, address)) {
          pause();
        }
      }
    }
  }

  private boolean knowsAllMasters(Servers servers, InetSocketAddress address) {
    try {
      return servers.inspect(address, "MASTER").stream()
              .filter(group -> group.number("master").isPresent())
              .count()
          == plan.groups() + (plan.isManaged() ? 1 : 0);
    } catch (IOException starting) {
      return false;
    }
  }

  /** Waits until the log of a node contains a text. */
  void awaitLogged(int node, String text) throws IOException, InterruptedException {
    while (!processes.log(node).contains(text)) {
      pause();
    }
  }

  /** Waits before a condition is checked again. Fails if the cluster has exited. */
  private void pause() throws InterruptedException {
    assertFalse(
        cluster.waitFor(50, TimeUnit.MILLISECONDS),
        () -> "the cluster has exited" + processes.logs());
  }

  /** Returns the processes of the nodes, by node id. */
  Map<Integer, ProcessHandle> nodes() {
    return processes.launched();
  }

  void kill(int node) throws Exception {
    processes.kill(node).get(60, TimeUnit.SECONDS);
  }

  /**
   * Starts one node with the arguments that the cluster prints after a node has exited. The node
   * does not stop with the cluster.
   */
  Process startNode(int node) throws IOException {
    List<String> words = new ArrayList<>(JourneyCluster.requiredArguments(plan, node));
    words.addAll(TlsFlags.words(tls));
    words.add(ServerLifetime.STOP_AT_END_OF_INPUT);
    return processes.start(node, command(words));
  }

  private static ProcessBuilder command(List<String> words) {
    ProcessBuilder builder = new ProcessBuilder(LaunchCommand.command(words));
    if (!Boolean.getBoolean("long")) {
      // The processes are short-lived. The nodes of the cluster inherit the variable.
      builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    }
    return builder;
  }

  ClusterPlan plan() {
    return plan;
  }

  /** Returns the servers, connected like those of the shell. The caller closes them. */
  Servers servers() throws IOException {
    return new Servers(
        plan.clientAddresses(), RedisClient.connector(tls == null ? null : TlsFiles.read(tls)));
  }

  /** Returns the number of the process that leads the group in a line of the first server. */
  int masterOf(Servers servers, int line) throws IOException {
    Fields group = servers.inspect(plan.clientAddressOf(1), "MASTER").get(line);
    return Member.parse(group.get("address").orElseThrow()).port() - plan.basePort() + 1;
  }

  /** Waits until a node has applied everything that the other nodes report as chosen. */
  void awaitCaughtUp(Servers servers, int node) throws Exception {
    while (!isCaughtUp(servers, node)) {
      pause();
    }
  }

  private boolean isCaughtUp(Servers servers, int node) {
    for (int group = 0; group < plan.groups() + (plan.isManaged() ? 1 : 0); group++) {
      long chosen = 0;
      for (InetSocketAddress address : plan.clientAddresses()) {
        chosen = Math.max(chosen, reported(servers, address, group, "chosenUpTo"));
      }
      if (reported(servers, plan.clientAddressOf(node), group, "appliedUpTo") < chosen) {
        return false;
      }
    }
    return true;
  }

  private static long reported(Servers servers, InetSocketAddress address, int group, String name) {
    try {
      List<Fields> groups = servers.inspect(address, "REPORT");
      return group < groups.size() ? groups.get(group).number(name).orElse(-1L) : -1;
    } catch (IOException unreachable) {
      return -1;
    }
  }

  /** Writes a few keys, which belong to different groups. */
  void put(Servers servers, String key) {
    for (int i = 0; i < 10; i++) {
      execute(servers, "put", key + i, "value of " + key + i);
    }
  }

  /** Reads the keys that {@link #put} has written. */
  void expect(Servers servers, String key) {
    for (int i = 0; i < 10; i++) {
      assertEquals("value of " + key + i, execute(servers, "get", key + i));
    }
  }

  /** Runs a shell command that must succeed, and returns its output. */
  String execute(Servers servers, String... words) {
    out.getBuffer().setLength(0);
    PrintWriter toOut = new PrintWriter(out);
    PrintWriter toErr = new PrintWriter(err);
    Router router = new Router(servers, System::nanoTime, Thread::sleep);
    Shell shell = new Shell(new ShellCommands(servers, router, toOut, toErr), toOut, toErr);
    assertEquals(0, shell.execute(List.of(words)), () -> err + processes.logs());
    return out.toString().trim();
  }

  /** Finds free ports for the nodes, their clients and their pages. */
  private static int freeBasePort() {
    int[] offsets =
        IntStream.range(0, NODES)
            .flatMap(node ->
                IntStream.of(0, Addresses.CLIENT_PORT_OFFSET, AdminPages.PORT_OFFSET)
                    .map(offset -> node + offset))
            .toArray();
    return FreePorts.findBase(offsets);
  }

  @Override
  public void close() {
    processes.close();
  }
}

package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Servers that run as processes, each with its own address, data directory and log file. {@link
 * #close} kills all of them.
 */
final class ServerProcesses implements AutoCloseable {

  static final int GROUPS = 2;

  private static final int CHECKPOINT_INSTANCES = 300;

  /** A server that is paused for longer closes the connections of its clients. */
  Duration lease = Duration.ofSeconds(1);

  private final Path directory;
  private final ServiceProcesses processes;
  private final SortedMap<Integer, Member> members = new TreeMap<>();

  /** Finds a free address for each node, with a free port for its clients. */
  ServerProcesses(Path directory, int nodes) throws IOException {
    this.directory = directory;
    this.processes = new ServiceProcesses(node -> directory.resolve("node-" + node + ".log"));
    for (int node = 1; node <= nodes; node++) {
      members.put(
          node, new Member(node, "127.0.0.1", FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET)));
    }
  }

  /**
   * Starts a server of this build.
   *
   * @param role the options for a founding member or for a node that joins later
   */
  void start(int node, String... role) throws IOException {
    start(Jvm.CLASS_PATH, node, role);
  }

  /** Starts a server of any build, from its class path. */
  void start(String classPath, int node, String... role) throws IOException {
    List<String> words = new ArrayList<>(List.of("server", "--id", Integer.toString(node)));
    words.addAll(List.of(role));
    words.addAll(List.of("--data", dataOf(node).toString()));
    words.addAll(
        List.of(
            "--groups", Integer.toString(GROUPS), "--lease-ms", Long.toString(lease.toMillis())));
    words.addAll(List.of("--checkpoint-instances", Integer.toString(CHECKPOINT_INSTANCES)));
    words.addAll(List.of("--kept-instances", "0"));
    words.add(ServerLifetime.STOP_AT_END_OF_INPUT);
    processes.start(
        node,
        Jvm.of(Main.class)
            .arguments(words)
            .options("-Xmx2g", "-XX:+UseSerialGC")
            .classPath(classPath));
  }

  /** Stops a server normally, and waits until it has exited. */
  void stop(int node) throws InterruptedException {
    processes.stop(node, 30);
  }

  void kill(int node) throws ExecutionException, InterruptedException {
    processes.kill(node).get();
  }

  /** Waits until a server has ended by itself, and returns its status. */
  int awaitExit(int node) throws InterruptedException {
    await("the end of node " + node, () -> !processes.process(node).isAlive());
    return processes.process(node).exitValue();
  }

  Member member(int node) {
    return members.get(node);
  }

  /** Returns nodes in the format of the command line. */
  String joined(int... nodes) {
    return String.join(
        ",", Arrays.stream(nodes).mapToObj(node -> members.get(node).toString()).toList());
  }

  /** Returns the client addresses of nodes. */
  List<InetSocketAddress> addresses(int... nodes) {
    return Arrays.stream(nodes).mapToObj(this::address).toList();
  }

  InetSocketAddress address(int node) {
    return InetSocketAddress.createUnresolved(
        "127.0.0.1", members.get(node).port() + Addresses.CLIENT_PORT_OFFSET);
  }

  Path dataOf(int node) {
    return directory.resolve("node-" + node);
  }

  /** Returns the output of all processes of a server. */
  String log(int node) {
    try {
      return processes.log(node);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Returns the logs of all servers. */
  String logs() {
    return processes.logs();
  }

  /**
   * Waits for a condition.
   *
   * @param what names the awaited condition in the error message
   */
  void await(String what, BooleanSupplier condition) throws InterruptedException {
    try {
      Await.slowly(120, what).until(condition::getAsBoolean);
    } catch (ConditionTimeoutException late) {
      throw new AssertionError("Timeout while waiting for " + what + ": " + logs(), late);
    }
  }

  @Override
  public void close() {
    processes.close();
  }
}

package io.github.skywalker.examples.journey.libraries;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Three server processes that {@code journey cluster} has started. */
final class RunningCluster implements AutoCloseable {

  static final String HOST = "127.0.0.1";

  /** A group, and the port of its master if it has one. */
  private static final Pattern MASTER =
      Pattern.compile("group=(\\d+)(?: master=\\d+ address=\\S+:(\\d+))?");

  private final int basePort =
      FreePorts.findBase(
          IntStream.range(0, 3)
              .flatMap(i ->
                  IntStream.of(i, i + Addresses.CLIENT_PORT_OFFSET, i + AdminPages.PORT_OFFSET))
              .toArray());
  private final ServiceProcesses processes;

  /**
   * Starts the cluster, and waits until each group has a master.
   *
   * @param javaOptions options for all its JVMs
   */
  RunningCluster(Path directory, String javaOptions, List<String> flags) throws IOException {
    this(System.getProperty("java.class.path"), directory, javaOptions, flags, false);
  }

  /** Makes {@code journey cluster} start static groups in a new directory, as releases did. */
  private void makeStatic(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("cluster.properties"), "nodes=3\ngroups=1\nbase-port=" + basePort + "\n");
  }

  /** Starts the cluster of any build. A static cluster of this build has one group. */
  RunningCluster(
      String classPath, Path directory, String javaOptions, List<String> flags, boolean isStatic)
      throws IOException {
    if (isStatic) {
      makeStatic(directory);
    }
    List<String> words =
        new ArrayList<>(
            List.of(
                "cluster",
                "--data",
                directory.toString(),
                "--base-port",
                Integer.toString(basePort)));
    words.addAll(flags);
    List<String> command = LaunchCommand.command(words);
    command.set(command.indexOf("-cp") + 1, classPath);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("JAVA_TOOL_OPTIONS", javaOptions);
    if (classPath.equals(System.getProperty("java.class.path"))) {
      builder.environment().putAll(Programs.LAUNCHER_VARIABLES);
    }
    processes = new ServiceProcesses(node -> directory.resolve("node-" + node + ".log"));
    processes.launch(builder);
  }

  private int portOf(int node) {
    return basePort + Addresses.CLIENT_PORT_OFFSET + node - 1;
  }

  /** Returns the client ports. */
  List<Integer> ports() {
    return processes.launched().keySet().stream().map(this::portOf).toList();
  }

  /** Returns the client port of the master of each group, when all nodes have their share. */
  List<Integer> awaitMasters(String password) throws Exception {
    // A majority suffices for the start, so one server may not listen yet.
    for (int port : ports()) {
      Conditions.await("client port " + port, () -> listens(port));
    }
    List<Integer> masters = new ArrayList<>();
    try (RawClient client =
        new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports().get(0)))) {
      client.call("AUTH default '" + password + "'");
      Conditions.await(
          "hash slots and balanced masters",
          () -> {
            masters.clear();
            List<MatchResult> groups = groupsWithKeys(client);
            groups.stream()
                .map(group -> group.group(2))
                .filter(Objects::nonNull)
                .forEach(
                    port -> masters.add(Integer.parseInt(port) + Addresses.CLIENT_PORT_OFFSET));
            int distinct = Math.min(groups.size(), ports().size());
            return client.call("CLUSTER INFO").startsWith("$")
                && !masters.isEmpty()
                && masters.size() == groups.size()
                && Set.copyOf(masters).size() == distinct;
          });
    }
    for (int port : ports()) {
      awaitOwners(port, password, Set.copyOf(masters).size());
    }
    return masters;
  }

  /** A managed server names a master to cluster clients only after that has announced its port. */
  private void awaitOwners(int port, String password, int owners) throws Exception {
    try (RawClient client =
        new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
      client.call("AUTH default '" + password + "'");
      Conditions.await(
          "the owners of the slots at port " + port,
          () -> {
            String info = client.call("CLUSTER INFO");
            return info.contains("cluster_known_nodes:" + ports().size())
                && info.contains("cluster_size:" + owners);
          });
    }
  }

  /** Makes the server with this client port the master of all groups with keys. */
  void moveMastersTo(int port) throws Exception {
    int node = port - portOf(1) + 1;
    String nodePort = Integer.toString(port - Addresses.CLIENT_PORT_OFFSET);
    try (RawClient client =
        new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
      Conditions.await(
          "the masters at port " + port,
          () -> {
            List<MatchResult> elsewhere =
                groupsWithKeys(client).stream()
                    .filter(group -> !nodePort.equals(group.group(2)))
                    .toList();
            for (MatchResult group : elsewhere) {
              client.call("JOURNEY MOVE-MASTER " + group.group(1) + " " + node);
            }
            return elsewhere.isEmpty();
          });
    }
  }

  private static List<MatchResult> groupsWithKeys(RawClient client) throws IOException {
    return MASTER
        .matcher(client.call("JOURNEY MASTER"))
        .results()
        .filter(group -> Integer.parseInt(group.group(1)) != Catalog.GROUP)
        .toList();
  }

  private static boolean listens(int port) throws IOException {
    try {
      new Socket(InetAddress.getLoopbackAddress(), port).close();
      return true;
    } catch (ConnectException starting) {
      return false;
    }
  }

  /** Kills the server with this client port. */
  void kill(int port) {
    processes.kill(port - portOf(1) + 1).join();
  }

  @Override
  public void close() {
    processes.close();
  }
}

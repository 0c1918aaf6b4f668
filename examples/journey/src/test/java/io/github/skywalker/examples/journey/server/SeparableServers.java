package io.github.skywalker.examples.journey.server;

import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Platform;
import io.github.skywalker.util.Relay;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The processes of the servers 0, 1 and 2, which can be frozen and cut off. Each resolves the name
 * "peer" to its own loopback address, where its relays to the other servers listen.
 */
final class SeparableServers implements AutoCloseable {
  static final Duration LEASE = Duration.ofSeconds(2);
  static final List<Integer> ALL = List.of(0, 1, 2);

  private final Path directory;
  private final ServiceProcesses processes;
  private final List<Integer> nodePorts = Stream.generate(FreePorts::find).limit(3).toList();
  private final List<Integer> clientPorts = Stream.generate(FreePorts::find).limit(3).toList();
  private final Map<List<Integer>, Relay> relays = new HashMap<>();

  SeparableServers(Path directory) {
    this.directory = directory;
    this.processes = new ServiceProcesses(server -> directory.resolve(server + ".log"));
  }

  void start(boolean isManaged) throws IOException, ClassNotFoundException {
    Class<?> main = Class.forName("io.github.skywalker.examples.journey.Main");
    Platform.assumeLoopbackAddress("127.0.0.11");
    Object[] nodes = nodePorts.stream().map(port -> "peer:" + port).toArray();
    for (int server : ALL) {
      String host = "127.0.0." + (11 + server);
      Path hosts = Files.writeString(directory.resolve(server + ".hosts"), host + " peer\n");
      for (int to : ALL) {
        int port = nodePorts.get(to);
        InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        relays.put(List.of(server, to), new Relay(new InetSocketAddress(host, port), target));
      }
      String kind =
          isManaged
              ? "--join %s,%s,%s --found-at-once --address ".formatted(nodes) + nodes[server]
              : "--members 1=%s,2=%s,3=%s --groups 1 --id ".formatted(nodes) + (server + 1);
      processes.start(
          server,
          Jvm.of(main, "server", "--listen", "127.0.0.1", "--lease-ms", LEASE.toMillis())
              .arguments(List.of(kind.split(" ", 0)))
              .arguments(List.of("--client-port", clientPorts.get(server)))
              .arguments(List.of("--data", directory.resolve("server-" + server)))
              .arguments(List.of(ServerLifetime.STOP_AT_END_OF_INPUT))
              .options("-Xmx512m", "-XX:+UseSerialGC", "-Djdk.net.hosts.file=" + hosts));
    }
  }

  RawClient connect(int server) throws IOException {
    return RawClient.local(clientPorts.get(server));
  }

  /** Sends a command on a new connection. */
  String ask(int server, String command) throws IOException {
    try (RawClient client = connect(server)) {
      return client.call(command);
    }
  }

  /** Waits until a server executes writes. */
  void awaitServing(int server) {
    Await.slowly(180, "server " + server)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> ask(server, "SET probe 1"), "+OK"::equals);
  }

  /** Waits until some servers name the same one of them as the master, and returns that one. */
  int awaitMasterAmong(List<Integer> servers) {
    List<Integer> named =
        Await.slowly(180, "a master among " + servers)
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(() -> namedBy(servers), all -> all.size() == 1 && servers.contains(all.get(0)));
    return named.get(0);
  }

  private List<Integer> namedBy(List<Integer> servers) throws IOException {
    Stream.Builder<Integer> named = Stream.builder();
    for (int server : servers) {
      String reply = ask(server, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster");
      named.add(
          ALL.stream().filter(i -> reply.endsWith(" " + clientPorts.get(i))).findAny().orElse(-1));
    }
    return named.build().distinct().toList();
  }

  void setFrozen(int server, boolean isFrozen) throws IOException, InterruptedException {
    processes.signal(server, isFrozen ? "STOP" : "CONT");
  }

  /** Holds back the bytes between a server and the others, or delivers them. */
  void setCutOff(int server, boolean isCutOff) {
    relays.forEach((pair, relay) -> {
      if (pair.contains(server)) {
        relay.block(isCutOff);
      }
    });
  }

  String logs() {
    return processes.logs();
  }

  @Override
  public void close() throws IOException {
    processes.close();
    for (Relay relay : relays.values()) {
      relay.close();
    }
  }
}

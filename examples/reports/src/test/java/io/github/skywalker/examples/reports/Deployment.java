package io.github.skywalker.examples.reports;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Platform;
import io.github.skywalker.util.Relay;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Four instances of the executable jar. Each one resolves the names of the others to loopback
 * addresses of its own, where relays listen. So each link can be cut.
 */
final class Deployment implements AutoCloseable {
  static final int INSTANCES = 4;

  private static final Path JAR = Path.of("target/reports-app.jar").toAbsolutePath();

  final ServiceProcesses processes;

  private final Path directory;
  private final int storePort;
  private final int[] ports = IntStream.generate(FreePorts::find).limit(INSTANCES).toArray();

  /** The relays, by the instances at their two ends. */
  private final Map<List<Integer>, Relay> relays = new HashMap<>();

  Deployment(Path directory, int storePort) throws IOException {
    assertTrue(Files.exists(JAR), "Build the jar first, with \"mvn package\"");
    Platform.assumeLoopbackAddress(addressOf(0, 1));
    this.directory = directory;
    this.storePort = storePort;
    this.processes = new ServiceProcesses(instance -> directory.resolve(instance + ".log"));
    for (int from = 0; from < INSTANCES; from++) {
      StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
      for (int to = 0; to < INSTANCES; to++) {
        hosts.append(addressOf(from, to)).append(" node").append(to).append('\n');
        if (from != to) {
          relays.put(
              List.of(from, to),
              new Relay(
                  new InetSocketAddress(addressOf(from, to), ports[to]),
                  new InetSocketAddress(addressOf(to, to), ports[to])));
        }
      }
      Files.writeString(directory.resolve(from + ".hosts"), hosts);
    }
  }

  private static String addressOf(int from, int to) {
    return from == to ? "127.0.0.1" : "127.0.0." + (10 + from);
  }

  String join() {
    return IntStream.range(0, 3)
        .mapToObj(instance -> "node" + instance + ":" + ports[instance])
        .collect(Collectors.joining(","));
  }

  /** Starts an instance, with its former data if it has any. */
  void start(int instance) throws IOException {
    processes.start(
        instance,
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Djdk.net.hosts.file=" + directory.resolve(instance + ".hosts"),
                "-Dstore=http://127.0.0.1:" + storePort + "/" + instance,
                "-jar",
                JAR.toString(),
                "--port=" + ports[instance],
                "--skywalker.address=node" + instance + ":" + ports[instance],
                "--skywalker.join=" + join(),
                "--skywalker.max-clients=1")
            .directory(directory.toFile()));
  }

  /** Holds back all bytes between an instance and the others, or lets them pass again. */
  void cut(int instance, boolean isCut) {
    relays.forEach(
        (ends, relay) -> {
          if (ends.contains(instance)) {
            relay.block(isCut);
          }
        });
  }

  @Override
  public void close() throws IOException {
    processes.close();
    for (Relay relay : relays.values()) {
      relay.close();
    }
  }
}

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
 * Four workers that run the executable jar. Each one resolves the names of the others to loopback
 * addresses of its own, where relays listen. So each link can be cut.
 */
final class Deployment implements AutoCloseable {
  static final int WORKERS = 4;

  private static final Path JAR = Path.of("target/reports-app.jar").toAbsolutePath();

  final ServiceProcesses processes;

  private final Path directory;
  private final int storePort;
  private final int[] ports = IntStream.generate(FreePorts::find).limit(WORKERS).toArray();

  /** The relays, by the workers at their two ends. */
  private final Map<List<Integer>, Relay> relays = new HashMap<>();

  Deployment(Path directory, int storePort) throws IOException {
    assertTrue(Files.exists(JAR), "Build the jar first, with \"mvn package\"");
    Platform.assumeLoopbackAddress(addressOf(0, 1));
    this.directory = directory;
    this.storePort = storePort;
    this.processes = new ServiceProcesses(worker -> directory.resolve(worker + ".log"));
    for (int from = 0; from < WORKERS; from++) {
      StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
      for (int to = 0; to < WORKERS; to++) {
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
        .mapToObj(worker -> "node" + worker + ":" + ports[worker])
        .collect(Collectors.joining(","));
  }

  /** Starts a worker, with its former data if it has any. */
  void start(int worker) throws IOException {
    processes.start(
        worker,
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Djdk.net.hosts.file=" + directory.resolve(worker + ".hosts"),
                "-Dstore=http://127.0.0.1:" + storePort + "/" + worker,
                "-jar",
                JAR.toString(),
                "--port=" + ports[worker],
                "--skywalker.address=node" + worker + ":" + ports[worker],
                "--skywalker.join=" + join(),
                "--skywalker.max-clients=1")
            .directory(directory.toFile()));
  }

  /** Holds back all bytes between a worker and the others, or lets them pass again. */
  void cut(int worker, boolean isCut) {
    relays.forEach((ends, relay) -> {
      if (ends.contains(worker)) {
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

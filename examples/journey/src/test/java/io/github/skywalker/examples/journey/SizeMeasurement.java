package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.collect.Streams;
import io.github.skywalker.examples.journey.libraries.Programs;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures one server with growing data, and prints tables. The class runs only if it is named with
 * {@code -Dtest}; docs/storage.md has the command and the results.
 *
 * <p>The server has three groups, G1, and the launcher's settings of malloc.
 *
 * <ul>
 *   <li>{@code keys} stores {@code -Dkeys=200000,2000000,20000000} keys with 100 random bytes, with
 *       a heap of 1 GB. The last release gets up to {@code -DreleasedKeys=2000000}. It prints the
 *       rates for random keys, the peak resident memory, the size of the databases, and the times
 *       of a checkpoint and a restart.
 *   <li>{@code oneSortedSet} stores {@code -Dmembers=20000000} members, with a heap of 512 MB. It
 *       prints the time of ZRANK after a restart, with the files dropped from the page cache.
 * </ul>
 */
class SizeMeasurement {
  private static final String PRESENT = System.getProperty("java.class.path");
  private static final String KEYS = System.getProperty("keys", "200000,2000000,20000000");
  private static final int RELEASED_KEYS = Integer.getInteger("releasedKeys", 2_000_000);
  private static final int MEMBERS = Integer.getInteger("members", 20_000_000);
  private static final int REQUESTS = 500_000;
  private static final Duration PATIENCE = Duration.ofMinutes(20);

  @TempDir Path directory;

  private final Random random = new Random(1);

  /** A server that can be restarted. */
  private final class Measured implements AutoCloseable {
    final int port = FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET);
    final Path home = Files.createTempDirectory(directory, "server");
    final String classPath;
    final String heap;
    ProgramRun run;
    RawClient client;

    Measured(String classPath, String heap) throws Exception {
      this.classPath = classPath;
      this.heap = heap;
      start();
    }

    void start() throws Exception {
      String options = "-Xms" + heap + " -Xmx" + heap + " -XX:+UseG1GC -XX:+ExitOnOutOfMemoryError";
      Map<String, String> variables =
          new HashMap<>(classPath.equals(PRESENT) ? Programs.LAUNCHER_VARIABLES : Map.of());
      variables.putAll(Map.of("JAVA_TOOL_OPTIONS", "", "_JAVA_OPTIONS", options));
      run =
          ProgramRun.start(
              home,
              variables,
              classPath,
              Main.class,
              "server --groups 3 --data data --address 127.0.0.1:%d --join 127.0.0.1:%<d"
                  .formatted(port));
      run.awaitOutput("listens for clients");
      client =
          new RawClient(
              new InetSocketAddress(
                  InetAddress.getLoopbackAddress(), port + Addresses.CLIENT_PORT_OFFSET),
              PATIENCE);
      Conditions.await("all groups", () -> client.call("DBSIZE").startsWith(":"));
    }

    double rate(String command, int keys) throws Exception {
      String line = "redis-benchmark --csv -c 50 -P 16 -d 100 -n " + REQUESTS + " -r " + keys;
      String csv =
          Programs.run(
              line + " -t " + command + " -p " + (port + Addresses.CLIENT_PORT_OFFSET), PATIENCE);
      return Double.parseDouble(csv.substring(csv.lastIndexOf('\n')).split("\"", -1)[3]);
    }

    long peakMebibytes() throws IOException {
      String status = Files.readString(Path.of("/proc/" + run.process().pid() + "/status"));
      return Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1")) >> 10;
    }

    long databaseMebibytes() {
      return Streams.stream(
                  com.google.common.io.Files.fileTraverser()
                      .breadthFirst(home.resolve("data/journey").toFile()))
              .filter(file -> file.getName().matches(".*\\.(sst|log)"))
              .mapToLong(File::length)
              .sum()
          >> 20;
    }

    @Override
    public void close() throws IOException {
      stop();
    }

    void stop() throws IOException {
      client.close();
      run.close();
    }
  }

  @Test
  @Timeout(7200)
  void keys() throws Exception {
    System.out.println(
        "| version | keys | SET/s | GET/s | resident MiB | databases MiB | checkpoint s | restart s"
            + " |");
    if (RELEASED_KEYS > 0) {
      measureKeys("last release", Releases.jar(), RELEASED_KEYS);
    }
    measureKeys("this build", PRESENT, Integer.MAX_VALUE);
  }

  private void measureKeys(String name, String classPath, int most) throws Exception {
    try (Measured server = new Measured(classPath, "1g")) {

      for (int keys :
          Splitter.on(',')
              .splitToStream(KEYS)
              .map(Integer::valueOf)
              .filter(count -> count <= most)
              .toList()) {
        // All keys are written again, because the values of redis-benchmark can be compressed.
        server.client.repeat(
            keys, 500, i -> List.of("SET", "key:" + Strings.padStart("" + i, 12, '0'), noise()));
        double checkpoint =
            seconds(() -> !server.client.call("JOURNEY CHECKPOINT").contains("failed"));
        long disk = server.databaseMebibytes();
        server.rate("SET", keys); // The JVM compiles meanwhile.
        double writes = server.rate("SET", keys);
        server.rate("GET", keys);
        double reads = server.rate("GET", keys);
        long resident = server.peakMebibytes();
        server.stop();
        double restart =
            seconds(() -> {
              server.start();
              return server.client.call("DBSIZE").equals(":" + keys);
            });
        System.out.printf(
            Locale.ROOT,
            "| %s | %,d | %,.0f | %,.0f | %,d | %,d | %.1f | %.1f |%n",
            name,
            keys,
            writes,
            reads,
            resident,
            disk,
            checkpoint,
            restart);
      }
    }
  }

  @Test
  @Timeout(7200)
  void oneSortedSet() throws Exception {
    try (Measured server = new Measured(PRESENT, "512m")) {
      long start = System.nanoTime();
      server.client.repeat(MEMBERS / 100, 20, SizeMeasurement::addMembers);
      System.out.printf(
          Locale.ROOT,
          "%,d members added in %.0f s; resident %,d MiB; databases %,d MiB%n",
          MEMBERS,
          (System.nanoTime() - start) / 1e9,
          server.peakMebibytes(),
          server.databaseMebibytes());
      server.stop();
      server.start();
      try (Stream<Path> files = Files.walk(server.home)) {
        for (Path table : files.filter(file -> file.toString().endsWith(".sst")).toList()) {
          Programs.run("dd iflag=nocache count=0 if=" + table); // Drops it from the page cache.
        }
      }
      double[] millis = new double[200];
      for (int i = 0; i < millis.length; i++) {
        int member = random.nextInt(MEMBERS);
        millis[i] =
            1000
                * seconds(
                    () -> server.client.call("ZRANK scores member:" + member).equals(":" + member));
      }
      double first = millis[0];
      Arrays.sort(millis);
      System.out.printf(
          Locale.ROOT,
          "ZRANK in ms: first %.1f, median %.1f, longest %.1f%n",
          first,
          millis[millis.length / 2],
          millis[millis.length - 1]);
    }
  }

  private static List<String> addMembers(int batch) {
    List<String> words = new ArrayList<>(List.of("ZADD", "scores"));
    for (int member = 100 * batch; member < 100 * batch + 100; member++) {
      words.addAll(List.of("" + member, "member:" + member));
    }
    return words;
  }

  private String noise() {
    byte[] value = new byte[100];
    random.nextBytes(value);
    return new String(value, ISO_8859_1);
  }

  /** Returns the duration of an action that must return true. */
  private static double seconds(Callable<Boolean> action) throws Exception {
    long start = System.nanoTime();
    assertTrue(action.call());
    return (System.nanoTime() - start) / 1e9;
  }
}

package io.github.skywalker.examples.journey.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures three journey nodes, one redis-server and three etcd members in one run, and prints a
 * table. All of them sync each write before they answer. The class runs only if it is named with
 * {@code -Dtest}; docs/speed.md lists its properties.
 */
class SpeedComparison {

  static final int VALUE_BYTES = 100;

  private static final String HOST = RunningCluster.HOST;
  private static final int KEYS = Integer.getInteger("keys", 1);
  private static final int ROUNDS = Integer.getInteger("rounds", 3);
  private static final int WARM_UP_ROUNDS = Integer.getInteger("warmup", 12);

  /** A load, which is a row of the table. */
  record Row(String command, int clients, int pipeline) {}

  private static final List<Row> ROWS =
      List.of(
          new Row("SET", 50, 16),
          new Row("GET", 50, 16),
          new Row("SET", 50, 1),
          new Row("GET", 50, 1),
          new Row("SET", 1, 1),
          new Row("GET", 1, 1));

  private interface Driver {
    double rate(Row row, int requests) throws Exception;
  }

  /** A measured system, and its rates so far. */
  private record Column(String name, Driver driver, Map<Row, List<Double>> rates) {
    Column(String name, Driver driver) {
      this(name, driver, new HashMap<>());
    }

    /** Runs a load for about 0.7 seconds, judging by the previous rate. */
    void measure(Row row) throws Exception {
      List<Double> own = rates.computeIfAbsent(row, each -> new ArrayList<>());
      own.add(
          driver.rate(
              row,
              own.isEmpty()
                  ? 300 + 5 * row.clients() * row.pipeline()
                  : (int) (0.7 * own.get(own.size() - 1))));
      System.err.printf(Locale.ROOT, "%s, %s: %,.0f/s%n", name, row, own.get(own.size() - 1));
    }

    double median(Row row) {
      List<Double> own = rates.get(row);
      return own.stream().skip(own.size() - ROUNDS).sorted().toList().get(ROUNDS / 2);
    }
  }

  @TempDir Path directory;

  private final Closer closer = Closer.create();

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  @Test
  @Timeout(3600)
  void withRedisAndEtcd() throws Exception {
    Column redis = startRedis();
    Column etcd = startEtcd();
    round(List.of(redis, etcd));
    List<Column> journey = startThisBuild("journey");
    List<Column> columns = new ArrayList<>(List.of(redis));
    columns.addAll(journey);
    for (int i = 0; i < WARM_UP_ROUNDS; i++) {
      round(List.of(journey.get(i % 2)));
    }
    columns.add(etcd);
    compare(columns);
  }

  @Test
  @Timeout(3600)
  void withTheLastRelease() throws Exception {
    List<Column> columns =
        List.of(
            startJourney("last release", Releases.jar(), launcherOptions(), false).get(0),
            startThisBuild("this build").get(0));
    for (int i = 0; i < WARM_UP_ROUNDS; i++) {
      round(columns);
    }
    compare(columns);
  }

  @Test
  @Timeout(3600)
  void withStaticGroups() throws Exception {
    List<Column> fixed =
        startJourney("static", System.getProperty("java.class.path"), launcherOptions(), true);
    List<Column> managed = startThisBuild("managed");
    for (int i = 0; i < WARM_UP_ROUNDS; i++) {
      round(List.of(fixed.get(i % 2), managed.get(i % 2)));
    }
    compare(List.of(fixed.get(0), managed.get(0)));
    compare(List.of(fixed.get(1), managed.get(1)));
  }

  /** Prints the rates, and their ratios to those of the first column. */
  private static void compare(List<Column> columns) throws Exception {
    for (int i = 0; i < ROUNDS; i++) {
      round(columns);
    }
    System.out.println(
        "| requests per second | "
            + String.join(" | ", columns.stream().map(Column::name).toList())
            + " |");
    for (Row row : ROWS) {
      System.out.printf(
          Locale.ROOT, "| %s, `-c %d -P %d` |", row.command(), row.clients(), row.pipeline());
      for (Column column : columns) {
        System.out.printf(
            Locale.ROOT,
            " %,.0f (%.2f) |",
            column.median(row),
            column.median(row) / columns.get(0).median(row));
      }
      System.out.println();
    }
  }

  private static void round(List<Column> columns) throws Exception {
    for (Row row : ROWS) {
      for (Column column : columns) {
        column.measure(row);
      }
    }
  }

  /** The program fails at the first error that a server answers. */
  private static Driver redisBenchmark(int port) {
    return (row, requests) -> {
      String csv =
          Programs.run(
              String.format(
                  Locale.ROOT,
                  "redis-benchmark --csv -h %s -p %d -t %s -c %d -P %d -n %d -d %d %s",
                  HOST,
                  port,
                  row.command(),
                  row.clients(),
                  row.pipeline(),
                  requests,
                  VALUE_BYTES,
                  KEYS > 1 ? "-r " + KEYS : ""));
      return Double.parseDouble(csv.substring(csv.lastIndexOf('\n')).split("\"", -1)[3]);
    };
  }

  private List<Column> startThisBuild(String name) throws Exception {
    return startJourney(name, System.getProperty("java.class.path"), launcherOptions(), false);
  }

  /** Returns the options of jvm.sh that affect the speed. The last release has the same ones. */
  private static String launcherOptions() throws IOException {
    Path mode = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
    boolean asksForHugePages = Files.exists(mode) && Files.readString(mode).contains("[madvise]");
    return "-XX:FreqInlineSize=100 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6"
        + (asksForHugePages ? " -XX:+UseTransparentHugePages" : "");
  }

  private List<Column> startJourney(String name, String classPath, String options, boolean isStatic)
      throws Exception {
    RunningCluster cluster =
        new RunningCluster(classPath, directory.resolve(name), options, List.of(), isStatic);
    closer.register(cluster::close);
    List<Integer> masters = cluster.awaitMasters("");
    int group = Slots.groupOf(Slots.of("key:__rand_int__".getBytes(UTF_8)), masters.size());
    try (RawClient client =
        new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), masters.get(0)))) {
      String value = "v".repeat(VALUE_BYTES);
      client.repeat(
          KEYS, 500, i -> List.of("SET", "key:" + Strings.padStart("" + i, 12, '0'), value));
    }
    int other =
        cluster.ports().stream()
            .filter(port -> !port.equals(masters.get(group)))
            .findFirst()
            .orElseThrow();
    return List.of(
        new Column(name + ", at the master", redisBenchmark(masters.get(group))),
        new Column(name + ", at another server", redisBenchmark(other)));
  }

  private Column startRedis() throws Exception {
    int port = FreePorts.find();
    Path log =
        start(
            "redis",
            "redis-server",
            "--bind",
            HOST,
            "--port",
            Integer.toString(port),
            "--save",
            "",
            "--appendonly",
            "yes",
            "--appendfsync",
            "always");
    Conditions.await("redis-server", () -> Files.readString(log).contains("Ready to accept"));
    return new Column("redis-server", redisBenchmark(port));
  }

  private Column startEtcd() throws Exception {
    List<Integer> ports = Stream.generate(() -> FreePorts.findBase(0, 1)).limit(3).toList();
    String members =
        String.join(",", ports.stream().map(port -> port + "=" + url(port + 1)).toList());
    Map<Integer, Path> logs = new HashMap<>();
    for (int port : ports) {
      logs.put(
          port,
          start(
              "etcd-" + port,
              "etcd",
              "--name=" + port,
              "--initial-cluster=" + members,
              "--listen-client-urls=" + url(port),
              "--advertise-client-urls=" + url(port),
              "--listen-peer-urls=" + url(port + 1),
              "--initial-advertise-peer-urls=" + url(port + 1)));
    }
    for (Path log : logs.values()) {
      Conditions.await(
          "etcd", () -> Files.readString(log).contains("ready to serve client requests"));
    }
    for (int port : ports) {
      if (Files.readString(logs.get(port)).contains("became leader")) {
        return new Column(
            "etcd, at the leader", (row, requests) -> new EtcdLoad(row, KEYS, requests).run(port));
      }
    }
    throw new AssertionError("No member of etcd has logged that it leads");
  }

  private static String url(int port) {
    return "http://" + HOST + ":" + port;
  }

  /** Starts a server in a directory of its own, and returns its log. */
  private Path start(String name, String... command) throws IOException {
    Path home = Files.createDirectory(directory.resolve(name));
    Path log = home.resolve("log");
    Process process =
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    closer.register(() -> process.destroyForcibly().onExit().join());
    return log;
  }
}

package io.github.skywalker.examples.saber.speed;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.math.Quantiles;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.Ensemble;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures three servers of saber and three of Apache ZooKeeper in turns, and prints tables. */
@Command(name = "comparison", mixinStandardHelpOptions = true, showDefaultValues = true)
public final class Comparison implements Callable<Integer> {

  private static final String SETTINGS = "maxSessionTimeout=600000\n";

  /** ZooKeeper takes snapshots about as rarely as saber, instead of every 100,000 writes. */
  private static final String APACHE_SETTINGS = SETTINGS + "forceSync=yes\nsnapCount=2000000\n";

  private enum Part {
    LIGHT,
    JAVA,
    FAILOVER
  }

  @Option(names = "--data", description = "a directory on the disk to measure")
  private Path data = Path.of("target");

  @Option(names = "--parts", split = ",", description = "any of light, java and failover")
  private List<Part> parts = List.of(Part.values());

  @Option(names = "--rounds", description = "measurements of each case")
  private int rounds = 3;

  @Option(names = "--warmup-rounds", description = "rounds that are not counted")
  private int warmupRounds = 14;

  @Option(names = "--millis", description = "duration of one measurement")
  private int millis = 300;

  /** With full inlining, the compilers of six JVMs would keep few cores busy for the whole run. */
  @Option(names = "--java-options", split = ",", description = "options of all six JVMs")
  private List<String> javaOptions =
      List.of(
          "-Xms2g",
          "-Xmx2g",
          "-Xmn64m",
          "-XX:+UseParallelGC",
          "-XX:FreqInlineSize=50",
          "-XX:InlineSmallCode=500",
          "-XX:MaxInlineLevel=6");

  private final ExecutorService threads = Executors.newCachedThreadPool();

  private Comparison() {}

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Comparison())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (parts.contains(Part.LIGHT) || parts.contains(Part.JAVA)) {
      withNewClusters(false);
    }
    if (parts.contains(Part.FAILOVER)) {
      withNewClusters(true);
    }
    return 0;
  }

  private void withNewClusters(boolean isFailover) throws Exception {
    Path directory = Files.createTempDirectory(Files.createDirectories(data), "comparison");
    try (ProcessCluster saber =
            ProcessCluster.saber(directory.resolve("saber"), 3, javaOptions, SETTINGS);
        ProcessCluster apache =
            ProcessCluster.apache(directory.resolve("apache"), javaOptions, APACHE_SETTINGS)) {
      if (isFailover) {
        System.out.println("\n| system | killed | its client: longest wait, failed | others |");
        System.out.println("|---|---|---|---|");
        failover("saber", saber);
        failover("ZooKeeper", apache);
        return;
      }
      fill(saber);
      fill(apache);
      int warmup = warmupRounds;
      for (Part client : parts.stream().filter(part -> part != Part.FAILOVER).toList()) {
        throughput(client, drivers(saber, client), drivers(apache, client), warmup);
        warmup = 1; // Only the next client needs it.
      }
    } finally {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  private static void fill(Ensemble cluster) throws IOException {
    try (RawClient client = RawClient.open(cluster.address(1))) {
      client.succeed(
          Call.multi(
              Load.PATHS.stream()
                  .map(path ->
                      Op.create(path, Load.DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                  .toList()));
    }
  }

  /** Returns a session on each server, that on the master first. */
  private static List<Driver> drivers(Ensemble cluster, Part client) throws Exception {
    List<Driver> drivers = new ArrayList<>();
    for (int server = cluster.master(); drivers.size() < 3; server = cluster.after(server)) {
      drivers.add(
          client == Part.LIGHT ? Driver.light(cluster, server) : Driver.java(cluster, server));
    }
    return drivers;
  }

  private void throughput(Part client, List<Driver> saber, List<Driver> apache, int warmup)
      throws Exception {
    List<Load> loads =
        Stream.of(Load.Kind.values())
            .flatMap(kind -> Stream.of(1, 64, 1024).map(inFlight -> new Load(kind, inFlight)))
            .toList();
    Map<Load, List<double[]>> rates = new LinkedHashMap<>();
    for (int round = -warmup; round < rounds; round++) {
      System.err.print(round < 0 ? "warm-up:" : "round " + (round + 1) + ":");
      for (Load load : loads) {
        double[] pair = {rate(saber, load), rate(apache, load)};
        System.err.printf(" %.0f/%.0f", pair[0], pair[1]);
        if (round >= 0) {
          rates.computeIfAbsent(load, first -> new ArrayList<>()).add(pair);
        }
      }
      System.err.println();
    }
    System.out.println(
        "\n| "
            + client
            + " client | in flight | saber/s | ZooKeeper/s | ratio |\n|---|---:|---:|---:|---:|");
    rates.forEach((load, pairs) -> {
      double ours = median(pairs, pair -> pair[0]);
      double theirs = median(pairs, pair -> pair[1]);
      System.out.printf(
          Locale.ROOT,
          "| %s | %,d | %,.0f | %,.0f | %.1f |%n",
          load.kind().title,
          load.inFlight(),
          ours,
          theirs,
          ours / theirs);
    });
  }

  /** Spreads the requests over the sessions. A single request goes to the master. */
  private double rate(List<Driver> drivers, Load load) throws Exception {
    long start = System.nanoTime();
    List<Future<Long>> sessions = new ArrayList<>();
    for (Driver driver : drivers) {
      int share = (load.inFlight() + drivers.size() - 1 - sessions.size()) / drivers.size();
      sessions.add(
          threads.submit(() -> driver.run(load, share, start + MILLISECONDS.toNanos(millis))));
    }
    long answered = 0;
    for (Future<Long> session : sessions) {
      answered += session.get();
    }
    return answered * 1e9 / (System.nanoTime() - start);
  }

  private void failover(String system, ProcessCluster cluster) throws Exception {
    for (String role : List.of("follower", "master")) {
      List<Failover> own = new ArrayList<>();
      List<Failover> others = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        int victim = role.equals("master") ? cluster.master() : cluster.after(cluster.master());
        List<Failover> results = Failover.measure(cluster, victim, threads);
        own.add(results.get(0));
        others.addAll(results.subList(1, 3));
      }
      System.out.printf("| %s | %s | %s | %s |%n", system, role, worst(own), worst(others));
    }
  }

  private static String worst(List<Failover> results) {
    return String.format(
        Locale.ROOT,
        "%,d ms, %d",
        results.stream().mapToLong(Failover::longestMillis).max().orElseThrow(),
        results.stream().mapToLong(Failover::failed).max().orElseThrow());
  }

  private static double median(List<double[]> pairs, ToDoubleFunction<double[]> value) {
    return Quantiles.median().compute(pairs.stream().mapToDouble(value).toArray());
  }
}

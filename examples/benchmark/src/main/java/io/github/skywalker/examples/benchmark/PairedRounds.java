package io.github.skywalker.examples.benchmark;

import com.google.common.io.Closer;
import io.github.skywalker.api.Shard;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.store.ShardNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import picocli.CommandLine.Option;

/** The options, nodes and rounds that the commands {@code queries} and {@code shards} share. */
final class PairedRounds {

  /** Two loads that are compared. */
  interface Pair {
    /** Runs one of the two loads for a time, and returns its calls per second. */
    double rate(boolean isFirst, Duration time) throws IOException;
  }

  /** The work of a command on one cluster. */
  interface Work {
    void run(Client client) throws IOException;
  }

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
  private Path data = Path.of("benchmark-data");

  @Option(
      names = "--java-options",
      paramLabel = "OPTIONS",
      split = " ",
      defaultValue = "-Xms768m -Xmx768m -XX:+AlwaysPreTouch",
      description =
          "options for the JVMs of the nodes, separated by spaces; default ${DEFAULT-VALUE}")
  private List<String> javaOptions = List.of();

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "number of shards; default ${DEFAULT-VALUE}")
  int shards = 64;

  @Option(
      names = "--window",
      paramLabel = "N",
      description = "calls in flight; default ${DEFAULT-VALUE}")
  int window = 1024;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "500ms",
      description = "length of each measurement; default ${DEFAULT-VALUE}")
  private Duration duration = Duration.ZERO;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "number of pairs of measurements; default ${DEFAULT-VALUE}")
  private int rounds;

  PairedRounds(int defaultRounds) {
    this.rounds = defaultRounds;
  }

  /** Checks the options, and runs the work with a client of three new nodes. */
  void onNewCluster(String command, Work work) throws IOException {
    if (shards < 1 || shards > Shard.MAX_COUNT) {
      throw new IllegalArgumentException("--shards must be between 1 and " + Shard.MAX_COUNT);
    } else if (window < 1 || rounds < 1 || duration.toMillis() < 1) {
      throw new IllegalArgumentException("--window, --rounds and --duration must be positive");
    }
    LimitMeter.checkIsDisk(Files.createDirectories(data));
    Path directory = Files.createTempDirectory(data.toAbsolutePath(), command + "-");
    try (Closer nodes = Closer.create();
        Client client =
            Client.connect(ShardNode.startAll(ShardNode.class, javaOptions, directory, nodes))) {
      work.run(client);
    } finally {
      Run.delete(directory);
    }
  }

  /** Runs all loads in turns. */
  void warmUp(Duration time, List<Pair> pairs) throws IOException {
    for (long left = time.dividedBy(duration); left > 0; left--) {
      pairs.get((int) (left / 2 % pairs.size())).rate(left % 2 == 0, duration);
    }
  }

  /**
   * Measures two loads with the given names, and describes their rates. Each load begins every
   * second round, so that a trend favours neither.
   */
  String compare(String firstName, String secondName, Pair pair) throws IOException {
    double[] first = new double[rounds];
    double[] second = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      boolean firstBegins = round % 2 == 0;
      (firstBegins ? first : second)[round] = pair.rate(firstBegins, duration);
      (firstBegins ? second : first)[round] = pair.rate(!firstBegins, duration);
    }
    double[] ratios = new double[rounds];
    Arrays.setAll(ratios, round -> first[round] / second[round]);
    return String.format(
        Locale.ROOT,
        "%s %,.0f/s, %s %,.0f/s, ratio %.2f (medians; the ratios of the rounds are %.2f to %.2f)",
        firstName,
        Figures.median(DoubleStream.of(first)),
        secondName,
        Figures.median(DoubleStream.of(second)),
        Figures.median(DoubleStream.of(ratios)),
        DoubleStream.of(ratios).min().orElseThrow(),
        DoubleStream.of(ratios).max().orElseThrow());
  }
}

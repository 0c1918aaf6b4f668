package io.github.skywalker.examples.benchmark;

import com.google.common.io.Closer;
import io.github.skywalker.api.Shard;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.store.QueryComparison;
import io.github.skywalker.examples.benchmark.store.ShardNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code queries}. */
@Command(
    name = "queries",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Compares linearizable queries with writes, to one group and to shards, from a client of"
            + " three processes.")
final class QueriesCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--data", paramLabel = "DIR", description = "directory on the disk to measure")
  private Path data = Path.of("benchmark-data");

  @Option(
      names = "--java-options",
      paramLabel = "OPTIONS",
      split = " ",
      defaultValue = "-Xms768m -Xmx768m -XX:+AlwaysPreTouch",
      description = "options for the JVMs of the nodes, separated by spaces")
  private List<String> javaOptions = List.of();

  @Option(names = "--shards", paramLabel = "N", description = "number of shards")
  private int count = 64;

  @Option(names = "--window", paramLabel = "N", description = "calls in flight")
  private int window = 1024;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "90s",
      description = "load of all four kinds before the first round")
  private Duration warmup = Duration.ZERO;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "500ms",
      description = "length of each measurement")
  private Duration duration = Duration.ZERO;

  @Option(names = "--rounds", paramLabel = "N", description = "number of pairs of measurements")
  private int rounds = 20;

  @Override
  public Integer call() throws IOException {
    if (count < 1 || count > Shard.MAX_COUNT) {
      throw new IllegalArgumentException("--shards must be between 1 and " + Shard.MAX_COUNT);
    } else if (window < 1 || rounds < 1 || duration.toMillis() < 1) {
      throw new IllegalArgumentException("--window, --rounds and --duration must be positive");
    }
    LimitMeter.checkIsDisk(Files.createDirectories(data));
    Path directory = Files.createTempDirectory(data.toAbsolutePath(), "queries-");
    try (Closer nodes = Closer.create();
        Client client =
            Client.connect(ShardNode.startAll(ShardNode.class, javaOptions, directory, nodes))) {
      QueryComparison single = QueryComparison.ofGroup(client, window);
      QueryComparison shards = QueryComparison.ofShards(client, count, window);
      for (long left = warmup.dividedBy(duration); left > 0; left--) {
        (left % 4 < 2 ? single : shards).rate(left % 2 == 0, duration);
      }
      measure("1 group", single);
      measure(count + " shards", shards);
    } finally {
      Run.delete(directory);
    }
    return CommandLine.ExitCode.OK;
  }

  /** Each kind goes first in every second round, so that a trend favours neither. */
  private void measure(String name, QueryComparison comparison) throws IOException {
    double[] queries = new double[rounds];
    double[] writes = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      boolean queriesGoFirst = round % 2 == 0;
      (queriesGoFirst ? queries : writes)[round] = comparison.rate(queriesGoFirst, duration);
      (queriesGoFirst ? writes : queries)[round] = comparison.rate(!queriesGoFirst, duration);
    }
    double[] ratios = new double[rounds];
    Arrays.setAll(ratios, round -> queries[round] / writes[round]);
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        Locale.ROOT,
        "%-10s queries %,.0f/s, writes %,.0f/s, ratio %.2f (medians; the ratios of the rounds are"
            + " %.2f to %.2f)%n",
        name,
        Figures.median(DoubleStream.of(queries)),
        Figures.median(DoubleStream.of(writes)),
        Figures.median(DoubleStream.of(ratios)),
        DoubleStream.of(ratios).min().orElseThrow(),
        DoubleStream.of(ratios).max().orElseThrow());
    out.flush();
  }
}

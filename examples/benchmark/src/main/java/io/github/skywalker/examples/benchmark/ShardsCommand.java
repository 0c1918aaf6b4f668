package io.github.skywalker.examples.benchmark;

import com.google.common.io.Closer;
import io.github.skywalker.api.Shard;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.store.ShardComparison;
import io.github.skywalker.examples.benchmark.store.ShardComparison.Route;
import io.github.skywalker.examples.benchmark.store.ShardComparison.State;
import io.github.skywalker.examples.benchmark.store.ShardNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code shards}. */
@Command(
    name = "shards",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Compares the writes of many tenants in shards with those in as many single groups, from"
            + " a client of three processes.")
final class ShardsCommand implements Callable<Integer> {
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

  @Option(names = "--shards", paramLabel = "N", description = "number of shards, and of groups")
  private int count = 64;

  @Option(names = "--tenants", paramLabel = "N", description = "number of keys")
  private int tenants = 1_000_000;

  @Option(names = "--window", paramLabel = "N", description = "writes in flight")
  private int window = 1024;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "70s",
      description = "load before the first round")
  private Duration warmup = Duration.ZERO;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "500ms",
      description = "length of each measurement")
  private Duration duration = Duration.ZERO;

  @Option(names = "--rounds", paramLabel = "N", description = "number of pairs of measurements")
  private int rounds = 60;

  @Override
  public Integer call() throws IOException {
    if (count < 1 || count > Shard.MAX_COUNT) {
      throw new IllegalArgumentException("--shards must be between 1 and " + Shard.MAX_COUNT);
    } else if (tenants < 1 || window < 1 || rounds < 1 || duration.toMillis() < 1) {
      throw new IllegalArgumentException(
          "--tenants, --window, --rounds and --duration must be positive");
    }
    LimitMeter.checkIsDisk(Files.createDirectories(data));
    for (State state : State.values()) {
      Path directory = Files.createTempDirectory(data.toAbsolutePath(), "shards-");
      try (Closer nodes = Closer.create();
          Client client =
              Client.connect(ShardNode.startAll(ShardNode.class, javaOptions, directory, nodes))) {
        measure(state, new ShardComparison(client, state, count, tenants, window));
      } finally {
        Run.delete(directory);
      }
    }
    return CommandLine.ExitCode.OK;
  }

  /** Each route goes first in every second round, so that a trend favours neither. */
  private void measure(State state, ShardComparison comparison) throws IOException {
    for (long left = warmup.dividedBy(duration); left > 0; left--) {
      comparison.rate(left % 2 == 0 ? Route.SHARDS : Route.GROUPS, duration);
    }
    double[] shards = new double[rounds];
    double[] groups = new double[rounds];
    double[] ratios = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      boolean shardsGoFirst = round % 2 == 0;
      double first = comparison.rate(shardsGoFirst ? Route.SHARDS : Route.GROUPS, duration);
      double second = comparison.rate(shardsGoFirst ? Route.GROUPS : Route.SHARDS, duration);
      shards[round] = shardsGoFirst ? first : second;
      groups[round] = shardsGoFirst ? second : first;
      ratios[round] = shards[round] / groups[round];
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        Locale.ROOT,
        "%-8s shards %,.0f/s, groups %,.0f/s, ratio %.2f (medians; the ratios of the rounds are"
            + " %.2f to %.2f)%n",
        state.name().toLowerCase(Locale.ROOT),
        Figures.median(DoubleStream.of(shards)),
        Figures.median(DoubleStream.of(groups)),
        Figures.median(DoubleStream.of(ratios)),
        DoubleStream.of(ratios).min().orElseThrow(),
        DoubleStream.of(ratios).max().orElseThrow());
    out.flush();
  }
}

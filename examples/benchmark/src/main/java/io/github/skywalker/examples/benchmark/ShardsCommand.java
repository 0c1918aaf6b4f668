package io.github.skywalker.examples.benchmark;

import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.store.ShardComparison;
import io.github.skywalker.examples.benchmark.store.ShardComparison.Route;
import io.github.skywalker.examples.benchmark.store.ShardComparison.State;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code shards}. */
@Command(
    name = "shards",
    mixinStandardHelpOptions = true,
    description =
        "Compares the writes of many tenants in shards with those in as many single groups, from"
            + " a client of three processes.")
final class ShardsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PairedRounds rounds = new PairedRounds(60);

  @Option(
      names = "--tenants",
      paramLabel = "N",
      description = "number of keys; default ${DEFAULT-VALUE}")
  private int tenants = 1_000_000;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "70s",
      description = "load before the first round; default ${DEFAULT-VALUE}")
  private Duration warmup = Duration.ZERO;

  @Override
  public Integer call() throws IOException {
    if (tenants < 1) {
      throw new IllegalArgumentException("--tenants must be positive");
    }
    for (State state : State.values()) {
      rounds.onNewCluster("shards", client -> measure(client, state));
    }
    return CommandLine.ExitCode.OK;
  }

  private void measure(Client client, State state) throws IOException {
    ShardComparison comparison =
        new ShardComparison(client, state, rounds.shards, tenants, rounds.window);
    PairedRounds.Pair pair =
        (isFirst, time) -> comparison.rate(isFirst ? Route.SHARDS : Route.GROUPS, time);
    rounds.warmUp(warmup, List.of(pair));
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%-8s %s%n",
        state.name().toLowerCase(Locale.ROOT), rounds.compare("shards", "groups", pair));
    out.flush();
  }
}

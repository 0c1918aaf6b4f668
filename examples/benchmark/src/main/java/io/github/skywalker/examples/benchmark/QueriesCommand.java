package io.github.skywalker.examples.benchmark;

import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.store.QueryComparison;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code queries}. */
@Command(
    name = "queries",
    mixinStandardHelpOptions = true,
    description =
        "Compares linearizable queries with writes, to one group and to shards, from a client of"
            + " three processes.")
final class QueriesCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PairedRounds rounds = new PairedRounds(20);

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "90s",
      description = "load of all four kinds before the first round; default ${DEFAULT-VALUE}")
  private Duration warmup = Duration.ZERO;

  @Override
  public Integer call() throws IOException {
    rounds.onNewCluster("queries", this::measure);
    return CommandLine.ExitCode.OK;
  }

  private void measure(Client client) throws IOException {
    PairedRounds.Pair single = QueryComparison.ofGroup(client, rounds.window)::rate;
    PairedRounds.Pair shards = QueryComparison.ofShards(client, rounds.shards, rounds.window)::rate;
    rounds.warmUp(warmup, List.of(single, shards));
    compare("1 group", single);
    compare(rounds.shards + " shards", shards);
  }

  private void compare(String name, PairedRounds.Pair pair) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%-10s %s%n", name, rounds.compare("queries", "writes", pair));
    out.flush();
  }
}

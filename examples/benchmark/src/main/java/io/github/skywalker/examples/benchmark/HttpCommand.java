package io.github.skywalker.examples.benchmark;

import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.store.GatewayComparison;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code gateway}. */
@Command(
    name = "gateway",
    mixinStandardHelpOptions = true,
    description =
        "Compares commands through the HTTP gateway with those of a Java client, to the shards of"
            + " three processes, with 64 callers and with --window callers.")
final class HttpCommand implements Callable<Integer> {
  private static final int FEW_CALLERS = 64;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PairedRounds rounds = new PairedRounds(20);

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "90s",
      description = "load of all kinds before the first round; default ${DEFAULT-VALUE}")
  private Duration warmup = Duration.ZERO;

  @Override
  public Integer call() throws IOException {
    rounds.onNewCluster("gateway", this::measure);
    return CommandLine.ExitCode.OK;
  }

  private void measure(Client client) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    int most = rounds.window;
    try (GatewayComparison loads = new GatewayComparison(client, rounds.shards, most)) {
      rounds.warmUp(warmup, List.of(pair(loads, most, false), pair(loads, most, true)));
      for (int callers : IntStream.of(Math.min(FEW_CALLERS, most), most).distinct().toArray()) {
        for (boolean hasKeys : List.of(false, true)) {
          String name = hasKeys ? "HTTP with keys" : "HTTP";
          out.printf(
              "%4d callers: %s%n",
              callers, rounds.compare(name, "Java", pair(loads, callers, hasKeys)));
          out.flush();
        }
      }
    }
  }

  private static PairedRounds.Pair pair(GatewayComparison loads, int callers, boolean hasKeys) {
    return (isHttp, time) ->
        isHttp ? loads.ofGateway(callers, hasKeys, time) : loads.ofClient(callers, time);
  }
}

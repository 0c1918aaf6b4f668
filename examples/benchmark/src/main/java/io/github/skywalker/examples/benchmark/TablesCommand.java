package io.github.skywalker.examples.benchmark;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.ycsb.Mix;
import io.github.skywalker.examples.benchmark.ycsb.Round;
import io.github.skywalker.examples.benchmark.ycsb.SkywalkerRows;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code tables}. */
@Command(
    name = "tables",
    mixinStandardHelpOptions = true,
    description =
        "Compares records and tables with hand-written bytes, under the workloads of YCSB. Both"
            + " have shards in the same three processes, and take turns.")
final class TablesCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  /** An engine favours its first 16 databases, so the shards of both sides must be among those. */
  @Mixin private YcsbRounds rounds = new YcsbRounds(6);

  @Option(
      names = "--window",
      paramLabel = "N",
      description =
          "operations that one thread keeps in flight; 0 for the threads of YCSB; default"
              + " ${DEFAULT-VALUE}")
  private int window = 0;

  @Override
  public Integer call() throws IOException {
    if (window < 0) {
      throw new IllegalArgumentException("--window must not be negative");
    } else if (rounds.shards.size() > 1) {
      throw new IllegalArgumentException("--shards takes one number in this command");
    }
    List<String> lines = new ArrayList<>();
    for (var system : rounds.systems(Map.of()).entrySet()) {
      rounds
          .measure(
              system.getKey(),
              system.getValue(),
              layout -> true,
              window,
              false,
              spec.commandLine().getErr())
          .forEach((mix, layouts) -> lines.add(line(system.getKey(), mix, layouts)));
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "| system | workload | records and tables, operations/s | hand-written bytes | ratio"
            + " | in single rounds | processor us each |");
    out.println("|---|---|---:|---:|---:|---|---|");
    lines.forEach(out::println);
    out.flush();
    return CommandLine.ExitCode.OK;
  }

  private String line(String system, Mix mix, Map<String, List<Round>> layouts) {
    List<Round> tables =
        requireNonNull(layouts.get(SkywalkerRows.tables(rounds.shards.getFirst())));
    List<Round> bytes = requireNonNull(layouts.get(SkywalkerRows.BYTES));
    double[] ratios =
        IntStream.range(0, tables.size())
            .mapToDouble(i -> tables.get(i).perSecond() / bytes.get(i).perSecond())
            .sorted()
            .toArray();
    return String.format(
        Locale.ROOT,
        "| %s | %s | %,.0f | %,.0f | %.2f | %.2f to %.2f | %.1f, %.1f |",
        system,
        mix,
        Round.median(tables).perSecond(),
        Round.median(bytes).perSecond(),
        Figures.median(DoubleStream.of(ratios)),
        ratios[0],
        ratios[ratios.length - 1],
        Round.median(tables).cpuMicros(),
        Round.median(bytes).cpuMicros());
  }
}

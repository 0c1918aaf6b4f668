package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.meter.OutputFile;
import io.github.skywalker.examples.benchmark.ycsb.Mix;
import io.github.skywalker.examples.benchmark.ycsb.Round;
import io.github.skywalker.examples.benchmark.ycsb.SkywalkerRows;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code ycsb}. */
@Command(
    name = "ycsb",
    mixinStandardHelpOptions = true,
    description =
        "Runs the workloads A, B and C of YCSB on records and tables in shards, and on other"
            + " stores. Each system has three servers.")
final class YcsbCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private YcsbRounds rounds = new YcsbRounds(12);

  @Option(names = "--verify", description = "let YCSB check each value that it reads; slower")
  private boolean verifies;

  @Option(names = "--chart", paramLabel = "FILE", description = "write an SVG chart")
  private @Nullable Path chart;

  @Override
  public Integer call() throws IOException {
    if (chart != null) {
      OutputFile.check("--chart", chart);
    }
    Map<Mix, List<YcsbChart.Row>> rows = new EnumMap<>(Mix.class);
    for (var system : rounds.systems(Map.of("etcd", "EtcdRows", "rheakv", "RheaRows")).entrySet()) {
      Map<Mix, Map<String, List<Round>>> results =
          rounds.measure(
              system.getKey(),
              system.getValue(),
              layout -> !layout.equals(SkywalkerRows.BYTES),
              0,
              verifies,
              spec.commandLine().getErr());
      results.forEach((mix, layouts) ->
          layouts.forEach((layout, all) ->
              rows.computeIfAbsent(mix, key -> new ArrayList<>())
                  .add(new YcsbChart.Row(system.getKey(), layout, all))));
      write(rows); // The failure of a later system then loses no result.
    }
    return CommandLine.ExitCode.OK;
  }

  private void write(Map<Mix, List<YcsbChart.Row>> rows) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.println();
    out.println(
        "| workload | system | layout | operations/s | in single rounds | p99 of reads, ms"
            + " | p99 of updates, ms | processor us each |");
    out.println("|---|---|---|---:|---|---:|---:|---:|");
    rows.forEach((mix, ofMix) -> ofMix.forEach(row -> out.println(line(mix, row))));
    out.println();
    out.flush();
    if (chart != null) {
      Files.writeString(chart, YcsbChart.of(rows));
    }
  }

  private static String line(Mix mix, YcsbChart.Row row) {
    Round median = Round.median(row.rounds());
    DoubleSummaryStatistics rates =
        row.rounds().stream().mapToDouble(Round::perSecond).summaryStatistics();
    return String.format(
        Locale.ROOT,
        "| %s | %s | %s | %,.0f | %,.0f to %,.0f | %.1f | %s | %.0f |",
        mix,
        row.system(),
        row.layout(),
        median.perSecond(),
        rates.getMin(),
        rates.getMax(),
        median.readMillis(),
        mix == Mix.C ? "" : String.format(Locale.ROOT, "%.1f", median.updateMillis()),
        median.cpuMicros());
  }
}

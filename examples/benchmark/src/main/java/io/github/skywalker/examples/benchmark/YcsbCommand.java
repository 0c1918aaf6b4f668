package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.meter.OutputFile;
import io.github.skywalker.examples.benchmark.ycsb.Mix;
import io.github.skywalker.examples.benchmark.ycsb.Round;
import io.github.skywalker.examples.benchmark.ycsb.SkywalkerRows;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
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
  private static final Map<String, String> PEERS =
      Map.of(
          "etcd",
          "EtcdRows",
          "rheakv",
          "RheaRows 1",
          "rheakv-3-regions",
          "RheaRows 3",
          "rheakv-12-regions",
          "RheaRows 12");

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private YcsbRounds rounds = new YcsbRounds(1, 3, 12);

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
    for (var system : rounds.systems(PEERS).entrySet()) {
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
    rows.forEach((mix, ofMix) -> printRatio(mix, ofMix, out));
    out.flush();
    if (chart != null) {
      Files.writeString(chart, YcsbChart.of(rows));
    }
  }

  /** Compares the best layout of the library in each state with the best one of all peers. */
  private static void printRatio(Mix mix, List<YcsbChart.Row> rows, PrintWriter out) {
    BinaryOperator<YcsbChart.Row> faster =
        BinaryOperator.maxBy(Comparator.comparingDouble(YcsbCommand::rate));
    Optional<YcsbChart.Row> peer =
        rows.stream().filter(row -> PEERS.containsKey(row.system())).reduce(faster);
    if (peer.isEmpty()) {
      return;
    }
    rows.stream()
        .filter(row -> !PEERS.containsKey(row.system()))
        .collect(Collectors.toMap(YcsbChart.Row::system, row -> row, faster, LinkedHashMap::new))
        .values()
        .forEach(own ->
            out.printf(
                "%s: %s, %s has %s times the rate of %s, %s%n",
                mix,
                own.system(),
                own.layout(),
                Figures.ratio(rate(own), rate(peer.get())),
                peer.get().system(),
                peer.get().layout()));
  }

  private static double rate(YcsbChart.Row row) {
    return Round.median(row.rounds()).perSecond();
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

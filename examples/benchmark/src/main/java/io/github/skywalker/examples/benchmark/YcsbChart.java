package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.ycsb.Mix;
import io.github.skywalker.examples.benchmark.ycsb.Round;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Bars for the rates and the 99th percentiles of YCSB. Each column has one scale, from zero. */
final class YcsbChart {
  private static final int MARGIN = 16;
  private static final int LEFT = 290;
  private static final int COLUMN = 220;
  private static final int LONGEST_BAR = 160;
  private static final int ROW = 20;
  private static final int GAP = 6;

  /** The rounds of one layout of a system, in one workload. */
  record Row(String system, String layout, List<Round> rounds) {}

  private record Column(String title, String format, ToDoubleFunction<Round> figure) {
    double of(Row row) {
      return figure.applyAsDouble(Round.median(row.rounds()));
    }
  }

  private static final List<Column> COLUMNS =
      List.of(
          new Column("operations per second", "%,.0f", Round::perSecond),
          new Column("99th percentile of reads, ms", "%.1f", Round::readMillis),
          new Column("99th percentile of updates, ms", "%.1f", Round::updateMillis));

  private YcsbChart() {}

  static String of(Map<Mix, List<Row>> workloads) {
    List<Row> all = workloads.values().stream().flatMap(List::stream).toList();
    List<String> systems = all.stream().map(Row::system).distinct().toList();
    Svg svg = new Svg(LEFT + COLUMNS.size() * COLUMN, (all.size() + 2 * workloads.size()) * ROW);
    int y = -ROW / 2 - GAP;
    for (Map.Entry<Mix, List<Row>> workload : workloads.entrySet()) {
      y += 2 * ROW;
      Mix mix = workload.getKey();
      svg.text(MARGIN, y, "start", "Workload " + mix + ": " + mix.readPercent() + "% reads");
      svg.grid(MARGIN, y + GAP, LEFT + COLUMNS.size() * COLUMN - MARGIN, y + GAP);
      int top = y;
      for (Row row : workload.getValue()) {
        y += ROW;
        svg.text(LEFT - GAP, y, "end", row.system() + ", " + row.layout());
        int x = LEFT;
        for (Column column : COLUMNS) {
          double figure = column.of(row);
          if (figure > 0) {
            if (y == top + ROW) {
              svg.text(x, top, "start", column.title());
            }
            double most = all.stream().mapToDouble(column::of).max().orElseThrow();
            String label = String.format(Locale.ROOT, column.format(), figure);
            svg.bar(x, y, LONGEST_BAR * figure / most, systems.indexOf(row.system()), label);
          }
          x += COLUMN;
        }
      }
    }
    return svg.end();
  }
}

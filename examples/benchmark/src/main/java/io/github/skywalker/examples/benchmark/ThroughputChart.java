package io.github.skywalker.examples.benchmark;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A bar chart of the rates in a {@link Table}. The cases differ by orders of magnitude, so each has
 * its own scale, which begins at zero.
 */
final class ThroughputChart {
  private static final int WIDTH = 720;
  private static final int MARGIN = 16;
  private static final int LEFT = 140;
  private static final int LONGEST_BAR = 490;
  private static final int ROW = 20;
  private static final int GAP = 6;

  private ThroughputChart() {}

  /**
   * Returns the image.
   *
   * @param cases for the title of each case, the operations per second of each system with a result
   */
  static String of(Map<String, Map<String, Double>> cases) {
    List<String> systems =
        cases.values().stream().flatMap(rates -> rates.keySet().stream()).distinct().toList();
    int rows = cases.values().stream().mapToInt(rates -> rates.size() + 2).sum();
    Svg svg = new Svg(WIDTH, (rows + 2) * ROW);
    int y = ROW;
    svg.text(MARGIN, y, "start", "Operations per second. Each case has its own scale.");
    for (Map.Entry<String, Map<String, Double>> each : cases.entrySet()) {
      y += 2 * ROW;
      svg.text(MARGIN, y, "start", each.getKey());
      for (Map.Entry<String, Double> rate : each.getValue().entrySet()) {
        y += ROW;
        double best = Math.max(1, Collections.max(each.getValue().values()));
        double length = LONGEST_BAR * rate.getValue() / best;
        svg.text(LEFT - GAP, y, "end", rate.getKey());
        svg.bar(
            LEFT,
            y,
            length,
            systems.indexOf(rate.getKey()),
            String.format(Locale.ROOT, "%,.0f", rate.getValue()));
      }
    }
    return svg.end();
  }
}

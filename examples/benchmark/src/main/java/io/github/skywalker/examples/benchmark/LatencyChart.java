package io.github.skywalker.examples.benchmark;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A chart of the latency of several systems over phases of equal length, with a logarithmic axis.
 */
final class LatencyChart {
  private static final int WIDTH = 860;
  private static final int HEIGHT = 380;
  private static final int LEFT = 60;
  private static final int RIGHT = 150;
  private static final int TOP = 40;
  private static final int BOTTOM = 40;
  private static final int ROW = 18;

  private final Svg svg = new Svg(WIDTH, HEIGHT);
  private final int seconds;
  private final int powers;

  private LatencyChart(int seconds, double mostMillis) {
    this.seconds = seconds;
    this.powers = (int) Math.max(1, Math.ceil(Math.log10(mostMillis)));
  }

  /**
   * Returns the image.
   *
   * @param systems for the name of each system, its 99th percentile of each second in milliseconds
   */
  static String of(Map<String, List<Double>> systems, List<String> phases, int secondsOfPhase) {
    double most = systems.values().stream().flatMap(List::stream).reduce(1.0, Math::max);
    LatencyChart chart = new LatencyChart(phases.size() * secondsOfPhase, most);
    chart.drawAxes(phases, secondsOfPhase);
    int number = 0;
    for (Map.Entry<String, List<Double>> system : systems.entrySet()) {
      List<Double> millis = system.getValue();
      chart.svg.line(
          IntStream.range(0, millis.size())
              .mapToObj(i ->
                  String.format(
                      Locale.ROOT, "%.1f,%.1f", chart.across(i + 0.5), chart.down(millis.get(i))))
              .collect(Collectors.joining(" ")),
          number);
      chart.svg.legend(WIDTH - RIGHT + ROW, TOP, system.getKey(), number++);
    }
    return chart.svg.end();
  }

  private void drawAxes(List<String> phases, int secondsOfPhase) {
    svg.text(LEFT, TOP - ROW, "start", "99th percentile of the puts in each second, in ms");
    for (int power = 0; power <= powers; power++) {
      double millis = Math.pow(10, power);
      svg.grid(LEFT, down(millis), WIDTH - RIGHT, down(millis));
      svg.text(LEFT - 6, down(millis) + 4, "end", String.format(Locale.ROOT, "%,.0f", millis));
    }
    for (int i = 0; i < phases.size(); i++) {
      double start = across((double) i * secondsOfPhase);
      svg.grid(start, TOP, start, HEIGHT - BOTTOM);
      svg.text(
          across((i + 0.5) * secondsOfPhase),
          HEIGHT - BOTTOM + ROW,
          "middle",
          phases.get(i) + ", " + secondsOfPhase + " s");
    }
  }

  private double across(double second) {
    return LEFT + second / seconds * (WIDTH - LEFT - RIGHT);
  }

  private double down(double millis) {
    return HEIGHT - BOTTOM - Math.log10(Math.max(1, millis)) / powers * (HEIGHT - TOP - BOTTOM);
  }
}

package io.github.skywalker.examples.benchmark;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A chart of the throughput by window size, with logarithmic axes. It has a line for each
 * combination of the number of groups and the size of values.
 */
final class Chart {

  private static final int WIDTH = 760;
  private static final int HEIGHT = 440;
  private static final int LEFT = 70;
  private static final int RIGHT = 190;
  private static final int TOP = 40;
  private static final int BOTTOM = 50;
  private static final int ROW = 18;

  private final Svg svg = new Svg(WIDTH, HEIGHT);
  private final Map<String, List<Result>> lines = new LinkedHashMap<>();
  private final double leastX;
  private final double mostX;
  private final double leastY;
  private final double mostY;

  private Chart(List<Result> results) {
    for (Result result : results) {
      String name = result.work().groups() + " groups, " + result.work().valueBytes() + " B";
      lines.computeIfAbsent(name, key -> new ArrayList<>()).add(result);
    }
    this.leastX = Math.floor(results.stream().mapToDouble(Chart::x).min().orElse(0));
    this.mostX = ceiling(results.stream().mapToDouble(Chart::x).max().orElse(1), leastX);
    this.leastY = Math.floor(results.stream().mapToDouble(Chart::y).min().orElse(0));
    this.mostY = ceiling(results.stream().mapToDouble(Chart::y).max().orElse(1), leastY);
  }

  static String of(List<Result> results) {
    return new Chart(results).draw();
  }

  private static double x(Result result) {
    return Math.log10(result.work().window());
  }

  private static double y(Result result) {
    return Math.log10(Math.max(1, result.perSecond()));
  }

  private static double ceiling(double value, double least) {
    return Math.max(least + 1, Math.ceil(value));
  }

  private String draw() {
    svg.text(
        LEFT, TOP - ROW, "start", "acknowledged operations per second, by operations in flight");
    for (int power = (int) leastX; power <= mostX; power++) {
      double at = across(power);
      svg.grid(at, TOP, at, HEIGHT - BOTTOM);
      svg.text(
          at, HEIGHT - BOTTOM + ROW, "middle", String.format(Locale.ROOT, "%,.0f", pow(power)));
    }
    for (int power = (int) leastY; power <= mostY; power++) {
      double at = down(power);
      svg.grid(LEFT, at, WIDTH - RIGHT, at);
      svg.text(LEFT - ROW / 3.0, at + 4, "end", String.format(Locale.ROOT, "%,.0f", pow(power)));
    }
    int number = 0;
    for (Map.Entry<String, List<Result>> line : lines.entrySet()) {
      draw(line.getKey(), line.getValue(), number++);
    }
    return svg.end();
  }

  private void draw(String name, List<Result> results, int number) {
    String colour = Svg.colour(number);
    StringBuilder points = new StringBuilder();
    results.stream()
        .sorted(Comparator.comparingInt(result -> result.work().window()))
        .forEach(result -> {
          double at = across(x(result));
          double height = down(y(result));
          points.append(String.format(Locale.ROOT, "%.1f,%.1f ", at, height));
          svg.add("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"/>", at, height, colour);
        });
    svg.line(points.toString().strip(), number);
    svg.legend(WIDTH - RIGHT + ROW, TOP, name, number);
  }

  private double across(double x) {
    return LEFT + (x - leastX) / (mostX - leastX) * (WIDTH - LEFT - RIGHT);
  }

  private double down(double y) {
    return HEIGHT - BOTTOM - (y - leastY) / (mostY - leastY) * (HEIGHT - TOP - BOTTOM);
  }

  private static double pow(int power) {
    return Math.pow(10, power);
  }
}

package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.OverloadBenchmark.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A chart of the answered rate against the offered rate, with a line where both are equal. */
final class OverloadChart {

  private static final int WIDTH = 640;
  private static final int HEIGHT = 400;
  private static final int LEFT = 80;
  private static final int RIGHT = 30;
  private static final int TOP = 40;
  private static final int BOTTOM = 50;
  private static final int LINE = 18;

  /** The number of grid lines on the longer axis. */
  private static final int GRID_LINES = 6;

  private final Svg svg = new Svg(WIDTH, HEIGHT);
  private final List<Point> points;
  private final double mostX;
  private final double mostY;

  private OverloadChart(List<Point> points) {
    this.points = new ArrayList<>(points);
    this.points.sort(Comparator.comparingDouble(Point::offered));
    this.mostX = 1.05 * points.stream().mapToDouble(Point::offered).max().orElse(1);
    this.mostY = 1.2 * points.stream().mapToDouble(Point::answered).max().orElse(1);
  }

  static String of(List<Point> points) {
    return new OverloadChart(points).draw();
  }

  private String draw() {
    svg.text(LEFT, TOP - LINE, "start", "answered proposals per second, against the offered rate");
    double stepX = step(mostX);
    for (double x = 0; x <= mostX; x += stepX) {
      svg.grid(across(x), TOP, across(x), HEIGHT - BOTTOM);
      svg.text(across(x), HEIGHT - BOTTOM + LINE, "middle", number(x));
    }
    double stepY = step(mostY);
    for (double y = 0; y <= mostY; y += stepY) {
      svg.grid(LEFT, down(y), WIDTH - RIGHT, down(y));
      svg.text(LEFT - LINE / 3.0, down(y) + 4, "end", number(y));
    }
    double equal = Math.min(mostX, mostY);
    svg.add(
        "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"#888\""
            + " stroke-dasharray=\"4 4\"/>",
        across(0), down(0), across(equal), down(equal));
    svg.add(
        "<polyline points=\"%s\" fill=\"none\" stroke=\"#1f77b4\" stroke-width=\"2\"/>",
        points.stream()
            .map(point ->
                String.format(
                    Locale.ROOT, "%.1f,%.1f", across(point.offered()), down(point.answered())))
            .collect(Collectors.joining(" ")));
    for (Point point : points) {
      svg.add(
          "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"#1f77b4\"/>",
          across(point.offered()), down(point.answered()));
    }
    return svg.end();
  }

  /** Returns the distance between grid lines: 1, 2 or 5 times a power of ten. */
  private static double step(double most) {
    double power = Math.pow(10, Math.floor(Math.log10(most / GRID_LINES)));
    for (double factor : new double[] {1, 2, 5}) {
      if (factor * power * GRID_LINES >= most) {
        return factor * power;
      }
    }
    return 10 * power;
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }

  private double across(double x) {
    return LEFT + x / mostX * (WIDTH - LEFT - RIGHT);
  }

  private double down(double y) {
    return HEIGHT - BOTTOM - y / mostY * (HEIGHT - TOP - BOTTOM);
  }
}

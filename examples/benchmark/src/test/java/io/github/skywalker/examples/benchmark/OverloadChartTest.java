package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.benchmark.OverloadBenchmark.Point;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the chart of the overload benchmark. */
class OverloadChartTest {

  private static Point point(double offered, double answered) {
    return new Point(offered, answered, 1, 2, 3, 0, 0);
  }

  @Test
  void thePointsAreDrawnFromLeftToRight() {
    String svg = OverloadChart.of(List.of(point(1_000, 200), point(100, 100), point(300, 210)));

    String line = svg.substring(svg.indexOf("points=\"") + 8);
    String[] points = line.substring(0, line.indexOf('"')).split(" ", -1);
    assertEquals(3, points.length);
    double[] across = new double[3];
    double[] down = new double[3];
    for (int i = 0; i < 3; i++) {
      across[i] = Double.parseDouble(points[i].split(",", -1)[0]);
      down[i] = Double.parseDouble(points[i].split(",", -1)[1]);
    }
    assertTrue(across[0] < across[1] && across[1] < across[2], line);
    assertTrue(down[1] < down[2] && down[2] < down[0], line);
    assertTrue(svg.contains(">200</text>"), svg);
    assertTrue(svg.endsWith("</svg>\n"), svg);
  }
}

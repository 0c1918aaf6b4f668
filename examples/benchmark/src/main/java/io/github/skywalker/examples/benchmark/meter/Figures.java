package io.github.skywalker.examples.benchmark.meter;

import java.util.Locale;
import java.util.stream.DoubleStream;

/** Calculates and formats the figures of several measurements. */
public final class Figures {

  private Figures() {}

  /** Returns the median of at least one number. */
  public static double median(DoubleStream numbers) {
    double[] sorted = numbers.sorted().toArray();
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  /** Formats the ratio of two figures; "-" if it does not exist, because the second one is 0. */
  public static String ratio(double one, double other) {
    return other == 0 ? "-" : String.format(Locale.ROOT, "%.2f", one / other);
  }
}

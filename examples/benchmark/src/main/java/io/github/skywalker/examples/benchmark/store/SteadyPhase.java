package io.github.skywalker.examples.benchmark.store;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The waits of the puts in one phase of a steady load, in milliseconds.
 *
 * @param bySecond the 99th percentile of the puts that were due in each second
 */
record SteadyPhase(double median, double p99, double longest, int failures, List<Double> bySecond) {

  static SteadyPhase of(long[] nanos, int rate, int failures) {
    return new SteadyPhase(
        millisAt(nanos, 0.5),
        millisAt(nanos, 0.99),
        millisAt(nanos, 1),
        failures,
        IntStream.range(0, nanos.length / rate)
            .mapToObj(i -> millisAt(Arrays.copyOfRange(nanos, i * rate, (i + 1) * rate), 0.99))
            .toList());
  }

  private static double millisAt(long[] nanos, double share) {
    long[] sorted = nanos.clone();
    Arrays.sort(sorted);
    return sorted[(int) (share * (sorted.length - 1))] / 1e6;
  }

  @Override
  public String toString() {
    return Stream.concat(Stream.of(median, p99, longest, (double) failures), bySecond.stream())
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }

  static SteadyPhase parse(String text) {
    List<Double> all = Stream.of(text.split(" ", -1)).map(Double::valueOf).toList();
    return new SteadyPhase(
        all.get(0), all.get(1), all.get(2), all.get(3).intValue(), all.subList(4, all.size()));
  }
}

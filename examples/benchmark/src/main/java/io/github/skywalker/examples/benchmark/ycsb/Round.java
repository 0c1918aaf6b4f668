package io.github.skywalker.examples.benchmark.ycsb;

import io.github.skywalker.examples.benchmark.meter.Figures;
import java.util.List;
import java.util.stream.Stream;

/**
 * One measurement without a failed operation.
 *
 * @param readMillis the 99th percentile of the reads; 0 if it was not measured
 * @param updateMillis the same for the updates
 * @param cpuMicros the processor time of the client and the servers for each operation
 */
public record Round(double perSecond, double readMillis, double updateMillis, double cpuMicros) {

  /** Returns the median of each figure. */
  public static Round median(List<Round> rounds) {
    return new Round(
        Figures.median(rounds.stream().mapToDouble(Round::perSecond)),
        Figures.median(rounds.stream().mapToDouble(Round::readMillis)),
        Figures.median(rounds.stream().mapToDouble(Round::updateMillis)),
        Figures.median(rounds.stream().mapToDouble(Round::cpuMicros)));
  }

  String toLine() {
    return perSecond + " " + readMillis + " " + updateMillis + " " + cpuMicros;
  }

  static Round parse(String line) {
    double[] figures = Stream.of(line.split(" ")).mapToDouble(Double::parseDouble).toArray();
    return new Round(figures[0], figures[1], figures[2], figures[3]);
  }
}

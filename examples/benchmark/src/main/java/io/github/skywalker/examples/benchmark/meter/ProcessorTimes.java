package io.github.skywalker.examples.benchmark.meter;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The processor time that JVMs have used in a period.
 *
 * @param totalNanos the time of all threads
 * @param partNanos the time of each part of the JVMs; empty if the system does not report threads
 */
public record ProcessorTimes(long totalNanos, Map<Part, Long> partNanos) {
  public static final ProcessorTimes NONE = new ProcessorTimes(0, Map.of());

  /** The kinds of threads in a JVM. */
  public enum Part {
    APPLICATION,
    COLLECTOR,
    COMPILERS
  }

  /** Reads the result of {@link #toString}. */
  public static ProcessorTimes parse(String line) {
    String[] words = line.split("[ =]", -1);
    long total = Long.parseLong(words[0]);
    Map<Part, Long> parts = new EnumMap<>(Part.class);
    for (int i = 1; i + 1 < words.length; i += 2) {
      parts.put(Part.valueOf(words[i]), Long.valueOf(words[i + 1]));
    }
    return new ProcessorTimes(total, parts);
  }

  public ProcessorTimes plus(ProcessorTimes other) {
    Map<Part, Long> sums = new EnumMap<>(Part.class);
    sums.putAll(partNanos);
    other.partNanos.forEach((part, nanos) -> sums.merge(part, nanos, Long::sum));
    return new ProcessorTimes(totalNanos + other.totalNanos, sums);
  }

  /** Returns the time of one part; NaN if it is unknown. */
  public double nanos(Part part) {
    Long nanos = partNanos.get(part);
    return nanos == null ? Double.NaN : nanos.doubleValue();
  }

  @Override
  public String toString() {
    return totalNanos
        + partNanos.entrySet().stream()
            .map(part -> " " + part.getKey() + "=" + part.getValue())
            .collect(Collectors.joining());
  }
}

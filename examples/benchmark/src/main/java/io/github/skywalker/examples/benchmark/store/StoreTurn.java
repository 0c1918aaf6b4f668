package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.load.Sample;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** The duration and the measurements of a load on one store. */
record StoreTurn(long nanos, Sample sample) {

  StoreTurn plus(StoreTurn other) {
    return new StoreTurn(nanos + other.nanos, sample.plus(other.sample));
  }

  double perSecond() {
    return sample.proposals().getTotalCount() * 1e9 / nanos;
  }

  /** Formats the figures for people. */
  String show() {
    Histogram puts = sample.proposals();
    return String.format(
        Locale.ROOT,
        "%,8.0f puts/s, p50 %5.2f ms, p99 %5.1f ms, processor %5.1f us each, %d failed",
        perSecond(),
        puts.getValueAtPercentile(50) / 1e6,
        puts.getValueAtPercentile(99) / 1e6,
        sample.cpuNanos() / 1e3 / Math.max(1, puts.getTotalCount()),
        sample.errors());
  }

  @Override
  public String toString() {
    return nanos + " " + sample;
  }

  static StoreTurn parse(String text) {
    String[] parts = text.split(" ", 2);
    return new StoreTurn(Long.parseLong(parts[0]), Sample.parse(parts[1]));
  }
}

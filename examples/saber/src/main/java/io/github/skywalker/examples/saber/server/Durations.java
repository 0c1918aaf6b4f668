package io.github.skywalker.examples.saber.server;

import java.util.LongSummaryStatistics;
import java.util.Map;

/** A summary of durations, reported in milliseconds. Not thread-safe. */
final class Durations {

  private LongSummaryStatistics micros = new LongSummaryStatistics();

  void add(long durationMicros) {
    micros.accept(durationMicros);
  }

  void reset() {
    micros = new LongSummaryStatistics();
  }

  long count() {
    return micros.getCount();
  }

  long min() {
    return micros.getCount() == 0 ? 0 : micros.getMin() / 1000;
  }

  double average() {
    return Math.rint(micros.getAverage()) / 1000;
  }

  long max() {
    return Math.max(0, micros.getMax()) / 1000;
  }

  /** Adds the five values that ZooKeeper reports for a summary with this name. */
  void report(String name, Map<String, Object> values) {
    values.put("avg_" + name, average());
    values.put("min_" + name, min());
    values.put("max_" + name, max());
    values.put("cnt_" + name, count());
    values.put("sum_" + name, micros.getSum() / 1000);
  }
}

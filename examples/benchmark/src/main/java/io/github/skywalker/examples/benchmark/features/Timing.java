package io.github.skywalker.examples.benchmark.features;

import java.io.IOException;

/** A number of calls or rows, and the time that they have taken. */
record Timing(long count, long nanos) {
  /** Work that returns the number of its calls or rows. */
  interface Work {
    long run() throws IOException;
  }

  static Timing of(Work work) throws IOException {
    long begun = System.nanoTime();
    long count = work.run();
    return new Timing(count, System.nanoTime() - begun);
  }

  /** Reads the result of {@link #toString}. */
  static Timing parse(String line) {
    String[] words = line.split(" ", -1);
    return new Timing(Long.parseLong(words[0]), Long.parseLong(words[1]));
  }

  double perSecond() {
    return count * 1e9 / nanos;
  }

  @Override
  public String toString() {
    return count + " " + nanos;
  }
}

package io.github.skywalker.examples.benchmark;

import java.io.IOException;

/** Searches the highest number of proposals per second that a cluster answers. */
final class CapacitySearch {

  /** More proposals per second than the load generators can offer. */
  private static final double UNLIMITED = 1e9;

  /** The number of measurements that warm up the JVM. */
  private static final int WARMING_ROUNDS = 3;

  /** The number of measurements without any answer after which the search fails. */
  private static final int MAX_EMPTY_ROUNDS = 10;

  /** The factor between the rates of the search. */
  private static final double STEP = 1.25;

  /** The share of the proposals that must be answered at a rate that the cluster can carry. */
  private static final double NEARLY_ALL = 0.95;

  /** One measurement of the cluster. */
  interface Measurement {
    /**
     * Offers proposals at a rate, and returns the answers per second. The purpose is shown as
     * progress.
     */
    double answered(String purpose, double rate) throws IOException;
  }

  private CapacitySearch() {}

  static double find(Measurement measurement) throws IOException {
    double best = warmUp(measurement);
    int failed = 0;
    // Ends after two failed rates in a row, since a single failure can be noise.
    for (double rate = best / 2; failed < 2; rate *= STEP) {
      double answered = measurement.answered("search", rate);
      best = Math.max(best, answered);
      failed = answered < NEARLY_ALL * rate ? failed + 1 : 0;
    }
    // Measures once more without a rate limit, since noise can end the search early.
    return Math.max(best, measurement.answered("search", UNLIMITED));
  }

  /** Warms up the JVM, and returns the best rate. It is above 0, as the search multiplies it. */
  private static double warmUp(Measurement measurement) throws IOException {
    double best = 0;
    for (int i = 0; i < WARMING_ROUNDS || best == 0; i++) {
      if (i == MAX_EMPTY_ROUNDS) {
        throw new IOException(
            "The cluster has answered no proposal in "
                + i
                + " measurements. Use a longer --duration.");
      }
      best = Math.max(best, measurement.answered("warming up", UNLIMITED));
    }
    return best;
  }
}

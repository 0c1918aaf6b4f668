package io.github.skywalker.examples.torture.service;

import io.github.skywalker.examples.torture.cluster.UnexpectedAnswer;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Repeats a request while the cluster is busy or elects a master. */
public final class Retry {

  private static final long LIMIT_SECONDS = 120;
  private static final int PAUSE_MILLIS = 100;

  /** A request that may be repeated. */
  public interface Attempt {
    void run() throws IOException, InterruptedException;
  }

  private Retry() {}

  /**
   * Repeats an attempt until it ends without an {@link IOException}.
   *
   * @param what the purpose, for the message of the exception after the time limit
   */
  public static void untilDone(String what, Attempt attempt)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    while (true) {
      try {
        attempt.run();
        return;
      } catch (IOException failure) {
        if (failure instanceof UnexpectedAnswer || System.nanoTime() > end) {
          throw new IOException("cannot " + what + ": " + failure.getMessage(), failure);
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }
}

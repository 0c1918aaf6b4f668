package io.github.skywalker.examples.benchmark.meter;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Methods that wait, and turn an interrupt into an {@link IOException}, which ends the program with
 * an error message.
 */
public final class Waiting {

  private static final int PATIENCE_MINUTES = 5;

  private Waiting() {}

  public static void sleep(Duration time) throws IOException {
    try {
      Thread.sleep(time.toMillis());
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  public static void join(Thread thread) throws IOException {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /**
   * Waits for the result of an operation.
   *
   * @param operation its name, with which an error message begins
   */
  public static <T> T result(String operation, CompletableFuture<T> future) throws IOException {
    try {
      return future.get(PATIENCE_MINUTES, TimeUnit.MINUTES);
    } catch (ExecutionException failed) {
      throw new IOException(operation + " has failed: " + failed.getMessage(), failed);
    } catch (TimeoutException late) {
      throw new IOException(
          operation + " has not ended in " + PATIENCE_MINUTES + " minutes.", late);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static IOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("Interrupted.");
  }
}

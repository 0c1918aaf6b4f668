package io.github.skywalker.paxos.backup;

import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.runtime.CallClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Waits in the time of a node, and turns failures and interrupts into I/O exceptions.
 *
 * @param task names the work in the message of an interrupt
 */
record Waits(CallClock clock, String task) {
  /** See {@link CallClock#of}. */
  static Waits of(Object controlOrSource, String task) {
    return new Waits(CallClock.of(controlOrSource), task);
  }

  <T> T await(CompletableFuture<T> answer, Duration limit) throws IOException {
    try {
      if (!clock.await(answer, limit.toNanos())) {
        throw new IOException("The node has not answered within " + limit.toSeconds() + " seconds");
      }
      return answer.get();
    } catch (ExecutionException failed) {
      Throwable why = Objects.requireNonNullElse(failed.getCause(), failed);
      throw new IOException(Request.reason(why), why);
    } catch (InterruptedException interrupted) {
      throw interruption();
    }
  }

  void sleep(long nanos) throws InterruptedIOException {
    try {
      clock.sleep(nanos);
    } catch (InterruptedException interrupted) {
      throw interruption();
    }
  }

  private InterruptedIOException interruption() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("The " + task + " was interrupted");
  }
}

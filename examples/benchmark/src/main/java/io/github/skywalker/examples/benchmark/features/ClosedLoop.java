package io.github.skywalker.examples.benchmark.features;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps a number of calls in flight, from the calling thread. */
final class ClosedLoop {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private ClosedLoop() {}

  /** Returns a condition that holds for a time from now. */
  static BooleanSupplier during(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    return () -> System.nanoTime() - end < 0;
  }

  /**
   * Makes one call, and further ones while a condition holds. Returns their number when all have
   * ended.
   *
   * @throws IOException if a call fails
   */
  static long run(int inFlight, BooleanSupplier continues, Supplier<CompletableFuture<?>> call)
      throws IOException {
    Semaphore room = new Semaphore(inFlight);
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    long calls = 0;
    do {
      acquire(room, 1);
      calls++;
      var _ =
          call.get()
              .whenComplete((_, failed) -> {
                if (failed != null) {
                  failure.compareAndSet(null, failed);
                }
                room.release();
              });
    } while (failure.get() == null && continues.getAsBoolean());
    acquire(room, inFlight);
    Throwable first = failure.get();
    if (first != null) {
      throw new IOException("A call has failed: " + first.getMessage(), first);
    }
    return calls;
  }

  private static void acquire(Semaphore room, int calls) throws IOException {
    if (!room.tryAcquire(calls)
        && !Uninterruptibles.tryAcquireUninterruptibly(room, calls, PATIENCE)) {
      throw new IOException("A call has not ended in " + PATIENCE.toSeconds() + " s");
    }
  }
}

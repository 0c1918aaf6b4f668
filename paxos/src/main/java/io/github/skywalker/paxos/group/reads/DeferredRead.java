package io.github.skywalker.paxos.group.reads;

import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read function that has not been computed yet. {@link GroupReads} computes it at
 * once, or on a thread for queries if its state is captured. Rule R7.
 *
 * @param release releases the captured state; null if the result must be computed at once
 */
public record DeferredRead<T>(Supplier<T> result, @Nullable Runnable release) {

  /** Returns a read of the same state. Its function decides whether to compute this result. */
  public <R> DeferredRead<R> then(Function<Supplier<T>, R> function) {
    return new DeferredRead<>(() -> function.apply(result), release);
  }
}

package io.github.skywalker.paxos.group.reads;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.network.requests.HeldOutputs;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.MemoryAlarm;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One read, from the call of its user to its answer. Thread: see {@link GroupReads}. */
final class PendingRead {
  /** Null for a {@link LibraryQuery}, and after a large answer, which must not stay alive. */
  volatile @Nullable CompletableFuture<@Nullable Object> future;

  final long deadlineNanos;

  /** Reads from the machines; null if the user wants only to know the applied instance. */
  final @Nullable Callable<?> function;

  /** Whether the future is completed like a {@link LibraryCallback}. */
  final boolean isOfLibrary;

  /** Whether a thread for queries computes the result. Thread: apply loop. */
  boolean isCaptured;

  @Nullable Object result;
  @Nullable Throwable thrown;

  /** Whether {@link #result} or {@link #thrown} is set. */
  volatile boolean hasRun;

  /** Why the read has timed out, or its group has ended; null if neither has happened. */
  volatile @Nullable NodeException failure;

  /** Whether a {@link LibraryQuery} has its outcome. Thread: group loop. */
  private boolean isAnswered;

  PendingRead(LibraryQuery query, long deadlineNanos) {
    this.isOfLibrary = true;
    this.function = query;
    this.deadlineNanos = deadlineNanos;
  }

  PendingRead(
      CompletableFuture<@Nullable Object> future,
      @Nullable Callable<?> function,
      long deadlineNanos,
      boolean isOfLibrary) {
    this.future = future;
    this.isOfLibrary = isOfLibrary;
    this.function = function;
    this.deadlineNanos = deadlineNanos;
  }

  /** Returns the rest of the read if it belongs on a thread for queries; otherwise null. */
  @Nullable DeferredRead<?> run(Long applied, SpillStore store) {
    try {
      Object found = function == null ? applied : function.call();
      if (found instanceof DeferredRead<?> deferred) {
        if (deferred.release() != null) {
          isCaptured = true;
          return deferred;
        }
        found = deferred.result().get();
      }
      keep(found, store);
    } catch (Throwable fault) {
      keep(fault);
    } finally {
      if (function != null) {
        var _ = Thread.interrupted(); // Set by the function; it would disturb the machines.
      }
    }
    return null;
  }

  /** Computes the result from a captured state. */
  void finish(DeferredRead<?> captured, SpillStore store) {
    try {
      keep(captured.result().get(), store);
    } catch (Throwable fault) {
      keep(fault);
    } finally {
      var _ = Thread.interrupted();
    }
  }

  private void keep(@Nullable Object found, SpillStore store) {
    result = isOfLibrary ? found : store.holdIfLarge(found);
    hasRun = true;
  }

  private void keep(Throwable fault) {
    MemoryAlarm.check(fault);
    thrown = fault;
    hasRun = true;
  }

  /** Has no effect on a read that was answered before. */
  void answer() {
    if (function instanceof LibraryQuery query) {
      answer(query);
      return;
    }
    CompletableFuture<@Nullable Object> open = future;
    if (open == null) {
      return;
    }
    if (!hasRun) {
      open.completeExceptionally(Objects.requireNonNull(failure));
    } else if (thrown != null) {
      open.completeExceptionally(thrown);
    } else if (!(result instanceof HeldBytes held)) {
      open.complete(result);
    } else if (takeFuture()) {
      if (!isOfLibrary) {
        HeldOutputs.complete(open, held);
      } else if (!open.complete(held)) {
        held.release();
      }
    }
  }

  private void answer(LibraryQuery query) {
    Object found = null;
    Throwable why = failure;
    if (hasRun) {
      found = result;
      why = thrown;
      result = null;
    }
    if (!isAnswered) {
      isAnswered = true;
      query.done(found, why);
    } else if (found instanceof HeldBytes held) {
      held.release();
    }
  }

  /** Returns true for the one call that passes a large answer on. */
  private synchronized boolean takeFuture() {
    boolean isFirst = future != null;
    future = null;
    return isFirst;
  }
}

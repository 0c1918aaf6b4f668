package io.github.skywalker.machine;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.StateDigest;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Counts the snapshots, digests and queries of a group's machines that are not closed yet, and
 * passes the exceptions of digests on. Thread: any.
 */
final class CapturedStates {
  private static final CompletableFuture<Void> NONE_OPEN = CompletableFuture.completedFuture(null);

  /** Guarded by this object. */
  private int open;

  /** Completes when {@link #open} falls to 0. Guarded by this object. */
  private CompletableFuture<Void> closed = NONE_OPEN;

  /** Counts a capture until it is closed. */
  void add(Capture capture) {
    add();
    capture.whenClosed(this::remove);
  }

  /** Counts a digest until the returned one is closed. */
  StateDigest add(StateDigest digest, Consumer<Throwable> onFailure) {
    add();
    return new StateDigest() {
      @Override
      public byte[] compute() throws IOException {
        return compute(() -> {});
      }

      @Override
      public byte[] compute(Runnable pause) throws IOException {
        try {
          return digest.compute(pause);
        } catch (IOException | RuntimeException thrown) {
          onFailure.accept(thrown);
          throw thrown;
        }
      }

      @Override
      public void close() {
        try {
          digest.close();
        } finally {
          remove();
        }
      }
    };
  }

  /** Counts a query until the returned one is closed. */
  CapturedQuery add(CapturedQuery query) {
    add();
    return new CapturedQuery() {
      @Override
      public byte[] answer() throws Exception {
        return query.answer();
      }

      @Override
      public void close() {
        try {
          query.close();
        } finally {
          remove();
        }
      }
    };
  }

  private synchronized void add() {
    if (open++ == 0) {
      closed = new CompletableFuture<>();
    }
  }

  private void remove() {
    CompletableFuture<Void> all;
    synchronized (this) {
      if (--open > 0) {
        return;
      }
      all = closed;
      closed = NONE_OPEN;
    }
    all.complete(null); // Outside the lock, because it can close machines.
  }

  /** Returns a future that completes when no capture is open. */
  synchronized CompletableFuture<Void> closed() {
    return closed;
  }
}

package io.github.skywalker.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call for a lock. Its future decides between a grant, the timeout and a cancellation: a grant
 * that cannot complete it is released. Thread: the loop.
 */
final class LockWait<T> {
  final CompletableFuture<T> result;

  private final ProcessSession session;
  private final String queue;
  private final Function<Hold, T> onGrant;

  /** The result if another one holds the lock; null if the call waits instead. */
  private final @Nullable T onBusy;

  private @Nullable Attempt attempt;

  LockWait(ProcessSession session, String name, Function<Hold, T> onGrant, @Nullable T onBusy) {
    this.session = session;
    this.result = session.link.group().newFuture();
    this.queue = Protocol.LOCK + Protocol.checkName("the name of a lock", name);
    this.onGrant = onGrant;
    this.onBusy = onBusy;
  }

  /** Thread: any. */
  CompletableFuture<T> begin(long timeoutNanos, Supplier<Exception> timeout) {
    session.environment.execute(() -> {
      Environment.Timer timer =
          session.environment.schedule(timeoutNanos, () -> fail(timeout.get()));
      session.link.then(
          result,
          value -> timer.cancel(),
          failure -> {
            timer.cancel();
            withdraw();
          });
      claim();
    });
    return result;
  }

  private void claim() {
    if (!result.isDone()) {
      attempt = new Attempt();
      session.claims.add(attempt);
    }
  }

  private void withdraw() {
    if (attempt != null) {
      session.claims.withdraw(attempt);
    }
  }

  /** The release precedes all commands that the caller sends after the failure. */
  private void fail(Throwable reason) {
    withdraw();
    session.environment.callBack(() -> result.completeExceptionally(reason));
  }

  private final class Attempt extends Claims.Claim {
    Attempt() {
      super(queue, onBusy == null);
    }

    @Override
    void granted(Hold hold) {
      session.environment.callBack(() -> {
        if (!hold.isHeld()) {
          session.environment.execute(LockWait.this::claim);
        } else if (!result.complete(onGrant.apply(hold))) {
          hold.close();
        }
      });
    }

    @Override
    void refused(Throwable reason) {
      fail(reason);
    }

    @Override
    void busy() {
      session.environment.callBack(() -> result.complete(onBusy));
    }
  }
}

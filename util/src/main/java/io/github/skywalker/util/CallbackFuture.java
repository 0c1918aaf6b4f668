package io.github.skywalker.util;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A future that refuses a wait on the loop that completes it. Such a wait would never end, and
 * would block all other results of that loop. Dependent futures refuse it, too. Thread: any.
 */
public final class CallbackFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private static final Logger log = LoggerFactory.getLogger(CallbackFuture.class);

  private final SerialExecutor loop;

  private CallbackFuture(SerialExecutor loop) {
    this.loop = loop;
  }

  /**
   * Returns a future that a task of this executor will complete. It is an ordinary one if the
   * executor may run several tasks at a time.
   */
  public static <T extends @Nullable Object> CompletableFuture<T> completedBy(Executor callbacks) {
    return callbacks instanceof SerialExecutor serial
        ? new CallbackFuture<>(serial)
        : new CompletableFuture<>();
  }

  /** Like {@link #completedBy}, with the result of another future. Cancelling cancels both. */
  public static <T extends @Nullable Object> CompletableFuture<T> following(
      CompletableFuture<T> source, Executor callbacks) {
    if (source.isDone() || !(callbacks instanceof SerialExecutor)) {
      return source;
    }
    CompletableFuture<T> future = completedBy(callbacks);
    var _ =
        source.handle((value, failure) ->
            failure == null ? future.complete(value) : future.completeExceptionally(failure));
    var _ = future.handle((value, failure) -> future.isCancelled() && source.cancel(false));
    return future;
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
    return new CallbackFuture<>(loop);
  }

  @Override
  public T join() {
    refuseWaitInLoop();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    refuseWaitInLoop();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (timeout > 0) {
      refuseWaitInLoop();
    }
    return super.get(timeout, unit);
  }

  private void refuseWaitInLoop() {
    if (!isDone() && loop.inLoop()) {
      IllegalStateException refusal =
          new IllegalStateException(
              "A callback, listener or dependent action waits for a future of its own node or"
                  + " client. The same thread must complete that future, so the wait would never"
                  + " end. The request itself continues. Use thenCompose instead of waiting, or"
                  + " move the action to another thread, for example with thenRunAsync");
      // An action such as that of thenRun passes the exception to a future that nobody reads.
      log.error("A wait on the callback thread was refused.", refusal);
      throw refusal;
    }
  }
}

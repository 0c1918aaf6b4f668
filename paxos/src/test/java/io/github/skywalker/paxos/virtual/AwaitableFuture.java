package io.github.skywalker.paxos.virtual;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future whose waits run the events of a {@link Timeline}. So do those of its dependents. */
final class AwaitableFuture<T> extends CompletableFuture<T> {
  /** The virtual time after which a wait without a limit fails the test. */
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(3);

  private final Timeline timeline;

  private AwaitableFuture(Timeline timeline) {
    this.timeline = timeline;
  }

  /** Returns a future with the result of another one. Cancelling it cancels the other one. */
  static <T> CompletableFuture<T> of(CompletableFuture<T> source, Timeline timeline) {
    if (source instanceof AwaitableFuture) {
      return source;
    }
    CompletableFuture<T> future = new AwaitableFuture<>(timeline);
    var _ =
        source.handle((value, failure) ->
            failure == null ? future.complete(value) : future.completeExceptionally(failure));
    var _ = future.handle((value, failure) -> future.isCancelled() && source.cancel(false));
    return future;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new AwaitableFuture<>(timeline);
  }

  @Override
  public T join() {
    awaitResult();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    awaitResult();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!timeline.runUntil(this::isDone, unit.toNanos(timeout))) {
      throw new TimeoutException("No result within " + timeout + " " + unit + " of virtual time");
    }
    return super.get();
  }

  private void awaitResult() {
    if (!timeline.runUntil(this::isDone, LONGEST_WAIT.toNanos())) {
      throw new AssertionError("No result within " + LONGEST_WAIT + " of virtual time");
    }
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    timeline.at(
        timeline.nanos() + unit.toNanos(timeout),
        () -> completeExceptionally(new TimeoutException()));
    return this;
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    timeline.at(timeline.nanos() + unit.toNanos(timeout), () -> complete(value));
    return this;
  }
}

package io.github.skywalker.examples.journey.server.managed;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.store.SlotSteps;
import io.github.skywalker.examples.journey.store.Store;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Proposes {@link SlotSteps}, and lets the threads of the resharding wait. Closing ends each wait,
 * without an interrupt that could reach a database. Thread: any.
 */
final class SlotProposer {

  private static final long PATIENCE_MILLIS = 30_000;
  private static final long CHECK_MILLIS = 100;

  private final GroupDirectory cluster;
  private final CountDownLatch closed = new CountDownLatch(1);

  SlotProposer(GroupDirectory cluster) {
    this.cluster = cluster;
  }

  CompletableFuture<SlotSteps.Result> propose(int id, byte[] value) {
    return cluster
        .node()
        .propose(id, value)
        .thenApply(result -> {
          if (!(result.output() instanceof byte[] output)) {
            throw new IllegalStateException(
                cluster.describe(id)
                    + " "
                    + Store.UNAVAILABLE
                    + ": "
                    + result.status()
                    + " "
                    + result.detail());
          }
          SlotSteps.Result decoded = SlotSteps.decode(output);
          cluster.learn(id, decoded.state());
          return decoded;
        });
  }

  /** Executes a step, and returns the next state. Fails if the group ignores the step. */
  SlotState change(int id, byte[] value)
      throws InterruptedException, ExecutionException, TimeoutException {
    return await(startChange(id, value));
  }

  CompletableFuture<SlotState> startChange(int id, byte[] value) {
    return propose(id, value)
        .thenApply(result -> {
          if (!result.refusal().isEmpty()) {
            throw new IllegalStateException(cluster.describe(id) + ": " + result.refusal());
          }
          return requireNonNull(result.state());
        });
  }

  <T extends @Nullable Object> T await(CompletableFuture<T> result)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!endsWithin(result, PATIENCE_MILLIS)) {
      throw new TimeoutException("a group has not answered within " + PATIENCE_MILLIS + " ms");
    }
    return result.get();
  }

  /** Returns whether a result arrives in time. A failure is thrown. */
  boolean endsWithin(CompletableFuture<?> result, long millis)
      throws InterruptedException, ExecutionException {
    for (long left = millis; ; left -= CHECK_MILLIS) {
      try {
        result.get(Math.min(left, CHECK_MILLIS), TimeUnit.MILLISECONDS);
        return true;
      } catch (TimeoutException late) {
        if (left <= CHECK_MILLIS || isClosed()) {
          return false;
        }
      }
    }
  }

  void pause(long millis) throws InterruptedException {
    var _ = closed.await(millis, TimeUnit.MILLISECONDS);
  }

  boolean isClosed() {
    return closed.getCount() == 0;
  }

  void close() {
    closed.countDown();
  }
}

package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.util.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets calls wait until the node has joined its cluster, and has replayed its copy of the catalog.
 *
 * <p>Thread: any.
 */
public final class CatalogLoading {
  public static final String CLOSING = "This node is closing";

  private enum Phase {
    LOADING,
    LOADED,
    CLOSED
  }

  private record Call(long deadline, CompletableFuture<Void> loaded) {}

  private final Clock clock;

  // Guarded by `this`.
  private final ArrayDeque<Call> waiting = new ArrayDeque<>();
  private Phase phase = Phase.LOADING;

  public CatalogLoading(Clock clock) {
    this.clock = clock;
  }

  /** Completes when the catalog is loaded; fails after the timeout of calls, or with the node. */
  synchronized CompletableFuture<Void> await() {
    return switch (phase) {
      case LOADED -> CompletableFuture.completedFuture(null);
      case CLOSED -> Completions.failed(Status.UNAVAILABLE, CLOSING);
      case LOADING -> {
        Call call =
            new Call(clock.nanos() + CatalogAccess.TIMEOUT.toNanos(), new CompletableFuture<>());
        waiting.add(call);
        yield call.loaded;
      }
    };
  }

  public void loaded() {
    end(Phase.LOADED).forEach(call -> call.loaded.complete(null));
  }

  public void stop() {
    end(Phase.CLOSED).forEach(call -> fail(call, CLOSING));
  }

  /** Fails the calls whose time is over, with the reason for which the node has not started. */
  public void expire(Supplier<String> reason) {
    for (Call call : overdue()) {
      fail(call, "The catalog is not available: " + reason.get());
    }
  }

  private synchronized List<Call> overdue() {
    List<Call> overdue = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.element().deadline - clock.nanos() <= 0) {
      overdue.add(waiting.remove());
    }
    return overdue;
  }

  private synchronized List<Call> end(Phase next) {
    phase = next;
    List<Call> all = List.copyOf(waiting);
    waiting.clear();
    return all;
  }

  private static void fail(Call call, String why) {
    call.loaded.completeExceptionally(new NodeException(Status.UNAVAILABLE, why));
  }
}

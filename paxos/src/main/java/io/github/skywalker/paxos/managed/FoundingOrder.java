package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The order of an operator to found the cluster. It ends after a short time, so that it cannot
 * found a second one later. Rule J8.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
final class FoundingOrder {
  /** The time of an order, after the founding delay. */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  /** The time of an order that another node has passed on. That node repeats it in each round. */
  private static final long PASSED_NANOS = 3_000_000_000L;

  private final Clock clock;
  private final long delayNanos;
  private final List<CompletableFuture<String>> callers = new ArrayList<>();
  private volatile long ownUntil;
  private long passedUntil;

  FoundingOrder(Clock clock, long delayNanos) {
    this.clock = clock;
    this.delayNanos = delayNanos;
    this.ownUntil = clock.nanos();
    this.passedUntil = ownUntil;
  }

  void give(CompletableFuture<String> caller) {
    callers.add(caller);
    ownUntil = clock.nanos() + delayNanos + PATIENCE_NANOS;
  }

  /** Called when a card of another node has the order. */
  void passed() {
    passedUntil = clock.nanos() + PASSED_NANOS;
  }

  /** Whether this node passes an order on. Thread: any. */
  boolean isOwn() {
    return ownUntil - clock.nanos() > 0;
  }

  boolean isInForce() {
    return isOwn() || passedUntil - clock.nanos() > 0;
  }

  void succeed(String clusterId) {
    callers.forEach(caller -> caller.complete(clusterId));
    callers.clear();
  }

  void fail(Status status, String reason) {
    callers.forEach(caller ->
        caller.completeExceptionally(
            new NodeException(status, "No cluster was founded: " + reason)));
    callers.clear();
  }
}

package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.util.CallbackFuture;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Completes futures when the node is ready. Checks the groups repeatedly, but only while a future
 * is pending.
 *
 * <p>Thread: monitor loop, unless a method says otherwise.
 */
public final class ReadySignal {

  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final HealthCheck check;
  private final RunLoop loop;
  private final Clock clock;
  private final Executor callbacks;
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private boolean ended;

  public ReadySignal(HealthCheck check, NodeResources resources) {
    this.check = check;
    this.loop = resources.loops().ofMonitors();
    this.clock = resources.clock();
    this.callbacks = resources.loops().callbacks();
  }

  /** Returns a future that completes when the node is ready. Thread: any. */
  public CompletableFuture<Void> await() {
    CompletableFuture<Void> future = CallbackFuture.completedBy(callbacks);
    loop.execute(() -> {
      waiting.add(future);
      if (ended) {
        end();
      } else if (waiting.size() == 1) {
        look();
      }
    });
    return future;
  }

  private void look() {
    if (waiting.isEmpty()) {
      return;
    }
    try {
      if (check.isReady()) {
        complete(null);
      } else {
        loop.at(clock.nanos() + PERIOD_NANOS, this::look);
      }
    } catch (NodeException never) {
      complete(never);
    }
  }

  /** Fails all futures, because the node is being closed. Thread: any. */
  public void close() {
    loop.execute(this::end);
  }

  private void end() {
    ended = true;
    complete(new NodeException(Status.STOPPED, "The node was closed"));
  }

  private void complete(@Nullable NodeException failure) {
    for (CompletableFuture<Void> future : waiting) {
      callbacks.execute(() -> Completions.complete(future, null, failure));
    }
    waiting.clear();
  }
}

package io.github.skywalker.examples.saber.server;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the commands of clients in their order. Limits the bytes in flight, and queues further
 * commands here. Otherwise an overloaded node could refuse commands or heartbeats. Thread: any,
 * without the lock of the machine.
 */
final class Proposer {

  private static final int WINDOW_BYTES = 8 << 20;

  /**
   * The minimum size with which a command counts toward the window. It limits the number of
   * commands in flight.
   */
  private static final int MIN_WEIGHT = 4 << 10;

  private record Waiting(byte[] command, Consumer<String> onFailure) {
    int weight() {
      return Math.max(command.length, MIN_WEIGHT);
    }
  }

  private final Node node;

  /**
   * Drops a command when the lease ends, because its client then loses the connection. Heartbeats
   * are executed after earlier commands, so no new lease revives one.
   */
  private final ProposeOptions withinLease;

  private final AtomicLong unansweredBytes = new AtomicLong();

  // Guarded by this.
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private long openBytes;
  private boolean isDraining;

  Proposer(Node node, Heartbeat heartbeat) {
    this.withinLease = ProposeOptions.DEFAULT.withCondition(heartbeat::hasLease);
    this.node = node;
  }

  /** Whether so many commands wait that each client may have only one open request. */
  boolean isCongested() {
    return unansweredBytes.get() > 2L * WINDOW_BYTES
        || !LocalReplica.of(node, Shared.GROUP).hasRoom();
  }

  /** Proposes a command. The machine reports its result; a failure goes to {@code onFailure}. */
  void propose(byte[] command, Consumer<String> onFailure) {
    unansweredBytes.addAndGet(command.length);
    synchronized (this) {
      waiting.add(new Waiting(command, onFailure));
    }
    drain();
  }

  /**
   * Proposes waiting commands while the window has room. Only one thread does so at a time, which
   * keeps their order.
   */
  private void drain() {
    synchronized (this) {
      if (isDraining) {
        return;
      }
      isDraining = true;
    }
    for (Waiting next = next(); next != null; next = next()) {
      Waiting proposed = next;
      node.propose(
          Shared.GROUP, proposed.command(), withinLease, result -> ended(proposed, result));
    }
  }

  private synchronized @Nullable Waiting next() {
    Waiting next = openBytes < WINDOW_BYTES ? waiting.poll() : null;
    if (next == null) {
      isDraining = false;
    } else {
      openBytes += next.weight();
    }
    return next;
  }

  private void ended(Waiting proposed, ProposeResult result) {
    unansweredBytes.addAndGet(-proposed.command().length);
    if (!result.isOutputKnown()) {
      proposed
          .onFailure()
          .accept("a proposal has ended with " + result.status() + " " + result.detail());
    }
    synchronized (this) {
      openBytes -= proposed.weight();
    }
    drain();
  }
}

package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.server.wire.Limits;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the number of large writes that are undecided on this server. The library copies each one
 * several times, and closing its connection would not free that memory. Thread: any.
 */
final class LargeWrites {

  /** The size above which a command or transaction is large. */
  static final int BYTES = 1 << 20;

  private final Set<Runnable> waiting = new LinkedHashSet<>();
  private long free;

  /** Allows as many writes as fit in the memory for clients, and at least one. */
  LargeWrites(long clientMemory) {
    this.free = Math.max(1, clientMemory / (4L * Limits.PROPOSAL_BYTES));
  }

  /**
   * Takes a turn if one is free. Otherwise {@code grant} runs when a turn has been taken for the
   * caller, in the order of the calls.
   */
  synchronized boolean tryBegin(Runnable grant) {
    if (free == 0) {
      waiting.add(grant);
      return false;
    }
    free--;
    return true;
  }

  /** Returns a turn. */
  synchronized void end() {
    if (waiting.isEmpty()) {
      free++;
    } else {
      Runnable next = waiting.iterator().next();
      waiting.remove(next);
      next.run();
    }
  }
}

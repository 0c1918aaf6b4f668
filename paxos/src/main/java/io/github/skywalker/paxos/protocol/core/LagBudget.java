package io.github.skywalker.paxos.protocol.core;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory for the votes of all groups in which a node lags: Rule Q2. Such a node votes
 * for new instances while it learns the missed ones, and holds the votes until the gap is closed.
 *
 * <p>The budget can be exceeded: own votes, votes from the log and votes that fill a gap are
 * counted, but not refused. Thread: any.
 */
public final class LagBudget {

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  /** Creates the budget of a node. */
  public LagBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  boolean hasRoomFor(long bytes) {
    return bytes <= maxBytes - usedBytes.get();
  }

  /** Counts bytes as used, or as free again if the number is negative. */
  void add(long bytes) {
    usedBytes.addAndGet(bytes);
  }
}

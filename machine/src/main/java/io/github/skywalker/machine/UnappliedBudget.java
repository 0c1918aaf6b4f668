package io.github.skywalker.machine;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * The memory for the chosen values that wait for the machines of all groups of a node. A group
 * holds no more than is still free, so a few slow groups leave room for the others. Rule Q4.
 *
 * <p>Thread: any.
 */
public final class UnappliedBudget {
  private static final AtomicLongFieldUpdater<Share> BYTES =
      AtomicLongFieldUpdater.newUpdater(Share.class, "bytes");

  private final long maxBytes;
  private final AtomicLong freeBytes;

  public UnappliedBudget(long maxBytes) {
    this.maxBytes = maxBytes;
    this.freeBytes = new AtomicLong(maxBytes);
  }

  /** Returns whether all groups together hold less than the budget, and less than a limit. */
  boolean hasRoom(long maxUsedBytes) {
    return maxBytes - freeBytes.get() < Math.min(maxBytes, maxUsedBytes);
  }

  /** Returns the unused part, in bytes; 0 if the budget is used up or exceeded. */
  long freeBytes() {
    return Math.max(0, freeBytes.get());
  }

  /** The part of one group. */
  final class Share {
    volatile long bytes;

    void take(long more) {
      BYTES.addAndGet(this, more);
      freeBytes.addAndGet(-more);
    }

    /** Gives back some bytes, or all if the share has fewer. */
    void giveBack(long most) {
      long before = BYTES.getAndAccumulate(this, most, (held, less) -> Math.max(0, held - less));
      freeBytes.addAndGet(Math.min(before, most));
    }
  }
}

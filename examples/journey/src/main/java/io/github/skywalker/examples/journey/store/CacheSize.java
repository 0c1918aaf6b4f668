package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.SlotState;
import org.jspecify.annotations.Nullable;

/**
 * The size of the cache of one database, and the amount of changes that it collects before it
 * writes them. Guarded by the lock of the database, except for {@link #bytes}.
 */
final class CacheSize {
  private static final long MAX_COMMIT_BYTES = 32L << 20;

  /**
   * The steps of a move read ranges of records, and such a read waits for the write in progress
   * while it holds the lock. So writes are small while slots move.
   */
  static final long MOVING_COMMIT_BYTES = 1 << 20;

  private volatile long bytes;
  private @Nullable SlotState checked;
  private boolean isMoving;

  CacheSize(long bytes) {
    this.bytes = bytes;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Changes the size towards another. It falls by at most an eighth, so that the eviction is short.
   */
  void approach(long wanted) {
    bytes = Math.max(wanted, bytes - bytes / 8);
  }

  private long commitBytes() {
    return Math.min(bytes / 3, MAX_COMMIT_BYTES);
  }

  /** The size of the changes above which they are written in the middle of an instance. */
  long maxPendingBytes() {
    return 2 * commitBytes() + (8 << 20);
  }

  /**
   * Returns whether changes of this size must be written now.
   *
   * @param isWriting whether they would have to wait for an earlier write
   */
  boolean isCommitDue(long unwrittenBytes, @Nullable SlotState slots, boolean isWriting) {
    return unwrittenBytes > commitBytes()
        || (unwrittenBytes > MOVING_COMMIT_BYTES && !isWriting && isMoving(slots));
  }

  @SuppressWarnings("ReferenceEquality") // Each change replaces the object.
  private boolean isMoving(@Nullable SlotState slots) {
    if (slots != checked) {
      checked = slots;
      isMoving = slots != null && !slots.hasFulfilledPlan();
    }
    return isMoving;
  }
}

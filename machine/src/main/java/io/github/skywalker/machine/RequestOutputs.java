package io.github.skywalker.machine;

import org.jspecify.annotations.Nullable;

/**
 * The outputs that the {@link RequestTable}s of all groups of a node keep. The oldest output is
 * dropped first, whichever group has produced it.
 *
 * <p>Thread: any.
 */
final class RequestOutputs {

  /** The most memory for all outputs. One group alone never reaches it. */
  static final int MAX_BYTES = 32 << 20;

  /** The approximate memory of an output without its bytes. */
  private static final int OVERHEAD_BYTES = 48;

  /** One output. It has no reference to its table, so a closed group leaves only its outputs. */
  static final class Kept {
    final int length;
    private volatile byte @Nullable [] bytes;

    /** The neighbours in the ring of all outputs. Guarded by the store. */
    private Kept older = this;

    private Kept newer = this;

    private Kept(byte[] bytes) {
      this.length = bytes.length;
      this.bytes = bytes;
    }

    /** Returns the output, which must not be changed; null if it was dropped. */
    byte @Nullable [] bytes() {
      return bytes;
    }
  }

  /** The place in the ring between the newest and the oldest output. */
  private final Kept ends = new Kept(new byte[0]);

  private long usedBytes;

  /** Keeps an output without copying it, and drops the oldest ones to make room. */
  synchronized Kept keep(byte[] output) {
    Kept kept = new Kept(output);
    kept.older = ends.older;
    kept.newer = ends;
    ends.older.newer = kept;
    ends.older = kept;
    usedBytes += OVERHEAD_BYTES + kept.length;
    while (usedBytes > MAX_BYTES) {
      drop(ends.newer);
    }
    return kept;
  }

  /** Drops an output, unless it was dropped before. */
  synchronized void drop(Kept kept) {
    if (kept.bytes == null) {
      return;
    }
    kept.bytes = null;
    kept.older.newer = kept.newer;
    kept.newer.older = kept.older;
    kept.older = kept;
    kept.newer = kept;
    usedBytes -= OVERHEAD_BYTES + kept.length;
  }
}

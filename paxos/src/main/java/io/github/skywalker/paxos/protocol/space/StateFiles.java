package io.github.skywalker.paxos.protocol.space;

/**
 * The files of all machines and feeds of a node, and the space that they need next. Rules C13 and
 * C16.
 *
 * @param linkedBytes the size of the files that the newest checkpoints have linked
 * @param eventBytes the part of that size that consists of events
 * @param groups the number of groups whose machines have files
 * @see GroupUsage.Machines
 */
record StateFiles(
    long linkedBytes,
    long eventBytes,
    long storedBytes,
    long unprovenBytes,
    long unappliedBytes,
    int groups) {

  static final StateFiles NONE = new StateFiles(0, 0, 0, 0, 0, 0);

  /** The space for the small files that a group writes at a start or a checkpoint. */
  private static final long BYTES_PER_GROUP = 16 << 10;

  /** Machines get room to rewrite one of this many bytes of their linked files. */
  private static final int REWRITTEN_SHARE = 8;

  /**
   * A small state gets that room twice, up to this limit, because its files are relatively large.
   */
  private static final long MAX_EXTRA_BYTES = 512 << 20;

  /** The most that machines are expected to buffer, or to write during a checkpoint. */
  private static final long MAX_LEAD_BYTES = 1 << 30;

  /** Returns whether the files are large enough to count. */
  boolean exist() {
    return bytes() >= VolumePlan.MIN_BYTES;
  }

  /** Returns the approximate size of the files. */
  long bytes() {
    return linkedBytes + Math.max(storedBytes, unprovenBytes);
  }

  /** Returns the room for compactions. Events are never rewritten. */
  long rewrittenBytes() {
    long rewritten = (linkedBytes - eventBytes) / REWRITTEN_SHARE;
    return rewritten + Math.min(rewritten, MAX_EXTRA_BYTES);
  }

  /** Returns the part of {@link #owedBytes} that is no estimate, so that it can stop growth. */
  long certainBytes() {
    return exist() ? unappliedBytes + groups * BYTES_PER_GROUP : 0;
  }

  /**
   * Returns the space that the machines may need before their next checkpoints free any. Unapplied
   * values count twice, because compactions continue while a capture waits behind these values.
   */
  long owedBytes() {
    return certainBytes() + Math.max(unappliedBytes, Math.min(MAX_LEAD_BYTES, unprovenBytes));
  }

  /** Returns how much earlier checkpoints begin, because the files grow during a checkpoint. */
  long leadBytes() {
    long growth = Math.min(MAX_LEAD_BYTES, Math.max(storedBytes, linkedBytes / 4));
    return exist() ? Math.max(growth, owedBytes()) : 0;
  }
}

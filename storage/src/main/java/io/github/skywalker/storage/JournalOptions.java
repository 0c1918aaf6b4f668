package io.github.skywalker.storage;

/**
 * The options of a {@link Journal}.
 *
 * @param segmentBytes the size of a segment file in bytes. A larger batch gets a file of its own
 *     size.
 * @param reserveBytes the free disk space in bytes that no new segment may use
 * @param maxLogBytes the size of all segments in bytes near which groups are asked to clean their
 *     logs early; the log may become larger if they cannot
 * @param mustExist whether a missing log is an error, because the directory had one before
 * @param ownership checked before each write, and again before a write is acknowledged
 */
public record JournalOptions(
    int segmentBytes,
    long reserveBytes,
    long maxLogBytes,
    boolean mustExist,
    OwnershipCheck ownership) {

  public static final int MIN_SEGMENT_BYTES = 4 << 10;

  /** Creates options for a log of any size, in a directory that no other process can access. */
  public JournalOptions(int segmentBytes, long reserveBytes, boolean mustExist) {
    this(segmentBytes, reserveBytes, Long.MAX_VALUE, mustExist, () -> {});
  }

  public JournalOptions {
    if (segmentBytes < MIN_SEGMENT_BYTES || segmentBytes % BatchFormat.ALIGNMENT != 0) {
      throw new IllegalArgumentException(
          "segmentBytes must be a multiple of 8 and at least "
              + MIN_SEGMENT_BYTES
              + ", but is "
              + segmentBytes);
    }
    if (reserveBytes < 0) {
      throw new IllegalArgumentException(
          "reserveBytes must not be negative, but is " + reserveBytes);
    }
    if (maxLogBytes <= 0) {
      throw new IllegalArgumentException("maxLogBytes must be positive, but is " + maxLogBytes);
    }
  }
}

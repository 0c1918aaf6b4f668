package io.github.skywalker.machine;

import java.nio.ByteBuffer;

/**
 * The time of a group, as a {@code long}: an era, and milliseconds since 1970. Timestamps are
 * compared as numbers, and so by their eras first. The timestamp of a group therefore rises even
 * when its time is set back, and values of an earlier era cannot undo that. Rule T1.
 *
 * <p>A group begins in era 0, in which a timestamp equals its milliseconds.
 */
public final class Timestamp {

  private static final int MILLIS_BITS = 48;

  /** The latest time of a group, in the year 10889. */
  public static final long MAX_MILLIS = (1L << MILLIS_BITS) - 1;

  /** The last era. The time of a group can be reset this often. */
  public static final int MAX_ERA = Short.MAX_VALUE;

  private Timestamp() {}

  /** Returns the timestamp of a time in an era. Limits the time to {@link #MAX_MILLIS}. */
  public static long of(int era, long millis) {
    return (long) era << MILLIS_BITS | Math.clamp(millis, 0, MAX_MILLIS);
  }

  /** Returns how often the time of the group was reset before this timestamp. */
  public static int era(long timestamp) {
    return (int) (timestamp >>> MILLIS_BITS);
  }

  /** Returns the milliseconds since 1970. */
  public static long millis(long timestamp) {
    return timestamp & MAX_MILLIS;
  }

  /** Returns the payload of an entry for {@link Entry#TIME_RESET}. */
  public static byte[] encode(long timestamp) {
    return ByteBuffer.allocate(Long.BYTES).putLong(timestamp).array();
  }

  /** Returns the timestamp in the payload of such an entry; 0 if the payload is malformed. */
  static long decode(ByteBuffer payload) {
    return payload.remaining() == Long.BYTES ? payload.getLong(payload.position()) : 0;
  }
}

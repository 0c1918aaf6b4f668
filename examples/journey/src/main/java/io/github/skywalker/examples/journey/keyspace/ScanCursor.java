package io.github.skywalker.examples.journey.keyspace;

import com.google.common.primitives.Longs;

/**
 * The cursor of SCAN: a group, and a position in its keys. It is valid on every server, and is
 * below 2^53, so that clients can hold it in a floating-point number.
 */
public final class ScanCursor {

  private ScanCursor() {}

  /** Returns the group that answers for a cursor; 0 if the cursor is invalid. */
  public static int groupOf(byte[] cursor, int groups) {
    Long number = Longs.tryParse(Bytes.text(cursor));
    return number == null ? 0 : (int) Math.min(number >>> Layout.POSITION_BITS, groups - 1);
  }

  /** Returns the cursor at the first key of a group. */
  public static long startOf(int group) {
    return (long) group << Layout.POSITION_BITS;
  }

  /** Returns the slot at which a cursor of a managed cluster continues; 0 if it is invalid. */
  public static int slotOf(byte[] cursor) {
    Long number = Longs.tryParse(Bytes.text(cursor));
    return number == null ? 0 : slotAt(withoutGroup(number));
  }

  /** Returns the position in a cursor that a static or converted group has returned. */
  static long withoutGroup(long cursor) {
    return cursor >>> Layout.POSITION_BITS < SlotPlan.MAX_GROUPS ? cursor % startOf(1) : cursor;
  }

  static int slotAt(long position) {
    return (int) Math.min(position >>> Layout.CHECKSUM_BITS, Slots.COUNT - 1);
  }

  /** Returns the cursor of a managed cluster at the first key of a slot. It names no group. */
  public static long ofSlot(int slot) {
    return (long) slot << Layout.CHECKSUM_BITS;
  }
}

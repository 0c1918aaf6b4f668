package io.github.skywalker.storage;

import io.github.skywalker.util.NotInlined;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Sets of group ids: sorted arrays without duplicates, and their encoding. */
final class GroupSet {

  static final int[] NONE = new int[0];

  /**
   * Stands for all groups, also those without a record in the log. It is compared by identity, and
   * never encoded.
   */
  static final int[] EVERY = new int[] {-1};

  private GroupSet() {}

  /**
   * Returns the sorted set of the first {@code count} elements of an array. May change the array.
   */
  static int[] sorted(int[] groups, int count) {
    if (count == 0) {
      return NONE;
    }
    if (count > 1) {
      Arrays.sort(groups, 0, count);
    }
    int kept = 1;
    for (int i = 1; i < count; i++) {
      if (groups[i] != groups[kept - 1]) {
        groups[kept++] = groups[i];
      }
    }
    return kept == groups.length ? groups : Arrays.copyOf(groups, kept);
  }

  /** Returns the union of two sets that have no group in common. */
  static int[] union(int[] one, int[] other) {
    int[] all = new int[one.length + other.length];
    int copied = 0;
    for (int i = 0; i < other.length; i++) {
      int lower = -Arrays.binarySearch(one, copied, one.length, other[i]) - 1;
      System.arraycopy(one, copied, all, copied + i, lower - copied);
      all[lower + i] = other[i];
      copied = lower;
    }
    System.arraycopy(one, copied, all, copied + other.length, one.length - copied);
    return all;
  }

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  static boolean contains(int[] groups, int group) {
    return groups == EVERY || Arrays.binarySearch(groups, group) >= 0;
  }

  static int encodedSize(int[] groups) {
    int size = Varint.size(groups.length);
    int before = 0;
    for (int group : groups) {
      size += Varint.size(group - before);
      before = group;
    }
    return size;
  }

  @NotInlined
  static void encode(int[] groups, ByteBuffer into) {
    Varint.put(into, groups.length);
    int before = 0;
    for (int group : groups) {
      Varint.put(into, group - before);
      before = group;
    }
  }

  /** Reads the result of {@link #encode}. The caller has verified the checksum. */
  static int[] decode(ByteBuffer from) {
    int[] groups = new int[(int) Varint.get(from)];
    int before = 0;
    for (int i = 0; i < groups.length; i++) {
      before += (int) Varint.get(from);
      groups[i] = before;
    }
    return groups;
  }
}

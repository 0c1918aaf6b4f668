package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.machine.rocksdb.Changes.Change;
import java.util.Arrays;

/**
 * Sorts changes by their keys. Comparing keys all over the heap is slow, so an array of four bytes
 * of each key is sorted first: those after the common prefix of all keys.
 */
final class KeySort {
  private static final int MAX_PASSES = 3;

  /** Fewer changes are sorted by comparing their keys. */
  private static final int MIN_CHANGES = 32;

  private static final int INDEX_BITS = 31;

  private KeySort() {}

  static void sort(Change[] changes) {
    sort(changes, 0, changes.length, MAX_PASSES);
  }

  private static void sort(Change[] changes, int from, int to, int passes) {
    if (passes == 0 || to - from < MIN_CHANGES) {
      Arrays.sort(changes, from, to, (a, b) -> Arrays.compareUnsigned(a.key, b.key));
      return;
    }
    Change[] unsorted = Arrays.copyOfRange(changes, from, to);
    int prefix = commonPrefix(unsorted);
    long[] ranks = new long[unsorted.length];
    for (int i = 0; i < ranks.length; i++) {
      ranks[i] = (fourBytes(unsorted[i].key, prefix) << INDEX_BITS) | i;
    }
    Arrays.sort(ranks);
    int start = 0;
    for (int i = 0; i < ranks.length; i++) {
      changes[from + i] = unsorted[(int) (ranks[i] & Integer.MAX_VALUE)];
      if (i + 1 == ranks.length || ranks[i + 1] >>> INDEX_BITS != ranks[i] >>> INDEX_BITS) {
        sort(changes, from + start, from + i + 1, passes - 1);
        start = i + 1;
      }
    }
  }

  private static int commonPrefix(Change[] changes) {
    byte[] first = changes[0].key;
    int length = first.length;
    for (int i = 1; i < changes.length && length > 0; i++) {
      byte[] key = changes[i].key;
      int mismatch = Arrays.mismatch(first, 0, length, key, 0, Math.min(length, key.length));
      length = mismatch < 0 ? length : mismatch;
    }
    return length;
  }

  /** Reads an unsigned number. Bytes beyond the end of the key count as zeros. */
  private static long fourBytes(byte[] key, int offset) {
    long number = 0;
    for (int i = offset; i < offset + Integer.BYTES; i++) {
      number = (number << Byte.SIZE) | (i < key.length ? key[i] & 0xff : 0);
    }
    return number;
  }
}

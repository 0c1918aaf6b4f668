package io.github.skywalker.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The positions of the values of one group in one segment, sorted by instance. Instances mostly
 * arrive in rising order, so {@link #put} mostly appends.
 */
final class PositionList {
  private static final long[] NO_ROWS = {};

  /** Two numbers for each value: its instance, and its offset together with its length. */
  private long[] rows = NO_ROWS;

  private int count;

  int count() {
    return count;
  }

  long instance(int at) {
    return rows[2 * at];
  }

  int offset(int at) {
    return (int) (rows[2 * at + 1] >> Integer.SIZE);
  }

  int length(int at) {
    return (int) rows[2 * at + 1];
  }

  /** Returns the index of an instance in the list; negative if the list does not contain it. */
  int find(long instance) {
    int low = 0;
    for (int high = count; low < high; ) {
      int middle = (low + high) >>> 1;
      if (instance(middle) < instance) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low < count && instance(low) == instance ? low : -low - 1;
  }

  /** Sets the position of the newest value of an instance. */
  void put(long instance, int offset, int length) {
    int at = count;
    if (2 * at == rows.length || (at > 0 && instance <= instance(at - 1))) {
      at = makeRoom(instance);
    } else {
      count = at + 1;
    }
    set(at, instance, offset, length);
  }

  private void set(int at, long instance, int offset, int length) {
    rows[2 * at] = instance;
    rows[2 * at + 1] = (long) offset << Integer.SIZE | Integer.toUnsignedLong(length);
  }

  /** Returns the index of an instance, and inserts a free entry if the list does not contain it. */
  private int makeRoom(long instance) {
    int found = find(instance);
    if (found >= 0) {
      return found;
    }
    int at = -found - 1;
    if (2 * count == rows.length) {
      rows = Arrays.copyOf(rows, Math.max(2 * 4, 2 * rows.length));
    }
    System.arraycopy(rows, 2 * at, rows, 2 * (at + 1), 2 * (count - at));
    count++;
    return at;
  }

  /** Removes an instance and all lower ones. */
  void removeUpTo(long instance) {
    int found = find(instance);
    int removed = found >= 0 ? found + 1 : -found - 1;
    if (removed > 0) {
      System.arraycopy(rows, 2 * removed, rows, 0, 2 * (count - removed));
      count -= removed;
    }
  }

  long bytes() {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += length(i);
    }
    return sum;
  }

  void trim() {
    if (rows.length > 2 * count) {
      rows = Arrays.copyOf(rows, 2 * Math.max(1, count));
    }
  }

  /** Returns an upper limit for the number of bytes that {@link #encode} writes. */
  int maxEncodedSize() {
    return 5 + count * (10 + 5 + 5);
  }

  void encode(ByteBuffer into) {
    Varint.put(into, count);
    long instance = 0;
    long offset = 0;
    for (int i = 0; i < count; i++) {
      Varint.put(into, Varint.zigzag(instance(i) - instance));
      Varint.put(into, Varint.zigzag(offset(i) - offset));
      Varint.put(into, length(i));
      instance = instance(i);
      offset = offset(i) + (long) length(i);
    }
  }

  /** Reads the result of {@link #encode}. The caller has verified the checksum. */
  static PositionList decode(ByteBuffer from) {
    PositionList list = new PositionList();
    int count = (int) Varint.get(from);
    list.rows = new long[2 * Math.max(1, count)];
    list.count = count;
    long instance = 0;
    long offset = 0;
    for (int i = 0; i < count; i++) {
      instance += Varint.unzigzag(Varint.get(from));
      offset += Varint.unzigzag(Varint.get(from));
      list.set(i, instance, (int) offset, (int) Varint.get(from));
      offset += list.length(i);
    }
    return list;
  }
}

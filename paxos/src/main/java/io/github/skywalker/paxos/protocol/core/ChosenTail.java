package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Value;
import java.util.Objects;

/**
 * The last chosen values of a group, oldest first, in a ring that grows as needed. They are rarely
 * read again, so it keeps only their bytes.
 */
final class ChosenTail {
  /** A longer ring is replaced when a single value is left. */
  private static final int SHRUNK_LENGTH = 8;

  private byte[][] values = new byte[2][];

  private int first;
  private int count;
  private long bytes;

  int count() {
    return count;
  }

  /** The total size of the values. */
  long bytes() {
    return bytes;
  }

  /** Returns a value by its distance from the oldest one. */
  Value get(int index) {
    return Value.ofValid(values[position(Objects.checkIndex(index, count))]);
  }

  void addNewest(Value value) {
    if (count == values.length) {
      resize(2 * count);
    }
    values[position(count++)] = value.bytes();
    bytes += value.bytes().length;
  }

  @SuppressWarnings("NullAway") // Only the used places of the ring are read.
  void removeOldest() {
    bytes -= values[first].length;
    values[first] = null;
    first = position(1);
    count--;
    if (count == 1 && values.length > SHRUNK_LENGTH) {
      resize(2);
    }
  }

  void clear() {
    while (count > 0) {
      removeOldest();
    }
  }

  private int position(int index) {
    return (first + index) & (values.length - 1); // The length is a power of two.
  }

  private void resize(int length) {
    byte[][] moreValues = new byte[length][];

    for (int i = 0; i < count; i++) {
      moreValues[i] = values[position(i)];
    }
    values = moreValues;

    first = 0;
  }
}

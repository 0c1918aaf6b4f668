package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** A node of a {@link Tree}: a sequence of short entries in one array. */
final class Page {
  private static final int OVERHEAD = 96;

  /** The distance from the leaves, which have level 0. */
  final int level;

  private byte[] data;
  private char[] ends;
  private int size;

  Page(int level) {
    this(level, Bytes.EMPTY, new char[2], 0);
  }

  private Page(int level, byte[] data, char[] ends, int size) {
    this.level = level;
    this.data = data;
    this.ends = ends;
    this.size = size;
  }

  static Page decode(ByteBuffer from) {
    int level = from.get();
    char[] ends = new char[from.getChar()];
    for (int i = 0; i < ends.length; i++) {
      ends[i] = from.getChar();
    }
    byte[] data = new byte[ends.length == 0 ? 0 : ends[ends.length - 1]];
    from.get(data);
    return new Page(level, data, ends, ends.length);
  }

  int encodedBytes() {
    return 1 + Character.BYTES * (1 + size) + start(size);
  }

  ByteBuffer encode(ByteBuffer to) {
    to.put((byte) level).putChar((char) size);
    for (int i = 0; i < size; i++) {
      to.putChar(ends[i]);
    }
    return to.put(data, 0, start(size));
  }

  int heapBytes() {
    return OVERHEAD + data.length + Character.BYTES * ends.length;
  }

  /** Returns the number of entries. */
  int size() {
    return size;
  }

  /** Returns the array with all entries. It is valid until the next {@link #insert}. */
  byte[] data() {
    return data;
  }

  /** Returns the offset of an entry in {@link #data}. */
  int start(int index) {
    return index == 0 ? 0 : ends[index - 1];
  }

  byte[] get(int index) {
    return Arrays.copyOfRange(data, start(index), ends[index]);
  }

  void insert(int index, byte[] entry) {
    if (size == ends.length) {
      ends = Arrays.copyOf(ends, size + size / 2 + 2);
    }
    System.arraycopy(ends, index, ends, index + 1, size - index);
    ends[index] = (char) start(index);
    size++;
    set(index, entry);
  }

  void set(int index, byte[] entry) {
    int used = start(size);
    int end = ends[index];
    int growth = start(index) + entry.length - end;
    if (used + growth > data.length) {
      data = Arrays.copyOf(data, used + growth + used / 4);
    }
    if (growth != 0) {
      System.arraycopy(data, end, data, end + growth, used - end);
      for (int i = index; i < size; i++) {
        ends[i] = (char) (ends[i] + growth);
      }
    }
    System.arraycopy(entry, 0, data, start(index), entry.length);
  }

  void remove(int index) {
    remove(index, index + 1);
  }

  /** Removes the entries from one index up to another, which is excluded. */
  void remove(int from, int to) {
    int removed = start(to) - start(from);
    System.arraycopy(data, start(to), data, start(from), start(size) - start(to));
    for (int i = to; i < size; i++) {
      ends[i - to + from] = (char) (ends[i] - removed);
    }
    size -= to - from;
  }

  /** Moves the entries from an index on to the end of another page. */
  void moveTo(Page other, int from) {
    for (int i = from; i < size; i++) {
      other.insert(other.size, get(i));
    }
    size = from;
  }
}

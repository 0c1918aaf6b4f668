package io.github.skywalker.examples.journey.keyspace;

import java.util.BitSet;

/** A list, in a ring buffer. Its elements have consecutive positions. */
public final class ListValue extends Container {

  private static final int ELEMENT_OVERHEAD = 32;

  private byte[][] ring = new byte[4][];

  /**
   * The position of the first element. It starts in the middle of the positive numbers, because the
   * list can grow at both ends.
   */
  private long head = 1L << 62;

  private int size;

  @Override
  public ValueType type() {
    return ValueType.LIST;
  }

  @Override
  public int size() {
    return size;
  }

  public byte[] get(int index) {
    return ring[cell(index, ring)];
  }

  public void set(int index, byte[] element) {
    grow((long) element.length - get(index).length);
    store(index, element);
  }

  /** Adds an element at the left or right end. */
  public void push(boolean left, byte[] element) {
    if (size == ring.length) {
      resize(2 * size);
    }
    head -= left ? 1 : 0;
    size++;
    grow((long) ELEMENT_OVERHEAD + element.length);
    store(left ? 0 : size - 1, element);
  }

  /** Removes the element at the left or right end. */
  public byte[] pop(boolean left) {
    int index = left ? 0 : size - 1;
    byte[] element = get(index);
    store(index, Bytes.EMPTY);
    head += left ? 1 : 0;
    size--;
    grow((long) -ELEMENT_OVERHEAD - element.length);
    if (ring.length > 16 && size < ring.length / 4) {
      resize(ring.length / 2);
    }
    return element;
  }

  /** Inserts an element, and moves the shorter part of the list. */
  public void insert(int index, byte[] element) {
    boolean left = index < size / 2;
    push(left, element);
    int step = left ? 1 : -1;
    for (int i = left ? 0 : size - 1; i != index; i += step) {
      set(i, get(i + step));
    }
    set(index, element);
  }

  /** Removes the elements at one or more indexes, and moves the shorter part of the list. */
  public void remove(BitSet indexes) {
    boolean left = indexes.length() < size - indexes.nextSetBit(0);
    int step = left ? -1 : 1;
    int to = left ? indexes.length() - 1 : indexes.nextSetBit(0);
    for (int from = to; from >= 0 && from < size; from += step) {
      if (!indexes.get(from)) {
        set(to, get(from));
        to += step;
      }
    }
    for (int i = indexes.cardinality(); i > 0; i--) {
      pop(left);
    }
  }

  private void store(int index, byte[] element) {
    ring[cell(index, ring)] = element;
    touch(head + index, ELEMENT_OVERHEAD + element.length);
  }

  private int cell(int index, byte[][] cells) {
    return (int) (head + index) & (cells.length - 1);
  }

  private void resize(int capacity) {
    byte[][] resized = new byte[capacity][];
    for (int i = 0; i < size; i++) {
      resized[cell(i, resized)] = get(i);
    }
    ring = resized;
  }

  @Override
  Container copy() {
    ListValue copy = new ListValue();
    for (int i = 0; i < size; i++) {
      copy.push(false, get(i));
    }
    return copy;
  }

  @Override
  long endPosition() {
    return head + size;
  }

  @Override
  long positionAt(int index) {
    return head + index;
  }

  @Override
  public int indexOfPosition(long position) {
    return (int) Math.max(0, Math.min(size, position - head));
  }

  @Override
  byte[] encode(int index) {
    return get(index);
  }

  @Override
  void load(long position, byte[] record) {
    if (size == 0) {
      head = position;
    }
    push(false, record);
  }
}

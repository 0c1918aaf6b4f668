package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A list. An entry of its tree is a 0 and a short element, or a 1 with the length and the number of
 * a long one. The elements have consecutive positions.
 */
public final class ListValue extends Container {
  /** The end of a new list: the middle of the positive numbers, because a list has two ends. */
  static final long FIRST_POSITION = 1L << 62;

  private static final int ELEMENT_OVERHEAD = 32;

  /** The steps of a script for adding or removing an element. */
  private static final int CHANGE_STEPS = 25;

  private static final int INLINE_BYTES = 512;
  private static final int NUMBER_OFFSET = 1 + Integer.BYTES;

  private final Tree elements;

  /** The position of the first element. */
  private long head;

  ListValue(Parts parts, long endPosition, Page root) {
    super(parts);
    this.elements = new Tree(this, 0, root);
    this.head = endPosition - elements.size();
  }

  @Override
  public ValueType type() {
    return ValueType.LIST;
  }

  @Override
  public int size() {
    return elements.size();
  }

  /** Returns an element. The array must not be modified. */
  public byte[] get(int index) {
    return elementOf(elements.get(index));
  }

  /** Returns whether the list has an element at an index. */
  public boolean has(int index, byte[] element) {
    byte[] entry = elements.get(index);
    return lengthOf(entry) == element.length && Arrays.equals(elementOf(entry), element);
  }

  /** Returns the total length of the elements. */
  public long dataBytes() {
    return bytes() - (long) ELEMENT_OVERHEAD * size();
  }

  /** Returns a view of the elements. */
  public List<byte[]> view() {
    return Views.of(size(), this::get);
  }

  public void set(int index, byte[] element) {
    release(elements.get(index));
    elements.set(index, entryOf(element));
  }

  /** Adds an element at the left or right end. */
  public void push(boolean left, byte[] element) {
    insert(left ? 0 : size(), left, element);
  }

  /** Inserts an element. The positions of the shorter part of the list change. */
  public void insert(int index, byte[] element) {
    insert(index, index < size() / 2, element);
  }

  private void insert(int index, boolean movesLeft, byte[] element) {
    elements.insert(index, entryOf(element));
    head -= movesLeft ? 1 : 0;
  }

  /** Removes elements at the left or right end. */
  public void drop(boolean left, int count) {
    for (int i = 0; i < count; i++) {
      removeAt(left ? 0 : size() - 1);
    }
    head += left ? count : 0;
  }

  /**
   * Removes occurrences of an element between two indexes, which are inclusive and have the
   * element. The positions of the shorter part of the list change.
   */
  public void remove(byte[] element, int first, int last) {
    int before = size();
    for (int i = last; i >= first; i--) {
      if (has(i, element)) {
        removeAt(i);
      }
    }
    head += last + 1 < before - first ? before - size() : 0;
  }

  private void removeAt(int index) {
    release(elements.get(index));
    elements.remove(index);
  }

  private byte[] entryOf(byte[] element) {
    parts.elementSteps += CHANGE_STEPS;
    grow((long) ELEMENT_OVERHEAD + element.length);
    if (element.length <= INLINE_BYTES) {
      return Layout.named((byte) 0, element);
    }
    long number = parts.nextId();
    parts.put(partKey(Layout.VALUE, number), element);
    return ByteBuffer.allocate(NUMBER_OFFSET + Long.BYTES)
        .put((byte) 1)
        .putInt(element.length)
        .putLong(number)
        .array();
  }

  private void release(byte[] entry) {
    parts.elementSteps += CHANGE_STEPS;
    grow((long) -ELEMENT_OVERHEAD - lengthOf(entry));
    if (entry[0] != 0) {
      parts.delete(valueKey(entry));
    }
  }

  private byte[] elementOf(byte[] entry) {
    return entry[0] == 0
        ? Arrays.copyOfRange(entry, 1, entry.length)
        : parts.get(valueKey(entry), lengthOf(entry));
  }

  private byte[] valueKey(byte[] entry) {
    return partKey(Layout.VALUE, Bytes.getLong(entry, NUMBER_OFFSET));
  }

  private static int lengthOf(byte[] entry) {
    return entry[0] == 0 ? entry.length - 1 : Bytes.getInt(entry, 1);
  }

  @Override
  Container copy() {
    ListValue copy = new ListValue(parts, FIRST_POSITION, new Page(0));
    view().forEach(element -> copy.push(false, element));
    return copy;
  }

  @Override
  long endPosition() {
    return head + size();
  }

  @Override
  int contentBytes() {
    return elements.root().encodedBytes();
  }

  @Override
  void encodeContent(ByteBuffer to) {
    elements.root().encode(to);
  }

  @Override
  int heapBytes() {
    return elements.heapBytes();
  }

  @Override
  boolean visit(long from, ElementVisitor visitor) {
    for (long position = Math.max(from, head); position < endPosition(); position++) {
      if (!visitor.visit(position, get((int) (position - head)))) {
        return false;
      }
    }
    return true;
  }

  @Override
  void load(long position, byte[] record) {
    if (size() == 0) {
      head = position;
    }
    push(false, record);
  }
}

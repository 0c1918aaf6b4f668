package io.github.skywalker.paxos.protocol.heartbeats;

import java.util.Arrays;
import java.util.function.ToLongFunction;

/**
 * Objects in the order of their last change. A change appends the object again, and its earlier
 * entries are dropped when the arrays are full. So a change costs no allocation and no search.
 */
final class ChangeLog<T> {
  private static final int LEAST_LENGTH = 16;

  /** Returns the number of the last change of an object; 0 if the log must forget the object. */
  private final ToLongFunction<T> lastChange;

  private Object[] objects = new Object[LEAST_LENGTH];
  private long[] numbers = new long[LEAST_LENGTH];
  private int size;

  ChangeLog(ToLongFunction<T> lastChange) {
    this.lastChange = lastChange;
  }

  /** Adds an object whose last change is the newest of all. */
  void add(T changed) {
    if (size == numbers.length) {
      dropOutdated();
    }
    objects[size] = changed;
    numbers[size++] = lastChange.applyAsLong(changed);
  }

  private void dropOutdated() {
    int kept = 0;
    for (int at = next(0); at < size; at = next(at + 1)) {
      objects[kept] = objects[at];
      numbers[kept++] = numbers[at];
    }
    int length = Math.max(LEAST_LENGTH, 2 * kept);
    objects = Arrays.copyOf(Arrays.copyOf(objects, kept), length);
    numbers = Arrays.copyOf(numbers, length);
    size = kept;
  }

  /** Returns the position of the first object whose last change has a higher number. */
  int after(long number) {
    int at = Arrays.binarySearch(numbers, 0, size, number);
    return next(at >= 0 ? at + 1 : -at - 1);
  }

  /** Returns the position of the first object from a position on. */
  int next(int from) {
    int at = from;
    while (at < size && lastChange.applyAsLong(get(at)) != numbers[at]) {
      at++;
    }
    return at;
  }

  /** Whether a position has an object. */
  boolean has(int at) {
    return at < size;
  }

  @SuppressWarnings("unchecked") // Only add stores objects.
  T get(int at) {
    return (T) objects[at];
  }
}

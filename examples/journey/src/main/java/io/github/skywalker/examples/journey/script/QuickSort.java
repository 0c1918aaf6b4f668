package io.github.skywalker.examples.journey.script;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The function {@code table.sort}. It makes the comparisons and exchanges of Lua 5.1, so that equal
 * elements get the same order as in Redis.
 */
final class QuickSort {

  private record Range(int low, int high) {}

  private final Arguments in;
  private final Table table;

  private QuickSort(Arguments in) {
    this.in = in;
    this.table = in.table(0);
  }

  static Object sort(Arguments in) {
    new QuickSort(in).sortAll();
    return Values.NONE;
  }

  private void sortAll() {
    table.requireWritable();
    Deque<Range> unsorted = new ArrayDeque<>();
    unsorted.push(new Range(1, table.length()));
    while (!unsorted.isEmpty()) {
      Range range = unsorted.pop();
      if (sortEndsAndMiddle(range.low, range.high)) {
        int pivot = partition(range.low, range.high);
        Range left = new Range(range.low, pivot - 1);
        Range right = new Range(pivot + 1, range.high);
        boolean isLeftShorter = pivot - range.low < range.high - pivot;
        unsorted.push(isLeftShorter ? right : left);
        unsorted.push(isLeftShorter ? left : right);
      }
    }
  }

  /** Returns whether the range has further elements. */
  private boolean sortEndsAndMiddle(int low, int high) {
    if (low < high) {
      order(low, high);
    }
    int middle = (low + high) >>> 1;
    if (high - low > 1 && !order(low, middle)) {
      order(middle, high);
    }
    return high - low > 2;
  }

  /** Exchanges two elements if the second is less. Returns whether it has done so. */
  private boolean order(int first, int second) {
    boolean isReversed = TableLibrary.less(in, table.at(second), table.at(first));
    if (isReversed) {
      exchange(first, second);
    }
    return isReversed;
  }

  /** Divides a range by its middle element, and returns the new index of that element. */
  private int partition(int low, int high) {
    int middle = (low + high) >>> 1;
    Object pivot = table.at(middle);
    exchange(middle, high - 1);
    int left = low;
    int right = high - 1;
    while (true) {
      while (TableLibrary.less(in, table.at(++left), pivot)) {
        requireValidOrder(left <= high);
      }
      while (TableLibrary.less(in, pivot, table.at(--right))) {
        requireValidOrder(right >= low);
      }
      if (right < left) {
        exchange(high - 1, left);
        return left;
      }
      exchange(left, right);
    }
  }

  private void requireValidOrder(boolean isInRange) {
    if (!isInRange) {
      throw in.run().error("invalid order function for sorting");
    }
  }

  private void exchange(int first, int second) {
    Object value = table.at(first);
    table.setAt(in.run(), first, table.at(second));
    table.setAt(in.run(), second, value);
  }
}

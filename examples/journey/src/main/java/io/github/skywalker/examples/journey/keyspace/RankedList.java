package io.github.skywalker.examples.journey.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * A sorted list with access by index. It is divided into blocks, so that an insertion moves few
 * elements.
 */
final class RankedList<T> {

  private static final int BLOCK_SIZE = 1024;

  private final Comparator<T> order;

  /** No block is empty. */
  private final List<List<T>> blocks = new ArrayList<>(1);

  /** The index of the first element of each block. */
  private int[] starts = new int[1];

  RankedList(Comparator<T> order) {
    this.order = order;
  }

  T get(int index) {
    int block = blockAt(index);
    return blocks.get(block).get(index - starts[block]);
  }

  /** Counts the elements that match a condition, which must hold for a prefix of the list. */
  int countWhile(Predicate<T> condition) {
    int block = prefix(blocks.size(), i -> condition.test(blocks.get(i).get(0))) - 1;
    if (block < 0) {
      return 0;
    }
    List<T> elements = blocks.get(block);
    return starts[block] + prefix(elements.size(), i -> condition.test(elements.get(i)));
  }

  int indexOf(T element) {
    return countWhile(other -> order.compare(other, element) < 0);
  }

  void add(T element) {
    int index = indexOf(element);
    if (blocks.isEmpty()) {
      blocks.add(new ArrayList<>(2));
    }
    int block = blockAt(index);
    List<T> elements = blocks.get(block);
    elements.add(index - starts[block], element);
    if (elements.size() > BLOCK_SIZE) {
      List<T> upper = elements.subList(BLOCK_SIZE / 2, elements.size());
      blocks.add(block + 1, new ArrayList<>(upper));
      upper.clear();
      recount();
    } else {
      shiftAfter(block, 1);
    }
  }

  /** Removes an element that is in the list. */
  void remove(T element) {
    int index = indexOf(element);
    int block = blockAt(index);
    List<T> elements = blocks.get(block);
    elements.remove(index - starts[block]);
    if (elements.isEmpty()) {
      blocks.remove(block);
      recount();
    } else if (block > 0 && blocks.get(block - 1).size() + elements.size() < BLOCK_SIZE / 2) {
      blocks.get(block - 1).addAll(blocks.remove(block));
      recount();
    } else {
      shiftAfter(block, -1);
    }
  }

  private void shiftAfter(int block, int distance) {
    for (int i = block + 1; i < starts.length; i++) {
      starts[i] += distance;
    }
  }

  private void recount() {
    starts = new int[Math.max(1, blocks.size())];
    for (int i = 1; i < starts.length; i++) {
      starts[i] = starts[i - 1] + blocks.get(i - 1).size();
    }
  }

  private int blockAt(int index) {
    int found = Arrays.binarySearch(starts, index);
    return found >= 0 ? found : -found - 2;
  }

  /** Returns the first index for which a condition is false, by binary search. */
  static int prefix(int size, IntPredicate condition) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (condition.test(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}

package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of short entries, with access by rank in logarithmic time. It is a B+ tree whose inner
 * pages count the entries below each child. The root is stored with the container, so a small tree
 * has no records of its own.
 *
 * <p>An inner entry has the count, the number of the child, and the key of the first entry below
 * the child. The shape of a tree differs between replicas, and must not affect any result.
 */
final class Tree {
  /** A value for the length of the keys: each entry is its own key. */
  static final int WHOLE_ENTRY = Integer.MAX_VALUE;

  /** The size above which a page is divided. */
  static final int PAGE_BYTES = 3 << 10;

  private static final int KEY_OFFSET = Integer.BYTES + Long.BYTES;

  /** A condition for the key that begins at an offset of an array. */
  interface Condition {
    boolean holds(byte[] data, int offset);
  }

  private final Container owner;
  private final int keyBytes;
  private Page root;
  private int size;

  /** The leaf of the last {@link #get}, and the rank of its first entry. */
  private @Nullable Page recentLeaf;

  private int recentRank;

  /** Creates a tree in which the first {@code keyBytes} of each entry are its key. */
  Tree(Container owner, int keyBytes, Page root) {
    this.owner = owner;
    this.keyBytes = keyBytes;
    this.root = root;
    this.size = count(root);
  }

  int size() {
    return size;
  }

  Page root() {
    return root;
  }

  /** Returns the memory of the root and of the recent leaf. */
  int heapBytes() {
    return root.heapBytes() + (root.level == 0 ? 0 : 2 * PAGE_BYTES);
  }

  byte[] get(int rank) {
    Page page = recentLeaf;
    if (page == null || rank < recentRank || rank >= recentRank + page.size()) {
      Objects.checkIndex(rank, size);
      int rest = rank;
      for (page = root; page.level > 0; ) {
        int index = 0;
        while (rest >= countAt(page, index)) {
          rest -= countAt(page, index++);
        }
        page = child(page, index);
      }
      recentLeaf = page;
      recentRank = rank - rest;
    }
    return page.get(rank - recentRank);
  }

  /** Returns the first entry that matches a condition, or null. Reads all entries before it. */
  byte @Nullable [] find(Condition condition) {
    return find(root, condition);
  }

  private byte @Nullable [] find(Page page, Condition condition) {
    byte[] found = null;
    for (int i = 0; found == null && i < page.size(); i++) {
      if (page.level > 0) {
        found = find(child(page, i), condition);
      } else if (condition.holds(page.data(), page.start(i))) {
        found = page.get(i);
      }
    }
    return found;
  }

  /** Counts the entries that match a condition, which must hold for a prefix of the ranks. */
  int countWhile(Condition condition) {
    int rank = 0;
    Page page = root;
    while (page.level > 0) {
      int matching = countWhile(page, KEY_OFFSET, condition);
      if (matching == 0) {
        return rank;
      }
      for (int i = 0; i < matching - 1; i++) {
        rank += countAt(page, i);
      }
      page = child(page, matching - 1);
    }
    recentLeaf = page;
    recentRank = rank;
    return rank + countWhile(page, 0, condition);
  }

  private static int countWhile(Page page, int offset, Condition condition) {
    return prefix(page.size(), i -> condition.holds(page.data(), page.start(i) + offset));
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

  /** Inserts an entry of at most a kilobyte. */
  void insert(int rank, byte[] entry) {
    change(rank, 1, entry);
  }

  void set(int rank, byte[] entry) {
    change(rank, 0, entry);
  }

  void remove(int rank) {
    change(rank, -1, Bytes.EMPTY);
  }

  /**
   * Removes the entries from one rank up to another, which is excluded. Of the leaves, it reads
   * only those at the ends. The keys of the tree must have a fixed length.
   */
  void remove(int from, int to) {
    Objects.checkFromToIndex(from, to, size);
    if (from < to) {
      removeRange(root, from + 1, to);
      size -= to - from - 1;
      remove(from); // This also joins the pages that have become small, and lowers the root.
    }
  }

  private void removeRange(Page page, int from, int to) {
    if (page.level == 0) {
      page.remove(from, to);
      return;
    }
    for (int index = 0, first = 0; first < to && from < to; ) {
      int count = countAt(page, index);
      int low = Math.max(from - first, 0);
      int high = Math.min(to - first, count);
      first += count;
      if (low >= high) {
        index++;
      } else if (high - low == count) {
        deleteSubtree(page, index);
        page.remove(index);
      } else {
        Page child = child(page, index);
        removeRange(child, low, high);
        store(page, index++, child);
      }
    }
  }

  private void deleteSubtree(Page page, int index) {
    if (page.level > 1) {
      Page child = child(page, index);
      for (int i = 0; i < child.size(); i++) {
        deleteSubtree(child, i);
      }
    }
    owner.parts.delete(keyAt(page, index));
  }

  private void change(int rank, int growth, byte[] entry) {
    Objects.checkIndex(rank, growth > 0 ? size + 1 : size);
    recentLeaf = null;
    int end = growth <= 0 ? 0 : rank == size ? 1 : rank == 0 ? -1 : 0;
    change(root, rank, growth, entry, end);
    size += growth;
    if (root.encodedBytes() > PAGE_BYTES) {
      Page full = root;
      root = new Page(full.level + 1);
      root.insert(0, link(owner.parts.nextId(), full));
      split(root, 0, full, end);
    }
    while (root.level > 0 && root.size() <= 1) {
      Page above = root;
      root = above.size() == 0 ? new Page(0) : child(above, 0);
      if (above.size() == 1) {
        owner.parts.delete(keyAt(above, 0));
      }
    }
  }

  /**
   * Changes the subtree of a page. The caller stores the page, and divides it if it is too large.
   *
   * @param growth 1 to insert, 0 to replace, -1 to remove
   * @param end 1 or -1 if the tree grows at its right or left end, otherwise 0
   */
  private void change(Page page, int rank, int growth, byte[] entry, int end) {
    if (page.level == 0) {
      switch (growth) {
        case 1 -> page.insert(rank, entry);
        case 0 -> page.set(rank, entry);
        default -> page.remove(rank);
      }
      return;
    }
    int index = 0;
    int rest = rank;
    while (index < page.size() - 1 && rest >= countAt(page, index)) {
      rest -= countAt(page, index++);
    }
    Page child = child(page, index);
    change(child, rest, growth, entry, end);
    if (child.size() == 0) {
      unlink(page, index);
    } else if (child.encodedBytes() > PAGE_BYTES) {
      split(page, index, child, end);
    } else if (growth < 0 && child.encodedBytes() < PAGE_BYTES / 4 && page.size() > 1) {
      merge(page, index, child);
    } else if (rest == 0) {
      store(page, index, child);
    } else {
      Bytes.putInt(page.data(), page.start(index), countAt(page, index) + growth);
      owner.parts.putPage(keyAt(page, index), child);
    }
  }

  /** Divides a child. If the tree grows at an end, the page that is left behind stays full. */
  private void split(Page page, int index, Page child, int end) {
    int half = child.start(child.size()) / 2;
    int middle = prefix(child.size() - 1, i -> i == 0 || child.start(i) < half);
    Page right = new Page(child.level);
    child.moveTo(right, end > 0 ? child.size() - 1 : end < 0 ? 1 : middle);
    store(page, index, child);
    page.insert(index + 1, link(owner.parts.nextId(), right));
    owner.parts.putPage(keyAt(page, index + 1), right);
  }

  /** Joins a small child with a neighbor, if both fit in one page. */
  private void merge(Page page, int index, Page child) {
    int first = Math.min(index, page.size() - 2);
    Page left = first == index ? child : child(page, first);
    Page right = first == index ? child(page, first + 1) : child;
    if (left.encodedBytes() + right.encodedBytes() > PAGE_BYTES) {
      store(page, index, child);
      return;
    }
    right.moveTo(left, 0);
    unlink(page, first + 1);
    store(page, first, left);
  }

  private void store(Page page, int index, Page child) {
    page.set(index, link(numberAt(page, index), child));
    owner.parts.putPage(keyAt(page, index), child);
  }

  private void unlink(Page page, int index) {
    owner.parts.delete(keyAt(page, index));
    page.remove(index);
  }

  /** Returns the inner entry for a child. */
  private byte[] link(long number, Page child) {
    int from = child.level == 0 ? 0 : KEY_OFFSET;
    int length = Math.min(keyBytes, child.start(1) - from);
    return ByteBuffer.allocate(KEY_OFFSET + length)
        .putInt(count(child))
        .putLong(number)
        .put(child.data(), from, length)
        .array();
  }

  private Page child(Page page, int index) {
    return owner.parts.page(keyAt(page, index));
  }

  private byte[] keyAt(Page page, int index) {
    return owner.partKey(Layout.PAGE, numberAt(page, index));
  }

  private static long numberAt(Page page, int index) {
    return Bytes.getLong(page.data(), page.start(index) + Integer.BYTES);
  }

  private static int countAt(Page page, int index) {
    return Bytes.getInt(page.data(), page.start(index));
  }

  private static int count(Page page) {
    if (page.level == 0) {
      return page.size();
    }
    int count = 0;
    for (int i = 0; i < page.size(); i++) {
      count += countAt(page, i);
    }
    return count;
  }
}

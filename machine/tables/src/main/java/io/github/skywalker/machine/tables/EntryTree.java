package io.github.skywalker.machine.tables;

import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A B+ tree of entries that can be copied in constant time. A tree changes its own nodes in place.
 * It copies a node that it shares with another tree before the first change. So unlike a persistent
 * map, it allocates almost nothing between two checkpoints.
 *
 * <p>Thread: one at a time. Another thread may use a copy.
 */
final class EntryTree {
  private static final int MAX_SIZE = 64;

  /** A smaller node is merged with a neighbour, if both fit into one. */
  private static final int MIN_SIZE = MAX_SIZE / 4;

  private static final class Node {
    /** Equal to {@link EntryTree#owner} in the only tree that may change this node. */
    final Object owner;

    final boolean isLeaf;

    /** In an inner node, a lower bound of the keys of each child. The first one is not used. */
    byte[][] keys;

    /** The values of a leaf, or the children of an inner node. */
    Object[] items;

    int size;

    /** The used keys have so many first bytes in common. */
    int shared;

    /** The next four bytes of each key. A search compares these, and so reads few of the keys. */
    int[] heads;

    Node(Object owner, Node original) {
      this.owner = owner;
      this.isLeaf = original.isLeaf;
      this.keys = original.keys.clone();
      this.items = original.items.clone();
      this.size = original.size;
      this.shared = original.shared;
      this.heads = original.heads.clone();
    }

    Node(Object owner, boolean isLeaf, byte[][] keys, Object[] items, int size) {
      this.owner = owner;
      this.isLeaf = isLeaf;
      this.keys = keys;
      this.items = items;
      this.size = size;
      this.heads = new int[keys.length];
      findHeads();
    }

    private int firstUsed() {
      return isLeaf ? 0 : 1;
    }

    private void findHeads() {
      if (size > firstUsed()) {
        int mismatch = Arrays.mismatch(keys[firstUsed()], keys[size - 1]);
        shared = mismatch < 0 ? keys[size - 1].length : mismatch;
        for (int i = firstUsed(); i < size; i++) {
          heads[i] = headOf(keys[i]);
        }
      }
    }

    /** Bytes beyond the end of the key count as zeros. Heads sort as signed numbers. */
    private int headOf(byte[] key) {
      int head = 0;
      for (int i = shared; i < shared + Integer.BYTES; i++) {
        head = head << Byte.SIZE | (i < key.length ? key[i] & 0xFF : 0);
      }
      return head ^ Integer.MIN_VALUE;
    }

    /** Compares the start of a key with the bytes that the keys of this node have in common. */
    private int compareWithShared(byte[] key) {
      return Arrays.compareUnsigned(
          key, 0, Math.min(shared, key.length), keys[size - 1], 0, shared);
    }

    /** Searches like {@link Arrays#binarySearch}. */
    @NotInlined
    int find(byte[] key) {
      int head = headOf(key);
      int low = firstUsed();
      int high = size - 1;
      while (low <= high) {
        int middle = (low + high) >>> 1;
        int order =
            heads[middle] == head
                ? Arrays.compareUnsigned(keys[middle], key)
                : Integer.compare(heads[middle], head);
        if (order == 0) {
          return middle;
        } else if (order < 0) {
          low = middle + 1;
        } else {
          high = middle - 1;
        }
      }
      int order = size > firstUsed() ? compareWithShared(key) : 0;
      return -(order == 0 ? low : order < 0 ? firstUsed() : size) - 1;
    }

    /** Returns the position of the child whose range has a key. */
    int childOf(byte[] key) {
      int found = find(key);
      return found >= 0 ? found : -found - 2;
    }

    /** Returns the position of the first key of a leaf that is not before a key. */
    int ceiling(byte[] key) {
      int found = find(key);
      return found >= 0 ? found : -found - 1;
    }

    Node child(int position) {
      return (Node) items[position];
    }

    @NotInlined
    void insert(int position, byte[] key, Object item) {
      if (size == keys.length) {
        int capacity = Math.min(MAX_SIZE + 1, 2 * size + 2);
        keys = Arrays.copyOf(keys, capacity);
        items = Arrays.copyOf(items, capacity);
        heads = Arrays.copyOf(heads, capacity);
      }
      boolean hasShared = size > firstUsed() && compareWithShared(key) == 0;
      System.arraycopy(heads, position, heads, position + 1, size - position);
      System.arraycopy(keys, position, keys, position + 1, size - position);
      System.arraycopy(items, position, items, position + 1, size - position);
      keys[position] = key;
      items[position] = item;
      heads[position] = headOf(key);
      size++;
      if (!hasShared) {
        findHeads();
      }
    }

    void remove(int position) {
      System.arraycopy(keys, position + 1, keys, position, size - position - 1);
      System.arraycopy(items, position + 1, items, position, size - position - 1);
      System.arraycopy(heads, position + 1, heads, position, size - position - 1);
      truncate(size - 1);
    }

    void truncate(int kept) {
      Arrays.fill(keys, kept, size, null);
      Arrays.fill(items, kept, size, null);
      size = kept;
    }

    /** Moves the upper half into a new node. */
    Node split() {
      int kept = size / 2;
      Node upper =
          new Node(
              owner,
              isLeaf,
              Arrays.copyOfRange(keys, kept, size),
              Arrays.copyOfRange(items, kept, size),
              size - kept);
      truncate(kept);
      findHeads();
      return upper;
    }
  }

  private Object owner = new Object();
  private Node root = emptyLeaf();

  private Node emptyLeaf() {
    return new Node(owner, true, new byte[0][], new Object[0], 0);
  }

  /** Returns a tree with the same entries. Later changes of one tree do not affect the other. */
  EntryTree copy() {
    EntryTree copy = new EntryTree();
    copy.root = root;
    owner = new Object();
    return copy;
  }

  @NotInlined
  byte @Nullable [] get(byte[] key) {
    Node node = root;
    while (!node.isLeaf) {
      node = node.child(node.childOf(key));
    }
    int found = node.find(key);
    return found < 0 ? null : (byte[]) node.items[found];
  }

  /** Like {@link Store#replace}. */
  byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
    root = owned(root);
    byte[] former = replace(root, key, value);
    if (root.size > MAX_SIZE) {
      Node upper = root.split();
      byte[][] keys = {root.keys[0], upper.keys[0]};
      root = new Node(owner, false, keys, new Object[] {root, upper}, 2);
    }
    while (!root.isLeaf && root.size <= 1) {
      root = root.size == 0 ? emptyLeaf() : root.child(0);
    }
    return former;
  }

  @NotInlined
  private byte @Nullable [] replace(Node node, byte[] key, byte @Nullable [] value) {
    if (node.isLeaf) {
      return replaceInLeaf(node, key, value);
    }
    int position = node.childOf(key);
    Node child = ownedChild(node, position);
    byte[] former = replace(child, key, value);
    if (child.size > MAX_SIZE) {
      Node upper = child.split();
      node.insert(position + 1, upper.keys[0], upper);
    } else if (child.size == 0) {
      node.remove(position);
    } else if (child.size < MIN_SIZE && node.size > 1) {
      mergeWithNext(node, Math.max(0, position - 1));
    }
    return former;
  }

  private static byte @Nullable [] replaceInLeaf(Node leaf, byte[] key, byte @Nullable [] value) {
    int found = leaf.find(key);
    if (found < 0) {
      if (value != null) {
        leaf.insert(-found - 1, key, value);
      }
      return null;
    }
    byte[] former = (byte[]) leaf.items[found];
    if (value == null) {
      leaf.remove(found);
    } else {
      leaf.items[found] = value;
    }
    return former;
  }

  private void mergeWithNext(Node parent, int position) {
    Node next = parent.child(position + 1);
    if (parent.child(position).size + next.size > MAX_SIZE) {
      return;
    }
    Node merged = ownedChild(parent, position);
    for (int i = 0; i < next.size; i++) {
      byte[] key = i == 0 && !next.isLeaf ? parent.keys[position + 1] : next.keys[i];
      merged.insert(merged.size, key, next.items[i]);
    }
    parent.remove(position + 1);
  }

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private Node ownedChild(Node parent, int position) {
    Node child = parent.child(position);
    if (child.owner != owner) {
      child = owned(child);
      parent.items[position] = child;
    }
    return child;
  }

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private Node owned(Node node) {
    return node.owner == owner ? node : new Node(owner, node);
  }

  /** Like {@link Store#page}. It returns fewer entries only if the range has no more. */
  List<Entry> page(byte[] from, byte[] to, boolean isDescending, int limit) {
    List<Entry> page = new ArrayList<>();
    collect(root, from, to, isDescending, limit, page);
    return page;
  }

  @NotInlined
  private static void collect(
      Node node, byte[] from, byte[] to, boolean isDescending, int limit, List<Entry> page) {
    int first = node.isLeaf ? node.ceiling(from) : node.childOf(from);
    int last = node.isLeaf ? node.ceiling(to) - 1 : node.childOf(to);
    for (int step = 0; step <= last - first && page.size() < limit; step++) {
      int position = isDescending ? last - step : first + step;
      if (node.isLeaf) {
        page.add(new Entry(node.keys[position], (byte[]) node.items[position]));
      } else {
        collect(node.child(position), from, to, isDescending, limit, page);
      }
    }
  }
}

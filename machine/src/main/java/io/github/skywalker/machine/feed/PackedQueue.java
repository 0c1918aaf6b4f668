package io.github.skywalker.machine.feed;

import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A queue of arrays that may wait on the disk. Small arrays share a pack, since each entry of a
 * store takes about a hundred bytes of heap, even if its content is in a file. Rule Q12.
 *
 * <p>The newest arrays are loose until they fill a pack, or until {@link #settle}. Each array has a
 * label, and a pack has arrays of one label. Thread: one at a time.
 */
final class PackedQueue {
  private static final int PACK_BYTES = 16 << 10;

  /** The approximate memory of a loose array, in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 24;

  /** Receives arrays, which it must not change. */
  interface Visitor {
    /** Returns whether it takes another array. */
    boolean visit(long label, byte[] array) throws IOException;
  }

  /**
   * Holds {@code count} arrays, followed by the offsets of all but the first. So a pack of one
   * array is that array. Those from {@code first} to below {@code end} are in the queue.
   */
  private record Pack(long label, HeldBytes content, int count, int first, int end) {
    Pack withRange(int newFirst, int newEnd) {
      return new Pack(label, content, count, newFirst, newEnd);
    }

    byte[] array(byte[] bytes, int index) {
      return count == 1
          ? bytes
          : Arrays.copyOfRange(bytes, offset(bytes, index), offset(bytes, index + 1));
    }

    private int offset(byte[] bytes, int index) {
      int table = bytes.length - (count - 1) * Integer.BYTES;
      if (index == 0 || index == count) {
        return index == 0 ? 0 : table;
      }
      return ByteBuffer.wrap(bytes).getInt(table + (index - 1) * Integer.BYTES);
    }
  }

  private final SpillStore store;
  private final int packBytes;
  private final ArrayDeque<Pack> packs = new ArrayDeque<>(0);
  private final ArrayList<byte[]> loose = new ArrayList<>(0);
  private long looseLabel;
  private int looseBytes;
  private int size;
  private long addedBytes;
  private boolean isReleased;

  /** The content of the first pack, from {@link #first} until {@link #settle}. */
  private byte @Nullable [] loaded;

  PackedQueue(SpillStore store) {
    this(store, PACK_BYTES);
  }

  PackedQueue(SpillStore store, int packBytes) {
    this.store = store;
    this.packBytes = packBytes;
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** Returns the size of all arrays that {@link #add} has taken. */
  long addedBytes() {
    return addedBytes;
  }

  /** Returns the memory of the arrays that the store does not count yet. */
  int looseBytes() {
    return looseBytes + loose.size() * OVERHEAD_BYTES;
  }

  /** Takes an array without copying it. */
  void add(long label, byte[] array) {
    if (label != looseLabel || array.length >= packBytes) {
      pack();
    }
    looseLabel = label;
    loose.add(array);
    looseBytes += array.length;
    addedBytes += array.length;
    size++;
    if (looseBytes() >= packBytes) {
      pack();
    }
  }

  private void pack() {
    int count = loose.size();
    if (count > 0) {
      packs.add(new Pack(looseLabel, store.hold(joinLoose()), count, 0, count));
      loose.clear();
      looseBytes = 0;
    }
  }

  private byte[] joinLoose() {
    if (loose.size() == 1) {
      return loose.get(0);
    }
    ByteBuffer content = ByteBuffer.allocate(looseBytes + (loose.size() - 1) * Integer.BYTES);
    content.put(loose.get(0));
    for (int i = 1; i < loose.size(); i++) {
      content.putInt(looseBytes + (i - 1) * Integer.BYTES, content.position()).put(loose.get(i));
    }
    return content.array();
  }

  /** Leaves no bytes outside the store. */
  void settle() {
    pack();
    loose.trimToSize();
    loaded = null;
  }

  /** Settles the queue, and throws if the store has found no room for some of its arrays. */
  void requireKept() throws IOException {
    settle();
    for (Pack pack : packs) {
      SpillStore.requireKept(pack.content);
    }
  }

  /** Moves all arrays of another queue to the end of this one, and gives them a label. */
  void takeAll(PackedQueue other, long label) {
    takeAll(other, pack -> new Pack(label, pack.content, pack.count, pack.first, pack.end));
  }

  /** Moves all arrays of another queue to the end of this one, with their labels. */
  void takeAll(PackedQueue other) {
    takeAll(other, pack -> pack);
  }

  private void takeAll(PackedQueue other, UnaryOperator<Pack> change) {
    pack();
    other.settle();
    other.packs.forEach(pack -> packs.add(change.apply(pack)));
    size += other.size;
    other.packs.clear();
    other.size = 0;
  }

  /** Returns the number of arrays whose labels do not exceed one. */
  int countUpTo(long label) {
    return packs.stream()
            .filter(pack -> pack.label <= label)
            .mapToInt(pack -> pack.end - pack.first)
            .sum()
        + (looseLabel <= label ? loose.size() : 0);
  }

  long firstLabel() {
    return packs.isEmpty() ? looseLabel : packs.element().label;
  }

  /** Returns the first array, which the caller must not change. */
  byte[] first() throws IOException {
    if (packs.isEmpty()) {
      return loose.get(0);
    }
    Pack pack = packs.element();
    if (loaded == null) {
      loaded = pack.content.read();
    }
    return pack.array(loaded, pack.first);
  }

  void removeFirst() {
    if (packs.isEmpty()) {
      looseBytes -= loose.remove(0).length;
    } else {
      Pack pack = packs.remove();
      if (pack.end - pack.first > 1) {
        packs.addFirst(pack.withRange(pack.first + 1, pack.end));
      } else {
        drop(pack);
      }
    }
    size--;
  }

  void removeLast() {
    if (!loose.isEmpty()) {
      looseBytes -= loose.removeLast().length;
    } else {
      Pack pack = packs.removeLast();
      if (pack.end - pack.first > 1) {
        packs.add(pack.withRange(pack.first, pack.end - 1));
      } else {
        drop(pack);
      }
    }
    size--;
  }

  /** Removes the arrays from an index on. */
  void truncate(int kept) {
    while (size > kept) {
      removeLast();
    }
  }

  private void drop(Pack pack) {
    pack.content.release();
    loaded = null;
  }

  /** Like a {@link Visitor} that takes all arrays. */
  interface Receiver {
    void take(long label, byte[] array) throws IOException;
  }

  void forEach(Receiver receiver) throws IOException {
    visit(
        0,
        (label, array) -> {
          receiver.take(label, array);
          return true;
        });
  }

  /** Frees the first pack, and passes its arrays on. Returns false if there is no pack. */
  boolean takePack(Receiver receiver) throws IOException {
    Pack pack = packs.peek();
    if (pack == null) {
      return false;
    }
    byte[] bytes = pack.content.read();
    drop(packs.remove());
    size -= pack.end - pack.first;
    for (int i = pack.first; i < pack.end; i++) {
      receiver.take(pack.label, pack.array(bytes, i));
    }
    return true;
  }

  /** Passes the arrays from an index on, with one pack at a time on the heap. */
  void visit(long from, Visitor visitor) throws IOException {
    long skipped = from;
    for (Pack pack : packs) {
      if (skipped < pack.end - pack.first) {
        byte[] bytes = pack.content.read();
        for (int i = pack.first + (int) skipped; i < pack.end; i++) {
          if (!visitor.visit(pack.label, pack.array(bytes, i))) {
            return;
          }
        }
      }
      skipped = Math.max(0, skipped - (pack.end - pack.first));
    }
    for (long i = skipped; i < loose.size(); i++) {
      if (!visitor.visit(looseLabel, loose.get((int) i))) {
        return;
      }
    }
  }

  /** Returns a queue with the same arrays. Both queues must be released. */
  PackedQueue share() {
    PackedQueue copy = new PackedQueue(store, packBytes);
    packs.forEach(pack -> pack.content.retain());
    copy.packs.addAll(packs);
    copy.loose.addAll(loose);
    copy.looseLabel = looseLabel;
    copy.looseBytes = looseBytes;
    copy.size = size;
    return copy;
  }

  /** Frees the packs. The queue keeps its size, so that a late reader fails. */
  void release() {
    if (!isReleased) {
      isReleased = true;
      packs.forEach(this::drop);
    }
  }
}

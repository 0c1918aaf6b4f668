package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executed requests, sorted by their ids. {@link OpenSessions} stores its own numbers in such rows.
 * The rows are in {@link RequestPages}, so each method can throw an {@link
 * java.io.UncheckedIOException}. Only the list of the pages is always on the heap.
 *
 * <p>Thread: one at a time. A {@link #copy} may be used by another one.
 */
final class RequestRows implements Iterable<RequestRows.Row> {
  private static final int ROW_LONGS = 5;
  private static final int PAGE_ROWS = RequestPages.PAGE_LONGS / ROW_LONGS;

  /**
   * A request that was executed.
   *
   * @param output a ticket of {@link RequestOutputs}
   * @param command see {@link RequestTable#fingerprintOf}
   */
  record Row(RequestId request, long instance, long output, long command) {
    Row(RequestId request, long instance, long output) {
      this(request, instance, output, RequestTable.ANY_COMMAND);
    }
  }

  /** A page with at least one row. */
  private static final class Leaf extends RequestPages.Page {
    /** No id of an earlier leaf is as high as this one. It has no meaning in the first leaf. */
    final RequestId lowest;

    int count;

    Leaf(RequestId lowest, int count) {
      this.lowest = lowest;
      this.count = count;
    }
  }

  private static final List<Leaf> NO_LEAVES = List.of();

  private final RequestPages pages;

  /** {@link #NO_LEAVES} until {@link #register} is called. */
  private List<Leaf> leaves = NO_LEAVES;

  private int size;

  /** No row has a higher id. Most new ids are higher, and need no search. Null before the first. */
  private @Nullable RequestId highest;

  RequestRows(RequestPages pages) {
    this.pages = pages;
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  private boolean isAboveAll(RequestId request) {
    return highest == null || request.compareTo(highest) > 0;
  }

  @Nullable Row get(RequestId request) {
    if (isEmpty() || isAboveAll(request)) {
      return null;
    }
    Leaf leaf = leaves.get(leafOf(request));
    long[] content = read(leaf);
    int at = search(content, leaf.count, request);
    return at < 0 ? null : rowAt(content, at);
  }

  /** Returns the row with the lowest id. There must be one. */
  Row first() {
    return rowAt(read(leaves.get(0)), 0);
  }

  /** Returns the row with the highest id. There must be one. */
  Row last() {
    Leaf leaf = leaves.getLast();
    return rowAt(read(leaf), leaf.count - 1);
  }

  /** Returns the first row after an id, or the first of all for null; null if there is none. */
  @Nullable Row after(@Nullable RequestId request) {
    if (isEmpty() || request == null) {
      return isEmpty() ? null : first();
    }
    int index = leafOf(request);
    Leaf leaf = leaves.get(index);
    long[] content = read(leaf);
    int at = search(content, leaf.count, request);
    int next = at < 0 ? ~at : at + 1;
    if (next < leaf.count) {
      return rowAt(content, next);
    }
    return index + 1 < leaves.size() ? rowAt(read(leaves.get(index + 1)), 0) : null;
  }

  /** Adds a row, or replaces the one with its id. */
  void put(Row row) {
    synchronized (pages) {
      if (isEmpty()) {
        addLeaf(0, row.request, new long[ROW_LONGS], 0);
      }
      boolean isLast = isAboveAll(row.request);
      highest = isLast ? row.request : highest;
      int index = isLast ? leaves.size() - 1 : leafOf(row.request);
      if (leaves.get(index).count == PAGE_ROWS) {
        split(index);
        index = leafOf(row.request);
      }
      Leaf leaf = own(index);
      long[] content = pages.read(leaf);
      int at = isLast ? ~leaf.count : search(content, leaf.count, row.request);
      if (at < 0) {
        at = ~at;
        if (content.length == leaf.count * ROW_LONGS) {
          content = Arrays.copyOf(content, Math.min(RequestPages.PAGE_LONGS, 2 * content.length));
        }
        moveRows(content, at, at + 1, leaf.count - at);
        leaf.count++;
        size++;
      }
      content[at * ROW_LONGS] = row.request.millis();
      content[at * ROW_LONGS + 1] = row.request.random();
      content[at * ROW_LONGS + 2] = row.instance;
      content[at * ROW_LONGS + 3] = row.output;
      content[at * ROW_LONGS + 4] = row.command;
      pages.write(leaf, content);
    }
  }

  /** Most ids are higher than all before, so the last leaf keeps most of its rows. */
  private void split(int index) {
    int kept = index == leaves.size() - 1 ? PAGE_ROWS * 7 / 8 : PAGE_ROWS / 2;
    Leaf leaf = own(index);
    long[] moved = Arrays.copyOfRange(pages.read(leaf), kept * ROW_LONGS, PAGE_ROWS * ROW_LONGS);
    leaf.count = kept;
    addLeaf(index + 1, rowAt(moved, 0).request, moved, PAGE_ROWS - kept);
  }

  private void addLeaf(int index, RequestId lowest, long[] content, int count) {
    register();
    Leaf leaf = new Leaf(lowest, count);
    pages.write(leaf, content);
    leaves.add(index, leaf);
  }

  @SuppressWarnings("ReferenceEquality")
  private void register() {
    if (leaves == NO_LEAVES) {
      leaves = new ArrayList<>(1);
      pages.releaseAfter(this, leaves);
    }
  }

  /** Returns all rows in the order of their ids. They must not change meanwhile. */
  Stream<Row> all() {
    return leaves.stream()
        .flatMap(leaf -> {
          long[] content = read(leaf);
          return IntStream.range(0, leaf.count).mapToObj(at -> rowAt(content, at));
        });
  }

  /** See {@link #all}. Only one page is needed at a time. */
  @Override
  public Iterator<Row> iterator() {
    return all().iterator();
  }

  /** Removes the row with an id, and returns it; null if there is none. */
  @Nullable Row remove(RequestId request) {
    if (isEmpty()) {
      return null;
    }
    int index = leafOf(request);
    Leaf leaf = leaves.get(index);
    int at = search(read(leaf), leaf.count, request);
    return at < 0 ? null : remove(index, at);
  }

  Row removeFirst() {
    return remove(0, 0);
  }

  Row removeLast() {
    return remove(leaves.size() - 1, leaves.getLast().count - 1);
  }

  private Row remove(int index, int at) {
    synchronized (pages) {
      Leaf leaf = own(index);
      long[] content = pages.read(leaf);
      Row row = rowAt(content, at);
      size--;
      if (--leaf.count == 0) {
        pages.release(leaves.remove(index));
      } else {
        moveRows(content, at + 1, at, leaf.count - at);
        pages.write(leaf, content);
      }
      return row;
    }
  }

  /** Returns a leaf that no copy shares. */
  private Leaf own(int index) {
    Leaf leaf = leaves.get(index);
    if (!leaf.isShared()) {
      return leaf;
    }
    Leaf own = new Leaf(leaf.lowest, leaf.count);
    pages.write(own, pages.read(leaf).clone());
    pages.release(leaves.set(index, own));
    return own;
  }

  /** Returns the same rows. They share their pages until one of the two objects changes them. */
  RequestRows copy() {
    RequestRows copy = new RequestRows(pages);
    if (!isEmpty()) {
      synchronized (pages) {
        leaves.forEach(Leaf::retain);
        copy.register();
        copy.leaves.addAll(leaves);
        copy.size = size;
        copy.highest = highest;
      }
    }
    return copy;
  }

  /** Removes all rows, and frees their pages. */
  void clear() {
    if (!isEmpty()) {
      synchronized (pages) {
        leaves.forEach(pages::release);
        leaves.clear();
        size = 0;
      }
    }
  }

  /** Writes the number of rows, and then each row for {@link #read(DataInputStream, Consumer)}. */
  void write(DataOutputStream out) throws IOException {
    out.writeInt(size());
    for (Row row : this) {
      out.writeLong(row.request().millis());
      out.writeLong(row.request().random());
      out.writeLong(row.instance());
      out.writeLong(row.output());
      out.writeLong(row.command());
    }
  }

  static void read(DataInputStream in, Consumer<Row> receiver) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      RequestId key = new RequestId(in.readLong(), in.readLong());
      receiver.accept(new Row(key, in.readLong(), in.readLong(), in.readLong()));
    }
  }

  private long[] read(Leaf leaf) {
    synchronized (pages) {
      return pages.read(leaf);
    }
  }

  /** Returns the index of the leaf in which an id is, or belongs. */
  private int leafOf(RequestId request) {
    int low = 0;
    int high = leaves.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (leaves.get(middle).lowest.compareTo(request) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Like {@link Arrays#binarySearch(long[], long)}, for the rows of a leaf. */
  private static int search(long[] content, int count, RequestId request) {
    int low = 0;
    int high = count - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = idAt(content, middle).compareTo(request);
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle - 1;
    }
    return ~low;
  }

  private static RequestId idAt(long[] content, int at) {
    return new RequestId(content[at * ROW_LONGS], content[at * ROW_LONGS + 1]);
  }

  private static Row rowAt(long[] content, int at) {
    return new Row(
        idAt(content, at),
        content[at * ROW_LONGS + 2],
        content[at * ROW_LONGS + 3],
        content[at * ROW_LONGS + 4]);
  }

  private static void moveRows(long[] content, int from, int to, int count) {
    System.arraycopy(content, from * ROW_LONGS, content, to * ROW_LONGS, count * ROW_LONGS);
  }
}

package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Consecutive rows of a {@link Table}, in ascending or descending order. A range is immutable, and
 * reads rows only when they are needed. Its bounds refer to the ascending order, and can only
 * narrow it.
 *
 * <p>The table may change during an iteration. Each step returns the row that follows the last one
 * at that moment. Thread: as for {@link Table}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Range<K, V> implements Iterable<Row<K, V>> {
  private static final int MAX_PAGE_ROWS = 256;

  final Table<K, V> table;
  private final RowOrder order;
  private final byte[] from;
  private final byte[] to;
  private final boolean isDescending;

  Range(Table<K, V> table, RowOrder order, byte[] from, byte[] to, boolean isDescending) {
    this.table = table;
    this.order = order;
    this.from = from;
    this.to = to;
    this.isDescending = isDescending;
  }

  /** Returns the rows whose keys are at least a key. */
  public Range<K, V> atLeast(K key) {
    return startingAt(table.keys.encode(key));
  }

  /** Returns the rows whose keys are greater than a key. */
  public Range<K, V> above(K key) {
    return startingAt(Layout.after(table.keys.encode(key)));
  }

  /** Returns the rows whose keys are at most a key. */
  public Range<K, V> atMost(K key) {
    return endingBefore(Layout.after(table.keys.encode(key)));
  }

  /** Returns the rows whose keys are less than a key. */
  public Range<K, V> below(K key) {
    return endingBefore(table.keys.encode(key));
  }

  /** Returns the same rows in the opposite order. */
  public Range<K, V> reversed() {
    return new Range<>(table, order, from, to, !isDescending);
  }

  Range<K, V> startingAt(byte[] key) {
    return Layout.isBefore(from, key) ? new Range<>(table, order, key, to, isDescending) : this;
  }

  /** Returns the rows that are read after a position. */
  Range<K, V> after(byte[] position) {
    return isDescending ? endingBefore(position) : startingAt(Layout.after(position));
  }

  Range<K, V> endingBefore(byte[] key) {
    return Layout.isBefore(key, to) ? new Range<>(table, order, from, key, isDescending) : this;
  }

  /** Returns the first row; empty if there is none. */
  public Optional<Row<K, V>> first() {
    Iterator<Row<K, V>> rows = iterator();
    return rows.hasNext() ? Optional.of(rows.next()) : Optional.empty();
  }

  /**
   * Returns the first rows.
   *
   * @param limit the highest number of rows. Fewer are returned only if the range has no more.
   * @throws RefusedException if the limit is negative, or the stored rows exceed 15 MiB
   */
  public List<Row<K, V>> list(int limit) {
    if (limit < 0) {
      throw new RefusedException("The limit of a range must not be negative; got " + limit);
    }
    List<Row<K, V>> list = new ArrayList<>();
    Rows rows = new Rows(Math.min(limit, MAX_PAGE_ROWS));
    while (list.size() < limit && rows.hasNext()) {
      list.add(rows.next());
      if (rows.readBytes > Transaction.MAX_BYTES) {
        throw new RefusedException("The rows of a range exceed 15 MiB; use a lower limit");
      }
    }
    return list;
  }

  /**
   * Deletes all rows of the range, however many they are. Readers no longer see them, and later
   * changes in the range are not affected. The library removes a large range from the store in
   * small steps between the commands.
   *
   * <p>The rows count towards the limit of the call in two cases: until the upgrade from 0.8.0 is
   * finalized, and if an unfinished {@link TableHistory#keys conversion of the keys} scatters them.
   */
  public void delete() {
    table.forms.deleteRange(table.calls.present(), from, to);
  }

  /** Returns the rows as a sequential stream. It is valid until the call of the machine returns. */
  public Stream<Row<K, V>> stream() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
  }

  /** Returns an iterator that is valid until the call of the machine returns. */
  @Override
  public Iterator<Row<K, V>> iterator() {
    return new Rows(1);
  }

  /** Reads growing pages. The size of a page does not affect the result. */
  private final class Rows implements Iterator<Row<K, V>> {
    private final Transaction transaction = table.calls.present();
    private Range<K, V> rest = Range.this;
    private Store.Page page = new Store.Page(List.of(), false);
    private int position;
    private int pageRows;
    private long changes = table.forms.changes;
    private long readBytes;

    /** Whether {@link #hasNext} has promised the row at {@link #position}. */
    private boolean isPromised;

    Rows(int pageRows) {
      this.pageRows = pageRows;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean hasNext() {
      checkState(table.calls.present() == transaction, "An iterator is valid only during its call");
      if (isPromised) {
        return true;
      }
      if (changes != table.forms.changes) {
        changes = table.forms.changes;
        pageRows = 1;
        read();
      } else if (position == page.entries().size() && !page.isLast()) {
        read();
      }
      isPromised = position < page.entries().size();
      return isPromised;
    }

    @NotInlined
    private void read() {
      if (position > 0) {
        rest = rest.after(page.entries().get(position - 1).key());
      }
      page = order.page(transaction, rest.from, rest.to, isDescending, pageRows);
      position = 0;
      pageRows = Math.min(MAX_PAGE_ROWS, 4 * pageRows);
    }

    @Override
    public Row<K, V> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      isPromised = false;
      Entry entry = page.entries().get(position++);
      readBytes += Transaction.ENTRY_BYTES + entry.key().length + (long) entry.value().length;
      return new Row<>(table.keys.decode(order.keyOfRow(entry.key())), table.decode(entry.value()));
    }
  }
}

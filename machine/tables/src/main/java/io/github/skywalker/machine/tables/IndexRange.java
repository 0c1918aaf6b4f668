package io.github.skywalker.machine.tables;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Consecutive rows in the order of an {@link Index}. It is like a {@link Range}, but its bounds are
 * values of the index, and it is valid only until the call of the machine returns. A row whose
 * value changes during an iteration moves to its new place, where the iteration may find it again.
 *
 * @param <I> the type of the values of the index
 * @param <K> the type of the keys of the table
 * @param <V> the type of the values of the table
 */
public final class IndexRange<I, K, V> implements Iterable<Row<K, V>> {
  private final Range<K, V> rows;

  /** Returns the start of the entries with a value. */
  private final Function<I, byte[]> startOf;

  IndexRange(Range<K, V> rows, Function<I, byte[]> startOf) {
    this.rows = rows;
    this.startOf = startOf;
  }

  private IndexRange<I, K, V> with(Range<K, V> other) {
    return new IndexRange<>(other, startOf);
  }

  /** Returns the rows whose values are at least a value. */
  public IndexRange<I, K, V> atLeast(I value) {
    return with(rows.startingAt(startOf.apply(value)));
  }

  /** Returns the rows whose values are greater than a value. */
  public IndexRange<I, K, V> above(I value) {
    return with(rows.startingAt(Layout.endOfPrefix(startOf.apply(value))));
  }

  /** Returns the rows whose values are at most a value. */
  public IndexRange<I, K, V> atMost(I value) {
    return with(rows.endingBefore(Layout.endOfPrefix(startOf.apply(value))));
  }

  /** Returns the rows whose values are less than a value. */
  public IndexRange<I, K, V> below(I value) {
    return with(rows.endingBefore(startOf.apply(value)));
  }

  /**
   * Returns the rows that follow a row in the direction of this range, for the next page of a list.
   * That row need not exist.
   */
  public IndexRange<I, K, V> after(I value, K key) {
    return with(rows.after(IndexEntries.entry(startOf.apply(value), rows.table.keys.encode(key))));
  }

  /** Returns the same rows in the opposite order. */
  public IndexRange<I, K, V> reversed() {
    return with(rows.reversed());
  }

  /** See {@link Range#first}. */
  public Optional<Row<K, V>> first() {
    return rows.first();
  }

  /** See {@link Range#list}. */
  public List<Row<K, V>> list(int limit) {
    return rows.list(limit);
  }

  /** See {@link Range#stream}. */
  public Stream<Row<K, V>> stream() {
    return rows.stream();
  }

  @Override
  public Iterator<Row<K, V>> iterator() {
    return rows.iterator();
  }
}

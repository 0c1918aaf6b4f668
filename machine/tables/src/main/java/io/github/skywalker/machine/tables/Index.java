package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.primitives.Bytes;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a {@link Table} in the order of a value that a function computes from each row. Rows
 * with equal values are in the order of their keys. The library keeps the index in step with the
 * table.
 *
 * <pre>{@code
 * final Table<Path, File> files = table("files", Path.class, File.class);
 * final Index<String, Path, File> byOwner = files.index("by-owner", file -> file.owner());
 *
 * List<Row<Path, File>> first = byOwner.equalTo("Ann").list(100);
 * }</pre>
 *
 * <p>In a service {@linkplain Service#withKey with a key}, each key has an index of its own. A call
 * reads that of its key, so a call without a key is refused.
 *
 * <p>The library fills an index from the rows that exist before it, in steps between the commands.
 * That follows {@link #addedIn} and an import. Each read throws {@link RefusedException} until the
 * index is complete.
 *
 * <p>An entry has the value and the key of its row, which together must not exceed 16 KiB. It
 * counts like a row towards the changes of a call. After a {@link Range#delete} that leaves other
 * rows of its key, a read steps over the entries of the deleted rows until they are removed.
 *
 * <p>Thread: as for {@link Table}.
 *
 * @param <I> the type of the values of the index
 * @param <K> the type of the keys of the table
 * @param <V> the type of the values of the table
 */
public final class Index<I, K, V> {
  private final Table<K, V> table;
  private final KeyCodec<I> values;
  private IndexEntries.Declared declared;

  /** Null until the declarations of the machine are complete. */
  private @Nullable IndexEntries entries;

  @SuppressWarnings("unchecked") // The function gets only rows of the table.
  Index(Table<K, V> table, String name, Class<I> type, BiFunction<K, V, @Nullable I> function) {
    Layout.requireName(name);
    this.table = table;
    this.values = new KeyCodec<>(new byte[0], type);
    this.declared =
        new IndexEntries.Declared(
            name, type, (key, value) -> function.apply((K) key, (V) value), false, 0, 0);
  }

  /**
   * Declares that no two rows have the same value. {@link Table#put} then throws {@link
   * RefusedException} for a second one, and changes nothing.
   *
   * <p>If the filling finds two such rows, it waits until one is changed or deleted, and {@code
   * skywalker versions} names them. Until then, a put is compared only with the rows that the index
   * has.
   */
  public Index<I, K, V> unique() {
    return declare(true, declared.addedIn(), declared.removedIn());
  }

  /**
   * States the version that has added the index to a released table. A released index must keep its
   * function and its uniqueness; to change them, remove it, and add one with another name.
   */
  public Index<I, K, V> addedIn(int version) {
    checkArgument(version > 0, "addedIn of \"%s\" needs a version above 0", declared.name());
    return declare(declared.isUnique(), version, declared.removedIn());
  }

  /** Removes the index. From this version on, reads are refused, and the library deletes it. */
  public Index<I, K, V> removedIn(int version) {
    checkArgument(version > 0, "removedIn of \"%s\" needs a version above 0", declared.name());
    return declare(declared.isUnique(), declared.addedIn(), version);
  }

  private Index<I, K, V> declare(boolean isUnique, int addedIn, int removedIn) {
    checkState(entries == null, "Declare all of the index \"%s\" in one place", declared.name());
    declared =
        new IndexEntries.Declared(
            declared.name(), declared.type(), declared.function(), isUnique, addedIn, removedIn);
    return this;
  }

  /** Ends the declaration. */
  IndexEntries entries(Service service) {
    if (entries == null) {
      entries = new IndexEntries(declared, table.forms, service.key());
    }
    return entries;
  }

  /** Returns the first row with a value; empty if there is none. */
  public Optional<Row<K, V>> get(I value) {
    return equalTo(value).first();
  }

  /** Returns whether a row has a value. */
  public boolean contains(I value) {
    return get(value).isPresent();
  }

  /** Returns the rows with a value. */
  public IndexRange<I, K, V> equalTo(I value) {
    return startingWith(values.encode(value));
  }

  /** Returns all rows for which the function has a value. */
  public IndexRange<I, K, V> all() {
    return prefix();
  }

  /** Returns the rows whose values begin with some fields, like {@link Table#prefix}. */
  public IndexRange<I, K, V> prefix(Object... firstFields) {
    return startingWith(values.encodePrefix(firstFields, false));
  }

  /** Like {@link #prefix}, but the last value is the start of a text. */
  public IndexRange<I, K, V> textPrefix(Object... firstFields) {
    return startingWith(values.encodePrefix(firstFields, true));
  }

  private IndexRange<I, K, V> startingWith(byte[] fields) {
    Transaction transaction = table.calls.present();
    IndexEntries order = entries(table.calls.service());
    byte[] start = order.startFor(transaction);
    byte[] prefix = Bytes.concat(start, fields);
    Range<K, V> rows = new Range<>(table, order, prefix, Layout.endOfPrefix(prefix), false);
    return new IndexRange<>(rows, value -> Bytes.concat(start, values.encode(value)));
  }
}

package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The view of one command or query on a database. It keeps the changes apart until {@link #apply}.
 * Stored keys have a prefix, so that the machine can use any key. Thread: apply loop.
 */
final class Transaction implements KeyValueStore {
  private static final byte PREFIX = 'k';

  /** The bounds of all stored keys. */
  static final byte[] FIRST = {PREFIX};

  static final byte[] END = {PREFIX + 1};

  // These numbers decide which commands are refused, so all releases must agree on them.
  static final int MAX_BYTES = 16 << 20;
  static final int ROW_BYTES = 128;
  private static final int DELETED_RANGE_BYTES = 256 << 10;

  private static final int MAX_PAGE_ROWS = 4096;

  private final RocksDatabase database;
  private final boolean sharesValues;
  private final Changes changes = new Changes();

  /** Null until the call reads a range after a deletion. */
  private @Nullable QueueHeads heads;

  private long changedBytes;
  private boolean hasEnded;

  Transaction(RocksDatabase database, boolean sharesValues) {
    this.database = database;
    this.sharesValues = sharesValues;
  }

  private byte[] copy(byte[] value) {
    return sharesValues ? value : value.clone();
  }

  @Override
  @NotInlined
  public byte @Nullable [] get(byte[] key) {
    requireOpen();
    byte[] stored = stored(key);
    Changes.Change change = changes.find(stored);
    byte[] value = change == null ? database.get(stored) : change.value;
    return value == null ? null : copy(value);
  }

  @Override
  public List<Row> range(byte[] from, byte @Nullable [] to, int limit) {
    return rows(new Span(stored(from), storedEnd(to), false), limit);
  }

  @Override
  public List<Row> descendingRange(byte[] from, byte @Nullable [] to, int limit) {
    return rows(new Span(stored(from), storedEnd(to), true), limit);
  }

  private List<Row> rows(Span span, int limit) {
    requireOpen();
    RangeRows rows = new RangeRows(limit);
    if (heads == null && changes.hasDeletions()) {
      heads = new QueueHeads(false);
    }
    if (heads == null || limit == 0) {
      var _ = collect(span, rows);
    } else {
      var _ = heads.read(span, 1, (rest, _) -> collect(rest, rows));
    }
    return rows.all();
  }

  /** Adds the first rows of a span. Returns the first one with its stored key, if there is any. */
  private List<Row> collect(Span span, RangeRows rows) {
    List<Row> first = List.of();
    int pageRows = Math.min(rows.missing(), MAX_PAGE_ROWS);
    for (Span rest = span; rows.missing() > 0 && !rest.isEmpty(); ) {
      Section section = read(rest, pageRows);
      for (Iterator<Row> each = section.rows().iterator(); each.hasNext() && rows.missing() > 0; ) {
        Row row = each.next();
        rows.add(row.key(), copy(row.value()));
        first = first.isEmpty() ? List.of(row) : first;
      }
      rest = section.rest();
      pageRows = Math.min(2 * pageRows, MAX_PAGE_ROWS); // The changes may hide many rows.
    }
    return first;
  }

  /** All rows of the first part of a span, and its other part. */
  private record Section(List<Row> rows, Span rest) {}

  /** Reads a first part of a span, from at most {@code count} stored rows and as many changes. */
  @NotInlined
  private Section read(Span span, int count) {
    Span rest = changes.afterLeadingRange(span);
    List<Row> stored = rest == null ? database.page(span, count) : List.of();
    if (rest == null) {
      rest = stored.isEmpty() ? span.end() : span.after(stored.get(stored.size() - 1).key());
    }
    List<Row> rows = new ArrayList<>();
    for (Changes.Change change : changes.between(span.before(rest))) {
      if (change.value != null) {
        rows.add(new Row(change.key, change.value));
      }
      if (rows.size() == count) {
        rest = span.after(change.key);
        break;
      }
    }
    boolean hasChanged = !rows.isEmpty();
    for (Row row : stored) {
      if (!rest.contains(row.key()) && changes.find(row.key()) == null) {
        rows.add(row);
      }
    }
    if (hasChanged) {
      rows.sort(Comparator.comparing(Row::key, span::compare));
    }
    return new Section(rows, rest);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    count((long) ROW_BYTES + key.length + value.length);
    byte[] stored = stored(key);
    changes.put(stored, copy(value));
    if (heads != null) {
      heads.onPut(stored, value);
    }
  }

  @Override
  public void delete(byte[] key) {
    count((long) ROW_BYTES + key.length);
    byte[] stored = stored(key);
    changes.put(stored, null);
    if (heads != null) {
      heads.onDelete(stored);
    }
  }

  @Override
  public void deleteRange(byte[] from, byte @Nullable [] to) {
    count((long) DELETED_RANGE_BYTES + from.length + (to == null ? 0 : to.length));
    byte[] first = stored(from);
    byte[] end = storedEnd(to);
    if (Keys.isBefore(first, end)) {
      changes.deleteRange(first, end);
    }
  }

  private void count(long bytes) {
    requireOpen();
    if (changedBytes + bytes > MAX_BYTES) {
      throw new RefusedException(
          "The changes of the command exceed 16 MiB; divide it into several commands");
    }
    changedBytes += bytes;
  }

  private void requireOpen() {
    checkState(!hasEnded, "The state is valid only during the call that has received it");
  }

  /** Makes all later reads and changes fail. */
  void end() {
    hasEnded = true;
  }

  /**
   * Refuses changes that store anything, unless they also delete records and so shrink the state.
   */
  void requireShrinking() {
    long growth = 0;
    for (Changes.Change change : changes.records()) {
      growth += size(change.key, change.value);
    }
    if (growth > 0 && !(changes.hasDeletions() && removesMoreThan(growth))) {
      throw new RefusedException(RefusedException.DISKS_ARE_FULL);
    }
  }

  private boolean removesMoreThan(long bytes) {
    long left = bytes;
    for (Changes.Change change : changes.records()) {
      if (left >= 0 && changes.rangeOf(change.key) == null) {
        left -= size(change.key, database.get(change.key));
      }
    }
    byte[] next = FIRST; // Ranges may overlap, and a row must count once.
    for (Changes.Range range :
        changes.ranges().stream()
            .sorted(Comparator.comparing(Changes.Range::from, Arrays::compareUnsigned))
            .toList()) {
      next = Keys.isBefore(next, range.from()) ? range.from() : next;
      while (left >= 0 && Keys.isBefore(next, range.to())) {
        List<Row> rows = database.page(next, range.to(), MAX_PAGE_ROWS);
        left -= rows.stream().mapToLong(row -> size(row.key(), row.value())).sum();
        next = rows.isEmpty() ? range.to() : Keys.after(rows.get(rows.size() - 1).key());
      }
    }
    return left < 0;
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : (long) key.length + value.length;
  }

  /** Passes the changes to the database. */
  @NotInlined
  void apply() {
    for (Changes.Range range : changes.ranges()) {
      var _ = database.deleteRange(range.from(), range.to());
    }
    for (Changes.Change change : changes.records()) {
      if (change.value == null) {
        database.delete(change.key);
      } else {
        database.put(change.key, change.value);
      }
    }
  }

  static byte[] stored(byte[] key) {
    byte[] stored = new byte[1 + key.length];
    stored[0] = PREFIX;
    System.arraycopy(key, 0, stored, 1, key.length);
    return stored;
  }

  static byte[] storedEnd(byte @Nullable [] to) {
    return to == null ? END : stored(to);
  }
}

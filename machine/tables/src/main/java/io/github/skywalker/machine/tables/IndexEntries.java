package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.primitives.Bytes;
import io.github.skywalker.api.records.ShardKey;
import io.github.skywalker.api.records.StoredTable;
import io.github.skywalker.api.typed.RefusedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The stored entries of one {@link Index}. The key of an entry has the key of the service if there
 * is one, the value of the index, and the key of the row. An entry stays as long as its row is
 * stored, even in a deleted range, so readers look the row up. All keys that the methods take and
 * return are in the last form. Thread: apply loop.
 */
final class IndexEntries implements RowOrder {
  private static final int PAGE_BYTES = 1 << 20;

  /** The declaration of an index. Its versions are 0 if it has none. */
  record Declared(
      String name,
      Class<?> type,
      BiFunction<Object, Object, @Nullable Object> function,
      boolean isUnique,
      int addedIn,
      int removedIn) {}

  /** A row with its stored key. */
  record Decoded(byte[] stored, Object key, Object value) {}

  /** The first name of the table, a slash, and the name of the index. */
  final String name;

  final Forms table;
  final Forms forms;
  final boolean isUnique;

  private final Declared declared;
  private final KeyField value;
  final int since;

  /** 0 unless the index or its table is removed. */
  final int until;

  /** The type of the service's key; null if the entries do not begin with it. */
  private final ShardKey.@Nullable Type keyType;

  /** The number of fields before the key of the row. */
  private final int startFields;

  IndexEntries(Declared declared, Forms table, Optional<ShardKey> key) {
    TableHistory.Stage first = table.all.getFirst().stage;
    this.declared = declared;
    this.table = table;
    this.name = first.name() + "/" + declared.name;
    this.isUnique = declared.isUnique;
    this.value = KeyField.of(declared.type);
    this.since = Math.max(declared.addedIn, first.since());
    this.until = IndexForms.firstOf(declared.removedIn, table.last.until);
    checkState(
        until == 0 || until > since,
        "The index \"%s\" begins in version %s, so it cannot end in version %s",
        name,
        since,
        until);
    int keySince = key.map(ShardKey::since).orElse(0);
    checkState(
        since >= keySince || hasEndedIn(keySince),
        "The index \"%s\" is older than the key of the service, and mixes the rows of all keys."
            + " Declare it with removedIn(%s), and add one with another name and addedIn(%s)",
        name,
        keySince,
        keySince);
    this.keyType = since >= keySince ? key.map(ShardKey::type).orElse(null) : null;
    List<KeyField> start =
        keyType == null ? List.of(value) : List.of(StoredKeys.fieldOf(keyType), value);
    this.startFields = start.size() - 1 + value.leaves().size();
    this.forms = IndexForms.of(name, start, table, since, until);
  }

  StoredTable description() {
    StoredTable.Kind kind = isUnique ? StoredTable.Kind.UNIQUE_INDEX : StoredTable.Kind.INDEX;
    return new StoredTable(kind, name, declared.type, Optional.empty(), since, until);
  }

  boolean hasEndedIn(int version) {
    return until != 0 && until <= version;
  }

  boolean existsIn(int version) {
    return since <= version && !hasEndedIn(version);
  }

  /** Returns whether calls change the entries. Those in the log of 0.8.0 have had no index. */
  boolean isKeptIn(int version, int format) {
    return existsIn(version) && (since > 0 || format >= 9);
  }

  /* The entry of a row. */

  /**
   * Returns the entry of a row; null if the function has no value for it.
   *
   * @throws RuntimeException of the function, or a refusal of its value
   */
  byte @Nullable [] entryOf(Decoded row) {
    Object computed = declared.function.apply(row.key, row.value);
    if (computed == null) {
      return null;
    }
    KeyWriter start = new KeyWriter(startOfKeyOf(row.stored));
    value.write(computed, start);
    byte[] entry = entry(start.toBytes(), row.stored);
    if (entry.length > KeyWriter.MAX_BYTES) {
      throw new RefusedException(
          "A value of the index \"" + name + "\" and the key of its row exceed 16 KiB");
    }
    return entry;
  }

  /**
   * Like {@link #entryOf}, for a stored row. One from before the index may be unable to have one.
   */
  byte @Nullable [] formerEntryOf(Decoded row) {
    try {
      return entryOf(row);
    } catch (RuntimeException neverIndexed) {
      return null;
    }
  }

  static byte[] entry(byte[] start, byte[] row) {
    return Bytes.concat(start, Arrays.copyOfRange(row, StoredKeys.startOfFields(row), row.length));
  }

  /** Returns the rows that share an index with a row or a bound: those of its key, or all. */
  byte[] prefixOfRowsWith(byte[] bound) {
    byte[] ofKey = keyType == null ? null : table.last.keys.firstFields(bound, 1);
    return ofKey == null ? table.last.keys.prefix : ofKey;
  }

  /** Returns the start of the entries of {@link #prefixOfRowsWith}. */
  byte[] startOfKeyOf(byte[] bound) {
    return forms.last.keys.withPrefix(prefixOfRowsWith(bound));
  }

  /** Returns an entry without the key of its row. */
  byte[] startOf(byte[] entry) {
    byte[] start = forms.last.keys.firstFields(entry, startFields);
    checkState(start != null, "The index \"%s\" has an entry of another type", name);
    return start;
  }

  @Override
  public byte[] keyOfRow(byte[] entry) {
    byte[] fields = Arrays.copyOfRange(entry, startOf(entry).length, entry.length);
    return Bytes.concat(table.last.keys.prefix, fields);
  }

  /**
   * Returns the key of another row that a unique index has for the value of an entry; else null.
   */
  byte @Nullable [] rivalOf(Transaction transaction, byte[] entry) {
    if (!isUnique) {
      return null;
    }
    byte[] start = startOf(entry);
    for (byte[] from = start; ; ) {
      List<Entry> next = rows(transaction, from, Layout.endOfPrefix(start), false, 1).entries();
      if (next.isEmpty()) {
        return null;
      } else if (!Arrays.equals(next.getFirst().key(), entry)) {
        return keyOfRow(next.getFirst().key());
      }
      from = Layout.after(entry);
    }
  }

  /* Reads. */

  /** Returns the start of the entries that a call reads, or refuses the call. */
  byte[] startFor(Transaction transaction) {
    // After a start, a query can find a state on disk that is ahead of the group's version.
    if (until != 0 && hasEndedIn(Math.max(transaction.version, transaction.progress().target()))) {
      throw new RefusedException("The index \"" + name + "\" is removed since version " + until);
    }
    if (!transaction.filling().isComplete(this) && !table.isEmpty(transaction)) {
      throw new RefusedException(
          "The index \""
              + name
              + "\" is not complete. Try again later; \"skywalker versions\" shows its progress");
    }
    byte[] key = transaction.scope.key();
    if (keyType == null) {
      return forms.last.keys.prefix;
    } else if (key != null) {
      return Bytes.concat(forms.last.keys.prefix, StoredKeys.field(keyType, key));
    }
    throw new RefusedException(
        transaction.version < since
            ? "The index \"" + name + "\" is added in version " + since
            : "Each key has its own index \"" + name + "\", so only a call with a key can read it");
  }

  @Override
  public Store.Page page(
      Transaction transaction, byte[] from, byte[] to, boolean isDescending, int limit) {
    var _ = startFor(transaction); // A put of this call may have ended an empty table.
    return rows(transaction, from, to, isDescending, limit);
  }

  private Store.Page rows(
      Transaction transaction, byte[] from, byte[] to, boolean isDescending, int limit) {
    List<Entry> rows = new ArrayList<>();
    byte[] start = from;
    byte[] end = to;
    long bytes = 0;
    for (int pageEntries = limit; ; pageEntries = Math.min(256, 4 * pageEntries)) {
      Store.Page page = forms.page(transaction, start, end, isDescending, pageEntries);
      for (Entry entry : page.entries()) {
        if (rows.size() == limit || bytes >= PAGE_BYTES) {
          return new Store.Page(rows, false);
        }
        byte[] row = table.get(transaction, keyOfRow(entry.key()));
        if (row != null) {
          rows.add(new Entry(entry.key(), row));
          bytes += row.length;
        }
        start = isDescending ? start : Layout.after(entry.key());
        end = isDescending ? entry.key() : end;
      }
      if (page.isLast() || !rows.isEmpty()) {
        return new Store.Page(rows, page.isLast());
      }
    }
  }
}

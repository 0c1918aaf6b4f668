package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.IndexEntries.Decoded;
import io.github.skywalker.machine.tables.undo.Restore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps the indexes of one table in step with its stored rows. Thread: apply loop. */
final class Indexes {
  static final byte[] NO_VALUE = {};

  private record Change(IndexEntries index, byte @Nullable [] removed, byte @Nullable [] added) {}

  private final Forms table;
  private List<IndexEntries> all = List.of();

  Indexes(Forms table) {
    this.table = table;
  }

  /** Adds an index. The order of the declarations must not affect the state. */
  void add(IndexEntries index) {
    List<IndexEntries> sorted = new ArrayList<>(all);
    sorted.add(index);
    sorted.sort((one, other) -> one.name.compareTo(other.name));
    all = List.copyOf(sorted);
  }

  private List<IndexEntries> keptIn(Transaction transaction) {
    int format = transaction.cause().format();
    for (int i = 0; i < all.size(); i++) {
      if (!all.get(i).isKeptIn(transaction.version, format)) {
        return all.stream().filter(index -> index.isKeptIn(transaction.version, format)).toList();
      }
    }
    return all;
  }

  /** Decodes a stored row of any form to the last types. */
  Decoded decode(Form form, Entry row, int version) {
    Form last = table.last;
    return decode(
        last.keyFrom(form, row.key()), last.valueFrom(form, row.value(), version), version);
  }

  /** The function gets the row as later calls read it, and not the object that was put. */
  private Decoded decode(byte[] key, byte[] value, int version) {
    return new Decoded(key, table.last.keys.decode(key), table.last.decode(value, version));
  }

  /**
   * Changes a row with its entries.
   *
   * @param value null for a deletion
   * @param ofRow changes the row itself, and has the result
   * @throws RefusedException before any change, if a unique index has another row with its value
   */
  boolean change(
      Transaction transaction, byte[] key, byte @Nullable [] value, BooleanSupplier ofRow) {
    List<IndexEntries> kept = keptIn(transaction);
    if (kept.isEmpty()) {
      return ofRow.getAsBoolean();
    }
    Forms.Found found = table.findStored(transaction, key);
    Decoded before =
        found == null ? null : decode(found.form(), found.entry(), transaction.version);
    Decoded after = value == null ? null : decode(key, value, transaction.version);
    // The entries of a deleted row may be deleted too.
    boolean isDeleted = found != null && transaction.store.deleted.hide(found.entry().key());
    List<Change> changes = new ArrayList<>();
    for (IndexEntries index : kept) {
      byte[] removed = before == null ? null : index.formerEntryOf(before);
      byte[] added = after == null ? null : index.entryOf(after);
      if (isDeleted || !Arrays.equals(removed, added)) {
        if (added != null && !transaction.isRestore && index.rivalOf(transaction, added) != null) {
          throw new RefusedException(
              "The unique index \"" + index.name + "\" has another row with this value");
        }
        changes.add(new Change(index, removed, added));
      }
    }
    kept.forEach(index -> Filling.beforeChange(transaction, index));
    boolean result = ofRow.getAsBoolean();
    transaction.together(() -> {
      for (Change change : changes) {
        if (change.removed != null) {
          var _ = change.index.forms.delete(transaction, change.removed);
        }
        if (change.added != null) {
          change.index.forms.put(transaction, change.added, NO_VALUE);
        }
      }
    });
    return result;
  }

  /**
   * Returns the values that a row of the active form would have in unique indexes.
   *
   * @throws RefusedException if the function of an index cannot take the row
   */
  List<Restore.Claim> claimsOf(Transaction transaction, Form active, Entry row) {
    List<Restore.Claim> claims = new ArrayList<>();
    for (IndexEntries index : all) {
      byte[] entry;
      try {
        boolean exists = index.existsIn(transaction.version);
        entry = exists ? entryOf(index, decode(active, row, transaction.version)) : null;
      } catch (IllegalStateException unfit) {
        throw new RefusedException("A row cannot be restored. " + unfit.getMessage());
      }
      if (entry != null && index.isUnique) {
        Optional<byte[]> rival = Optional.ofNullable(index.rivalOf(transaction, entry));
        claims.add(
            new Restore.Claim(
                index.name,
                index.startOf(entry),
                rival.flatMap(key -> Optional.ofNullable(table.last.keyIn(active, key)))));
      }
    }
    return claims;
  }

  /** Deletes the entries of a stored row. */
  void remove(Transaction transaction, Form form, Entry entry) {
    List<IndexEntries> kept = keptIn(transaction);
    if (!kept.isEmpty()) {
      Decoded row = decode(form, entry, transaction.version);
      for (IndexEntries index : kept) {
        byte[] removed = index.formerEntryOf(row);
        if (removed != null) {
          var _ = index.forms.delete(transaction, removed);
        }
      }
    }
  }

  /** Deletes all entries of a key that has no rows left, so that no read steps over them. */
  void afterDeletionFrom(Transaction transaction, byte[] from) {
    for (IndexEntries index : keptIn(transaction)) {
      Filling.beforeChange(transaction, index);
      byte[] rows = index.prefixOfRowsWith(from);
      if (table.page(transaction, rows, Layout.endOfPrefix(rows), false, 1).entries().isEmpty()) {
        byte[] entries = index.startOfKeyOf(from);
        index.forms.deleteRange(transaction, entries, Layout.endOfPrefix(entries));
      }
    }
  }

  /* The checks of a release. They throw IllegalStateException. */

  /** Checks that each function can take a row, and ignores the fields that a version removes. */
  void requireIndexable(Form form, Entry entry, int version) {
    for (IndexEntries index : all) {
      if (index.hasEndedIn(version)) {
        continue;
      }
      byte[] now = entryOf(index, decode(form, entry, Math.max(version, index.since)));
      int last = index.until == 0 ? Integer.MAX_VALUE : index.until - 1;
      checkState(
          Arrays.equals(now, entryOf(index, decode(form, entry, last))),
          "The index \"%s\" uses a field that is removed. Remove the index in the same version",
          index.name);
    }
  }

  private static byte @Nullable [] entryOf(IndexEntries index, Decoded row) {
    try {
      return index.entryOf(row);
    } catch (RuntimeException failed) {
      throw new IllegalStateException(
          String.format(
              "The function of the index \"%s\" cannot take a stored row: %s. Correct it, or let it"
                  + " return null for such rows",
              index.name, failed),
          failed);
    }
  }

  /** Checks that each complete index has the entry that this release computes for a row. */
  void requireEntriesOf(Transaction transaction, Form form, Entry entry) {
    for (IndexEntries index : all) {
      if (isComplete(transaction, index)) {
        byte[] expected = entryOf(index, decode(form, entry, transaction.version));
        requireSame(index, expected == null || index.forms.get(transaction, expected) != null);
      }
    }
  }

  /** Checks that this release computes a stored entry for its row. */
  void requireRowOf(Transaction transaction, IndexEntries index, byte[] entry) {
    byte[] key = index.keyOfRow(entry);
    byte[] value = index.existsIn(transaction.version) ? table.get(transaction, key) : null;
    if (value != null) {
      requireSame(
          index, Arrays.equals(entry, entryOf(index, decode(key, value, transaction.version))));
    }
  }

  private static boolean isComplete(Transaction transaction, IndexEntries index) {
    return index.existsIn(transaction.version) && transaction.filling().isComplete(index);
  }

  private static void requireSame(IndexEntries index, boolean isSame) {
    checkState(
        isSame,
        "The function of the index \"%s\" gives another value for a stored row than before. Keep"
            + " it, declare the index with removedIn, and add one with another name",
        index.name);
  }
}

package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Decodes the stored keys, rows and timers with the types that a machine declares, and tries the
 * conversions that they still need. Thread: apply loop.
 */
record StoredRows(Declarations declared, Calls calls) {
  private static final int PAGE_ENTRIES = 256;

  /** A step ends after so many bytes. */
  private static final int STEP_BYTES = 1 << 20;

  private static final byte[] END = {(byte) 0xFF};

  /**
   * The result of {@link #check(Store, byte[])}.
   *
   * @param rows the number of rows and timers that the step has decoded
   * @param next the position of the next step; empty after the last one
   */
  record Step(int rows, Optional<byte[]> next) {}

  /**
   * Checks the next entries of a store.
   *
   * @param position empty for the first step
   * @throws UnfitException at the first entry that the machine cannot use
   */
  Step check(Store store, byte[] position) throws UnfitException {
    List<Entry> page = store.page(position, END, false, PAGE_ENTRIES).entries();
    Transaction transaction = new Transaction(store, calls.groupVersion, null);
    int rows = 0;
    long bytes = 0;
    byte[] last = null;
    for (int i = 0; i < page.size() && bytes < STEP_BYTES; i++) {
      Entry entry = page.get(i);
      try {
        rows += check(entry) ? 1 : 0;
        checkIndexes(transaction, entry);
      } catch (UnfitException unfit) {
        if (transaction.store.deleted.hide(entry.key())) {
          return new Step(rows, Optional.of(entry.key())); // Waits until it is removed.
        }
        throw unfit;
      }
      bytes += entry.key().length + entry.value().length;
      last = entry.key();
    }
    return new Step(rows, Optional.ofNullable(last).map(Layout::after));
  }

  /** Compares a row with its indexes, or an entry of an index with its row. */
  private void checkIndexes(Transaction transaction, Entry entry) throws UnfitException {
    Declarations.Stored found = Layout.isState(entry.key()) ? declared.find(entry.key()) : null;
    if (found == null || transaction.store.deleted.hide(entry.key())) {
      return;
    }
    try {
      if (Layout.isIndex(entry.key())) {
        IndexEntries index = declared.indexOf(found.form());
        byte[] key = index.forms.last.keyFrom(found.form(), entry.key());
        index.table.indexes.requireRowOf(transaction, index, key);
      } else {
        found.table().indexes.requireEntriesOf(transaction, found.form(), entry);
      }
    } catch (IllegalStateException unfit) {
      throw new UnfitException(String.valueOf(unfit.getMessage()));
    }
  }

  /** Checks one entry, and returns whether it is a row or a timer. */
  boolean check(Entry entry) throws UnfitException {
    byte[] key = entry.key();
    if (!Layout.isKnown(key)) {
      throw new UnfitException(
          "The state has an entry that is no row of a table. Write it with a TableStateBuilder");
    } else if (Arrays.equals(key, Layout.IMPORTED_TYPES)) {
      requireFit(new String(entry.value(), UTF_8));
      return false;
    } else if (!Layout.isState(key)) {
      return false;
    }
    String name = Layout.nameOf(key);
    Declarations.Stored found = declared.find(key);
    if (found == null && Layout.isIndex(key)) {
      throw new UnfitException(
          String.format(
              "The state has the index \"%s\", which %s does not declare. Keep its declaration,"
                  + " with removedIn",
              name, declared.machineName()));
    } else if (found == null) {
      throw new UnfitException(
          String.format(
              "The state has %s \"%s\", which %s does not declare. Declare that name with its"
                  + " stored types, in a TableHistory if it is renamed or removed",
              Layout.isTimer(key) ? "the timers" : "rows of the table",
              name,
              declared.machineName()));
    }
    Form form = found.form();
    int version = calls.groupVersion;
    try {
      requireFindable(form.keys, key);
      if (form.isTimers()) {
        checkState(entry.value().length == Long.BYTES, "A timer of \"%s\" has no time", name);
      } else if (form.hasRows()) {
        var _ = form.decode(entry.value(), version);
      }
      found.table().requireConvertible(form, entry, version);
      found.table().indexes.requireIndexable(form, entry, version);
      calls.scopes.requireReachable(found, key, version);
    } catch (RuntimeException unfit) { // Also from a constructor or an accessor.
      throw new UnfitException(String.valueOf(unfit.getMessage()));
    }
    return !Layout.isIndex(key);
  }

  private void requireFit(String description) throws UnfitException {
    List<String> conflicts;
    try {
      conflicts = declared.service().types().conflictsWith(description);
    } catch (IllegalArgumentException damaged) {
      conflicts = List.of(String.valueOf(damaged.getMessage()));
    }
    if (!conflicts.isEmpty()) {
      throw new UnfitException("The state was written with other types: " + conflicts.getFirst());
    }
  }

  /** A lookup encodes its key, so it would miss an entry whose key has other bytes now. */
  private static <K> void requireFindable(KeyCodec<K> keys, byte[] stored) {
    checkState(
        Arrays.equals(keys.encode(keys.decode(stored)), stored),
        "A stored key of \"%s\" changes when it is read, so no lookup finds it. Its type must have"
            + " the stored fields, and its constructor and accessors must keep them",
        Layout.nameOf(stored));
  }

  /** The machine cannot use an entry. The message names the table, the cause and the remedy. */
  static final class UnfitException extends IOException {
    private static final long serialVersionUID = 1L;

    UnfitException(String message) {
      super(message);
    }
  }
}

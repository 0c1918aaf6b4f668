package io.github.skywalker.machine.tables;

import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.machine.tables.undo.Restore;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;

/** The types of a {@link TableMachine}, with the store that has its rows. */
abstract class TableTypes implements MachineTypes, StoredEntries, Restore.Reads {
  private static final int PAGE_ENTRIES = 128;

  private final StoredRows rows;

  TableTypes(StoredRows rows) {
    this.rows = rows;
  }

  abstract <T> T read(Function<Store, T> reader);

  @Override
  public void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> reader) {
    var _ = read(store -> scan(rows.calls().own(store), from, to, reader));
  }

  /** Passes on the entries that a query would see. Returns whether the reader has taken all. */
  static boolean scan(Store stored, byte[] from, byte[] to, BiPredicate<byte[], byte[]> reader) {
    Store store = new VisibleEntries(FormerEntries.forReaders(stored));
    for (byte[] next = from; Layout.isBefore(next, to); ) {
      Store.Page page = store.page(next, to, false, PAGE_ENTRIES);
      for (Entry entry : page.entries()) {
        if (!reader.test(entry.key(), entry.value())) {
          return false;
        }
      }
      next = page.isLast() ? to : Layout.after(page.entries().getLast().key());
    }
    return true;
  }

  @Override
  public Optional<Label> labelOf(boolean isQuery, byte[] request) {
    return rows.declared().service().types().labelOf(isQuery, request);
  }

  @Override
  public Result answer(Query<?> query) {
    return read(store -> new RestoreReads(rows.declared(), rows.calls()).answer(query, store));
  }

  @Override
  public String describe(int version) {
    return rows.declared().service().types().describe(version);
  }

  @Override
  public List<String> conflictsWith(String description) {
    return rows.declared().service().types().conflictsWith(description);
  }

  /** Waits for a running conversion, which could move a row past the check. */
  @Override
  public Checked checkState(byte[] position) {
    return read(store -> {
      if (rows.declared().conversion().isPending(store, rows.calls().groupVersion)) {
        return new Checked(0, Optional.of(position), Optional.empty());
      }
      try {
        StoredRows.Step step = rows.check(rows.calls().own(store), position);
        return new Checked(step.rows(), step.next(), Optional.empty());
      } catch (StoredRows.UnfitException unfit) {
        return new Checked(0, Optional.empty(), Optional.ofNullable(unfit.getMessage()));
      }
    });
  }

  @Override
  public Optional<String> conversion() {
    return rows.calls().jobs().describe();
  }
}

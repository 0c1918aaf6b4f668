package io.github.skywalker.machine.tables;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.machine.tables.DeletedRanges.Deleted;
import io.github.skywalker.machine.tables.DeletedRanges.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deletes ranges of entries. A call removes a small range itself. It adds a larger one to the
 * {@link DeletedRanges}, whose entries this job removes. Thread: apply loop.
 */
record Deletion(Declarations declared) implements Job {
  // These numbers affect the state, so all releases must agree on them.
  private static final int SMALL_ENTRIES = 64;
  private static final int SMALL_BYTES = 256 << 10;

  private static final int FIRST_PAGE_ENTRIES = 16;
  private static final byte[] START = {};

  /**
   * Deletes the entries of one form between two stored keys. The changes depend only on the
   * entries, and not on the bounds, because the releases in a rollout may have different keys.
   */
  static void delete(Transaction transaction, Forms table, Form form, byte[] from, byte[] to) {
    Entries entries = new Entries(transaction.store, from, to, false, FIRST_PAGE_ENTRIES);
    if (transaction.cause().format() < 9) {
      entries.forEachRemaining(entry -> table.remove(transaction, form, entry));
      return;
    }
    List<Entry> first = new ArrayList<>();
    for (long bytes = 0;
        first.size() < SMALL_ENTRIES && bytes < SMALL_BYTES && entries.hasNext(); ) {
      first.add(entries.next());
      bytes += first.getLast().size();
    }
    if (!entries.hasNext() && transaction.changedBytes() < STEP_BYTES) {
      first.forEach(entry -> table.remove(transaction, form, entry));
    } else if (!first.isEmpty()) {
      byte[] last = transaction.store.page(from, to, true, 1).entries().getFirst().key();
      transaction.store.deleted.add(transaction, first.getFirst().key(), Layout.after(last));
    }
  }

  @Override
  public boolean isPending(Store stored, int version) {
    return Progress.of(stored) != null;
  }

  @Override
  public Optional<String> describe(Store stored, int version) {
    return Optional.ofNullable(Progress.of(stored))
        .map(progress ->
            "removing deleted rows: "
                + progress.entries()
                + " are done, and the group has "
                + stored.entries());
  }

  @Override
  public void step(Transaction transaction) {
    DeletedRanges ranges = transaction.store.deleted;
    Step step = new Step(transaction);
    Deleted range = ranges.firstEndingAfter(START);
    while (range != null && step.hasRoom()) {
      ranges.keepFrom(transaction, range, step.removeFrom(range));
      range = ranges.firstEndingAfter(range.from());
    }
    Progress before = requireNonNull(Progress.of(transaction.stored));
    Progress after = new Progress(before.ranges(), before.entries() + step.removed);
    var _ = transaction.stored.replace(Layout.DELETION, range == null ? null : after.toBytes());
  }

  private final class Step {
    private final Transaction transaction;
    private int visited;
    private int removed;
    private long readBytes;

    Step(Transaction transaction) {
      this.transaction = transaction;
    }

    boolean hasRoom() {
      return visited < STEP_ENTRIES
          && readBytes < STEP_BYTES
          && transaction.changedBytes() < STEP_BYTES;
    }

    /** Removes the first entries of a range, or their marks. Returns the start of its rest. */
    byte[] removeFrom(Deleted range) {
      Store stored = transaction.stored;
      Entries entries = new Entries(stored, range.from(), range.to(), false, FIRST_PAGE_ENTRIES);
      Entries marks =
          new Entries(
              stored, range.mark(range.from()), range.mark(range.to()), false, FIRST_PAGE_ENTRIES);
      while (entries.hasNext() || marks.hasNext()) {
        byte[] survivor = marks.hasNext() ? Layout.keyOfSurvivor(marks.peek().key()) : range.to();
        byte[] key = entries.hasNext() ? entries.peek().key() : range.to();
        if (!hasRoom()) {
          return Layout.lower(key, survivor);
        }
        visited++;
        if (Layout.isBefore(key, survivor)) {
          remove(entries.next());
        } else {
          transaction.setRecordOfDeletion(marks.next().key(), null);
          readBytes += Layout.isBefore(survivor, key) ? 0 : entries.next().size();
        }
      }
      return range.to();
    }

    private void remove(Entry entry) {
      readBytes += entry.size();
      if (!Layout.isState(entry.key())) {
        transaction.setRecordOfDeletion(entry.key(), null); // The mark of an ended survivor.
        return;
      }
      Declarations.Stored found = declared.find(entry.key());
      if (found == null) {
        var _ = Forms.set(transaction, entry.key(), null);
      } else {
        found.table().remove(transaction, found.form(), entry);
      }
      removed++;
    }
  }
}

package io.github.skywalker.machine.tables;

import io.github.skywalker.machine.tables.DeletedRanges.Deleted;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A store without the entries of its {@link DeletedRanges}, for one call. A read does not step over
 * these entries. Changes are passed on as they are. Thread: apply loop.
 */
final class VisibleEntries implements Store {
  private static final int PAGE_BYTES = 1 << 20;

  final DeletedRanges deleted;
  private final Store stored;

  VisibleEntries(Store stored) {
    this.stored = stored;
    this.deleted = new DeletedRanges(stored);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] value = stored.get(key);
    return value == null || deleted.hide(key) ? null : value;
  }

  /** A page may also end at the border of a deleted range. */
  @Override
  public Page page(byte[] from, byte[] to, boolean isDescending, int limit) {
    byte[] start = from;
    byte[] end = to;
    while (Layout.isBefore(start, end)) {
      Deleted range = deleted.overlapping(start, end, isDescending);
      if (range == null) {
        return stored.page(start, end, isDescending, limit);
      }
      byte[] first = Layout.higher(start, range.from());
      byte[] last = Layout.lower(end, range.to());
      byte[] outsideFrom = isDescending ? last : start;
      byte[] outsideTo = isDescending ? end : first;
      List<Entry> entries =
          Layout.isBefore(outsideFrom, outsideTo)
              ? stored.page(outsideFrom, outsideTo, isDescending, limit).entries()
              : List.of();
      if (entries.isEmpty()) {
        entries = survivors(range, first, last, isDescending, limit);
      }
      if (!entries.isEmpty()) {
        return new Page(entries, false);
      }
      start = isDescending ? start : last;
      end = isDescending ? first : end;
    }
    return new Page(List.of(), true);
  }

  private List<Entry> survivors(
      Deleted range, byte[] from, byte[] to, boolean isDescending, int limit) {
    List<Entry> entries = new ArrayList<>();
    Entries marks = new Entries(stored, range.mark(from), range.mark(to), isDescending, limit);
    for (long bytes = 0; entries.size() < limit && bytes < PAGE_BYTES && marks.hasNext(); ) {
      byte[] key = Layout.keyOfSurvivor(marks.next().key());
      byte[] value = stored.get(key);
      if (value != null) {
        entries.add(new Entry(key, value));
        bytes += value.length;
      }
    }
    return entries;
  }

  @Override
  public byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
    return stored.replace(key, value);
  }

  @Override
  public long entries() {
    return stored.entries();
  }

  @Override
  public void addToDigest(Digest changes) {
    stored.addToDigest(changes);
  }
}

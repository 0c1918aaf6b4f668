package io.github.skywalker.machine.tables;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Reads one page of a table that has rows in earlier forms, in the order of the last one. An
 * earlier form is in that order only by the first fields that all later forms keep. So all its rows
 * that share these fields are read together. The memory depends only on the size of the page.
 */
final class MergedPage {
  private record Stored(Form form, byte[] key) {}

  private final Transaction transaction;
  private final Form last;
  private final byte[] from;
  private final byte[] to;
  private final boolean isDescending;
  private final int limit;

  /** The first rows so far, by their keys in the last form. */
  private final NavigableMap<byte[], Stored> first;

  MergedPage(
      Transaction transaction, Form last, byte[] from, byte[] to, boolean isDescending, int limit) {
    this.transaction = transaction;
    this.last = last;
    this.from = from;
    this.to = to;
    this.isDescending = isDescending;
    this.limit = limit;
    Comparator<byte[]> ascending = Arrays::compareUnsigned;
    this.first = new TreeMap<>(isDescending ? ascending.reversed() : ascending);
  }

  /** Reads the forms that can have rows. */
  Store.Page of(List<Form> live) {
    live.forEach(this::collect);
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<byte[], Stored> row : first.entrySet()) {
      if (bytes > Transaction.MAX_BYTES) {
        return new Store.Page(entries, false);
      }
      byte[] stored = requireNonNull(transaction.store.get(row.getValue().key));
      byte[] value = last.valueFrom(row.getValue().form, stored, transaction.version);
      entries.add(new Entry(row.getKey(), value));
      bytes += value.length;
    }
    return new Store.Page(entries, entries.size() < limit);
  }

  private void collect(Form form) {
    RangeInForm range = new RangeInForm(transaction, last, form, from, to);
    Entries rows =
        new Entries(transaction.store, range.start(), range.end(), isDescending, limit + 1);
    int found = 0;
    byte[] shared = null;
    while (rows.hasNext()) {
      byte[] stored = rows.next().key();
      byte[] fields = range.orderedFields(stored);
      if (found >= limit && !Arrays.equals(fields, shared)) {
        return;
      }
      shared = fields;
      byte[] key = last.keyFrom(form, stored);
      if (range.contains(key)) {
        found++;
        first.put(key, new Stored(form, stored));
        if (first.size() > limit) {
          first.pollLastEntry();
        }
      }
    }
  }
}

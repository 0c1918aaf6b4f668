package io.github.skywalker.machine.tables;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first keys in the order of the timers, during one wake-up. They are read ahead, because a
 * search in RocksDB takes longer than the rest of a timer. Only due ones are kept: a function can
 * remove these, but cannot add one. Thread: apply loop.
 */
final class DueTimers {
  private static final int PAGE_ENTRIES = 256;

  private final NavigableSet<byte[]> first = new TreeSet<>(Arrays::compareUnsigned);
  private final byte[] end;

  DueTimers(long nowMillis) {
    this.end = Layout.due(nowMillis + 1, new byte[0]);
  }

  /**
   * Returns the first key that is due after a call has succeeded; null if there is none.
   *
   * @param removed the keys that the call has removed
   * @param from the store has no lower key
   */
  byte @Nullable [] firstAfter(List<byte[]> removed, byte[] from, Store store) {
    removed.forEach(first::remove);
    if (first.isEmpty()) {
      store.page(from, end, false, PAGE_ENTRIES).entries().forEach(each -> first.add(each.key()));
    }
    return first.isEmpty() ? null : first.first();
  }
}

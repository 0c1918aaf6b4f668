package io.github.skywalker.machine.tables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Entries that are sorted by the unsigned bytes of their keys, as one call sees them. If the call
 * throws, its changes are dropped. No array is changed after it was passed or returned. Thread:
 * apply loop.
 */
interface Store {

  /** Returns the value of a key; null if it has none. */
  byte @Nullable [] get(byte[] key);

  /**
   * Returns the first entries from one key up to another, which is excluded, or the last ones in
   * descending order.
   *
   * @param limit positive. A page with fewer entries need not be the last one.
   */
  Page page(byte[] from, byte[] to, boolean isDescending, int limit);

  /** Some entries of a range, and whether it is known to have no others. Only the last is empty. */
  record Page(List<Entry> entries, boolean isLast) {}

  /** Sets a value, or deletes it if it is null. Returns the former value, or null. */
  byte @Nullable [] replace(byte[] key, byte @Nullable [] value);

  /** Like {@link #replace}, for a key that is never passed to that method or to {@link #get}. */
  default void setUnread(byte[] key, byte @Nullable [] value) {
    var _ = replace(key, value);
  }

  /** Returns the number of all rows and timers before the call. */
  long entries();

  /** Adds the changes of the call to the digest. It is the last step of the call. */
  void addToDigest(Digest changes);
}

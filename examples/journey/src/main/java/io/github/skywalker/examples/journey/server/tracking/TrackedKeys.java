package io.github.skywalker.examples.journey.server.tracking;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The keys that clients have read, each with the ids of these clients. The table holds no
 * connection in memory, so it keeps the ids of closed ones until their keys leave it. Thread: any.
 */
final class TrackedKeys {
  /** The memory of an entry besides its key and its ids. */
  private static final int ENTRY_BYTES = 112;

  private static final long[] NO_READERS = {};

  /** Receives a key that has left the table, while the table is locked. */
  interface Receiver {
    void removed(byte[] key, long[] readers);
  }

  private final long maxBytes;
  private final Receiver evictions;

  /** The ids are sorted. The keys are in the order of their last reads. Guarded by {@code this}. */
  private Map<Bytes, long[]> readers = newMap();

  private long bytes;
  private long reads;

  TrackedKeys(long maxBytes, Receiver evictions) {
    this.maxBytes = maxBytes;
    this.evictions = evictions;
  }

  private static Map<Bytes, long[]> newMap() {
    return new LinkedHashMap<>(16, 0.75f, true);
  }

  /** Notes a read. If the table is full, it evicts the keys whose reads are the oldest. */
  synchronized void add(byte[] key, long client) {
    long[] old = readers.getOrDefault(new Bytes(key), NO_READERS);
    int index = -Arrays.binarySearch(old, client) - 1;
    if (index < 0) {
      return;
    }
    long[] ids = Arrays.copyOf(old, old.length + 1);
    System.arraycopy(old, index, ids, index + 1, old.length - index);
    ids[index] = client;
    readers.put(new Bytes(key), ids);
    bytes += Long.BYTES + (old.length == 0 ? (long) ENTRY_BYTES + key.length : 0);
    reads++;
    while (bytes > maxBytes) {
      byte[] oldest = readers.keySet().iterator().next().array();
      evictions.removed(oldest, remove(oldest));
    }
  }

  /** Removes a key, and returns the ids of its readers. */
  synchronized long[] remove(byte[] key) {
    long[] ids = readers.remove(new Bytes(key));
    if (ids == null) {
      return NO_READERS;
    }
    bytes -= ENTRY_BYTES + key.length + (long) Long.BYTES * ids.length;
    reads -= ids.length;
    return ids;
  }

  synchronized void clear() {
    readers = newMap();
    bytes = 0;
    reads = 0;
  }

  synchronized int size() {
    return readers.size();
  }

  /** Returns the number of pairs of a key and a client. */
  synchronized long reads() {
    return reads;
  }
}

package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The newest versions of removed keys, so that WATCH notices a key that was created and removed
 * again. Keys share a fixed number of buckets. A collision can abort a transaction unnecessarily.
 */
final class Removals {

  private static final int BUCKETS = 4096;

  /** Empty until the first removal, because a server can have many idle groups. */
  private long[] versions = {};

  private final BitSet dirty = new BitSet();

  /** The versions that the changed buckets had at the {@link Savepoint}; null without one. */
  private @Nullable Map<Integer, Long> saved;

  Removals(Records records) {
    records.forEach(
        Layout.start(Layout.REMOVAL),
        Layout.end(Layout.REMOVAL),
        row -> set((int) Layout.numberOf(row.key()), Longs.fromByteArray(row.value())));
  }

  long versionOf(int space, byte[] key) {
    return versions.length == 0 ? 0 : versions[bucketOf(space, key)];
  }

  /** Notes a removal. A key that SWAPDB has brought into its database has changed at that time. */
  void add(Space space, KeyEntry removed) {
    long version = Math.max(removed.version, space.swapVersion);
    if (version > versionOf(space.number, removed.key)) {
      int bucket = bucketOf(space.number, removed.key);
      if (saved != null) {
        saved.putIfAbsent(bucket, versionOf(space.number, removed.key));
      }
      set(bucket, version);
      dirty.set(bucket);
    }
  }

  void beginUndoable() {
    saved = new HashMap<>();
  }

  void commit() {
    saved = null;
  }

  void undo() {
    requireNonNull(saved)
        .forEach((bucket, version) -> {
          set(bucket, version);
          dirty.set(bucket, version != 0); // An unused bucket has no record.
        });
    saved = null;
  }

  void writeTo(Records records) {
    for (int i = dirty.nextSetBit(0); i >= 0; i = dirty.nextSetBit(i + 1)) {
      records.put(Layout.numbered(Layout.REMOVAL, i, Bytes.EMPTY), Longs.toByteArray(versions[i]));
    }
    dirty.clear();
  }

  private void set(int bucket, long version) {
    if (versions.length == 0) {
      versions = new long[BUCKETS];
    }
    versions[bucket] = version;
  }

  private static int bucketOf(int space, byte[] key) {
    return (int) (((Layout.checksum(key) >>> 16) + space) % BUCKETS);
  }
}

package io.github.skywalker.examples.journey.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys that are in memory. Changed keys stay until they are written back to the records. */
final class KeyCache {

  /** The most bytes that are loaded at the start, so that a small database is cached entirely. */
  private static final long PRELOAD_BYTES = 32L << 20;

  /** A key in a space. It is comparable for the same reason as {@link Bytes}. */
  private record Name(int space, byte[] key) implements Comparable<Name> {

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Name name && space == name.space && Arrays.equals(key, name.key);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(key) + 0x9E3779B9 * space;
    }

    @Override
    public int compareTo(Name other) {
      return space == other.space ? Arrays.compareUnsigned(key, other.key) : space - other.space;
    }
  }

  private final Databases databases;
  private final GroupMetadata state;
  private final Workspace workspace;
  private long capacity;
  private final Map<Name, KeyEntry> entries = new LinkedHashMap<>();
  private final List<KeyEntry> dirty = new ArrayList<>();

  private long bytes;
  private long dirtyBytes;

  /**
   * The size above which keys are evicted. It exceeds the capacity if the keys in use do not fit.
   */
  private long evictionBytes;

  /**
   * The number of existing keys in the cache. If the cache has all keys of the group, a miss needs
   * no disk read.
   */
  private long keys;

  KeyCache(Databases databases, GroupMetadata state, Workspace workspace, long capacity) {
    this.workspace = workspace;
    this.databases = databases;
    this.state = state;
    this.capacity = capacity;
    this.evictionBytes = capacity;
    for (Usage.Count used : databases.counts()) {
      Space space = databases.ofDatabase(used.database());
      space.records.visit(
          Layout.start(Layout.ENTRY),
          Layout.end(Layout.ENTRY),
          row -> {
            add(space, KeyEntry.decode(row));
            return bytes < Math.min(capacity / 2, PRELOAD_BYTES);
          });
    }
  }

  /**
   * Returns the entry of a key in the selected database, which may be expired or removed. The call
   * can evict any other entry, so an entry must not be changed after the next call.
   */
  @Nullable KeyEntry find(byte[] key) {
    trim();

    KeyEntry entry = entries.get(new Name(databases.selected.number, key));
    if (entry != null) {
      entry.isUsed = true;
      entry.foundIn = (int) state.version;
      return entry;
    }
    return keys == state.keys && !state.isConverting ? null : load(key);
  }

  KeyEntry findOrAdd(byte[] key) {
    KeyEntry entry = find(key);
    return entry == null ? add(databases.selected, new KeyEntry(key)) : entry;
  }

  private @Nullable KeyEntry load(byte[] key) {

    Space space = databases.selected;
    byte[] record = space.records.get(Layout.entry(key));
    if (record != null) {
      return add(space, KeyEntry.decode(key, record));
    }
    byte[] old =
        state.isConverting ? space.records.get(Layout.named(Layout.OLD_STRING, key)) : null;
    return old == null ? null : add(space, KeyEntry.ofOldString(key, old));
  }

  private Records recordsOf(KeyEntry entry) {
    return databases.space(entry.space).records;
  }

  private KeyEntry add(Space space, KeyEntry entry) {
    entry.space = (byte) space.number;
    entry.foundIn = (int) state.version;
    entries.put(new Name(space.number, entry.key), entry);
    keys += entry.isCounted() ? 1 : 0;
    weigh(entry);
    return entry;
  }

  Container containerOf(KeyEntry entry, Parts parts) {
    Container container = entry.container;
    if (container == null) {
      container = entry.loadContainer(recordsOf(entry), parts);
      weigh(entry);
    }
    return container;
  }

  /** Must be called before an entry is changed. */
  void beginChange(KeyEntry entry) {
    databases.count(entry, -1);
    keys -= entry.isCounted() ? 1 : 0;

    if (entry.isOld) {
      recordsOf(entry).delete(Layout.named(Layout.OLD_STRING, entry.key));
      entry.isOld = false;
    }
  }

  /** Must be called after an entry was changed. */
  void endChange(KeyEntry entry) {
    entry.version = state.version;
    if (entry.container != null) {
      entry.container.countedSize = entry.container.dataSize();
    }
    databases.count(entry, 1);
    keys += entry.isCounted() ? 1 : 0;
    if (!entry.isDirty) {
      entry.isDirty = true;
      dirty.add(entry);
      dirtyBytes += entry.countedBytes;
    }
    weigh(entry);
  }

  private void weigh(KeyEntry entry) {
    int growth = entry.bytes() - entry.countedBytes;
    bytes += growth;
    dirtyBytes += entry.isDirty ? growth : 0;
    entry.countedBytes += growth;
  }

  long bytes() {
    return bytes;
  }

  long dirtyBytes() {
    return dirtyBytes;
  }

  void writeBack() {
    for (KeyEntry entry : dirty) {
      entry.writeTo(recordsOf(entry));
      if (entry.type == ValueType.NONE) {
        forget(entry);
      }
    }
    dirty.clear();
    dirtyBytes = 0;
  }

  /** Removes a key from the cache. It must have no unwritten changes. */
  void forget(KeyEntry named) {
    KeyEntry entry = entries.remove(new Name(named.space, named.key));
    if (entry != null) {
      subtract(entry);
    }
  }

  /** Writes all changes, and removes the keys of a space from the cache. */
  void forgetAll(Space space) {
    writeBack();
    forgetIf(entry -> entry.space == space.number);
  }

  private void forgetIf(Predicate<KeyEntry> condition) {
    for (Iterator<KeyEntry> all = entries.values().iterator(); all.hasNext(); ) {
      KeyEntry entry = all.next();
      if (condition.test(entry)) {
        all.remove();
        subtract(entry);
      }
    }
  }

  /**
   * Removes the keys that the present proposal may have changed, and discards unwritten changes.
   */
  void forgetChanged() {
    dirty.clear();
    dirtyBytes = 0;
    forgetIf(entry -> entry.foundIn == (int) state.version);
  }

  /** Removes all keys from the cache, and discards their unwritten changes. */
  void clear(Consumer<KeyEntry> removed) {
    entries.values().forEach(removed);
    entries.clear();
    dirty.clear();
    bytes = 0;
    dirtyBytes = 0;
    keys = 0;
  }

  void resize(long wanted) {
    capacity = wanted;
    evictionBytes = wanted;
    trim();
  }

  /** Frees memory if the cache is too large. */
  void trim() {
    if (dirtyBytes > capacity * 3 / 4 && workspace.mayWait()) {
      writeBack();
    }
    if (bytes > evictionBytes) {
      evict();
    }
  }

  /** Removes the oldest keys that no command has used since the last eviction. */
  private void evict() {
    long step = capacity / 8;
    for (int pass = 0; pass < 2; pass++) {
      Iterator<KeyEntry> oldest = entries.values().iterator();
      while (bytes > capacity - step && oldest.hasNext()) {
        KeyEntry entry = oldest.next();
        if (!entry.isUsed && !entry.isDirty) {
          oldest.remove();
          subtract(entry);
        }
        entry.isUsed = false;
      }
    }
    evictionBytes = Math.max(capacity, bytes + step);
  }

  private void subtract(KeyEntry entry) {
    bytes -= entry.countedBytes;
    keys -= entry.isCounted() ? 1 : 0;
  }
}

package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The records that belong to large containers, behind a cache: pages of trees, long elements,
 * pieces of strings, and the index of names. Their keys have the id of the container instead of its
 * key. Ids are local to a replica, and are never used twice.
 *
 * <p>Any call can evict any page. A caller may keep a page, and must pass it to {@link #putPage}
 * after a change.
 */
final class Parts {
  /** The ids that groups reserve for arriving containers begin here, far above their own. */
  static final long RESERVED_IDS = 1L << 62;

  private static final int ENTRY_OVERHEAD = 160;

  /** Longer values are not cached. */
  private static final int CACHED_VALUE_BYTES = 64 << 10;

  /** A page, a value, or with neither of them a record that is known to be missing. */
  private record Cached(@Nullable Page page, byte @Nullable [] value, int bytes) {}

  /**
   * The key of a part. Keys differ in a few bytes of their numbers, for which the hash codes of
   * {@link Bytes} collide. It is comparable, because clients choose the names in the index.
   */
  private static final class Key implements Comparable<Key> {
    final byte[] bytes;
    private final int hash;

    Key(byte[] bytes) {
      long mixed = 0;
      for (int i = 0; i < bytes.length; ) {
        boolean hasLong = i + Long.BYTES <= bytes.length;
        mixed = (mixed + (hasLong ? Bytes.getLong(bytes, i) : bytes[i])) * 0x9e3779b97f4a7c15L;
        mixed ^= mixed >>> Integer.SIZE;
        i += hasLong ? Long.BYTES : 1;
      }
      this.bytes = bytes;
      this.hash = (int) mixed;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public int compareTo(Key other) {
      return Arrays.compareUnsigned(bytes, other.bytes);
    }
  }

  private final Records records;
  private final LongSupplier capacity;
  private final Map<Key, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);

  /** The pages with unwritten changes, for the id of each container. All are in the cache. */
  private Map<Long, Map<Key, Page>> dirty = new HashMap<>();

  /** The containers without a key that have got an id during the present command. */
  private final List<Container> created = new ArrayList<>();

  private long bytes;
  private long dirtyBytes;
  private long lastId;

  /** The first id after the {@link Savepoint}; 0 without one. */
  private long firstNewId;

  /**
   * The older containers that are deleted. Their parts stay until the commit, so that an undo
   * copies none.
   */
  private final List<Long> deleted = new ArrayList<>();

  /**
   * The steps of a script for a new string or member, whose record is looked up on disk, written,
   * and perhaps removed by an undo. A new collection counts three times.
   */
  static final int NEW_RECORD_STEPS = 350;

  /** See {@link Keyspace#elementSteps}. */
  long elementSteps;

  Parts(Records records, LongSupplier capacity) {
    this.records = records;
    this.capacity = capacity;
    byte[] stored = records.get(Layout.start(Layout.LAST_ID));
    this.lastId = stored == null ? 0 : Longs.fromByteArray(stored);
  }

  /** Returns a new number for a container, a page or a long element. */
  long nextId() {
    records.beforeDiskAccess();
    return ++lastId;
  }

  long lastId() {
    return lastId;
  }

  /** Gives out no number up to this one from now on. */
  void skipIds(long last) {
    lastId = Math.max(lastId, last);
  }

  Page page(byte[] key) {
    Cached cached = cache.get(new Key(key));
    if (cached != null) {
      return requireNonNull(cached.page());
    }
    Page page = Page.decode(ByteBuffer.wrap(requireNonNull(records.get(key), "A page is missing")));
    remember(new Key(key), new Cached(page, null, ENTRY_OVERHEAD + page.heapBytes()));
    return page;
  }

  void putPage(byte[] key, Page page) {
    Key name = new Key(key);
    Map<Key, Page> own = dirty.computeIfAbsent(Layout.numberOf(key), id -> new HashMap<>());
    dirtyBytes += own.put(name, page) == null ? Tree.PAGE_BYTES : 0;
    remember(name, new Cached(page, null, ENTRY_OVERHEAD + page.heapBytes()));
  }

  /** Returns a value, or null. The array must not be modified. */
  byte @Nullable [] get(byte[] key) {
    Cached cached = cache.get(new Key(key));
    if (cached != null) {
      return cached.value();
    }
    byte[] value = records.get(key);
    int length = value == null ? 0 : value.length;
    if (length <= CACHED_VALUE_BYTES) {
      remember(new Key(key), new Cached(null, value, ENTRY_OVERHEAD + key.length + length));
    }
    return value;
  }

  /** Returns a value that exists. Before it reads a long one, it waits for the memory. */
  byte[] get(byte[] key, int length) {
    records.beforeReading(length);
    return requireNonNull(get(key));
  }

  void put(byte[] key, byte[] value) {
    forget(new Key(key));
    records.put(key, value);
  }

  /** Deletes a page or a value. */
  void delete(byte[] key) {
    forget(new Key(key));
    takeDirty(new Key(key));
    records.delete(key);
  }

  /**
   * Deletes the values from one key up to another, which is excluded. Cached ones stay until they
   * are evicted or replaced.
   */
  void deleteValues(byte[] from, byte[] to) {
    records.beforeReading(DataLimits.VALUE_BYTES); // A deletion reads the first values.
    records.deleteRange(from, to);
  }

  /** Gives a new container a copy of each part of another one. */
  void copyAll(long id, long containerBytes, long newId) {
    records.beforeReading(Ints.saturatedCast(containerBytes));
    takeAllDirty(id).forEach(this::write);
    records.forEach(
        start(id),
        start(id + 1),
        row ->
            records.put(ByteBuffer.wrap(row.key().clone()).put(start(newId)).array(), row.value()));
  }

  /** Deletes all parts of a container. Cached ones stay until they are evicted. */
  void deleteAll(long id, long containerBytes) {
    records.beforeReading(Ints.saturatedCast(containerBytes)); // A deletion reads the first parts.
    var _ = takeAllDirty(id);
    if (firstNewId != 0 && (id < firstNewId || id >= RESERVED_IDS)) {
      deleted.add(id);
    } else {
      records.deleteRange(start(id), start(id + 1));
    }
  }

  void beginUndoable() {
    writePages();
    firstNewId = lastId + 1;
  }

  void commit() {
    deleted.forEach(id -> records.deleteRange(start(id), start(id + 1)));
    deleted.clear();
    firstNewId = 0;
  }

  /** Drops all changes that the records do not have. */
  void undo() {
    forgetAll();
    deleted.clear();
    firstNewId = 0;
  }

  /** Returns the lowest key of the parts of a container. */
  static byte[] start(long id) {
    return Layout.numbered(Layout.PART, id, Bytes.EMPTY);
  }

  private Map<Key, Page> takeAllDirty(long id) {
    Map<Key, Page> own = Objects.requireNonNullElse(dirty.remove(id), Map.of());
    dirtyBytes -= (long) own.size() * Tree.PAGE_BYTES;
    return own;
  }

  /** Deletes the parts of all containers. */
  void clear() {
    records.beforeReading(DataLimits.VALUE_BYTES);
    forgetAll();
    records.deleteRange(Layout.start(Layout.PART), Layout.end(Layout.PART));
  }

  private void forgetAll() {
    cache.clear();
    dirty.clear();
    bytes = 0;
    dirtyBytes = 0;
  }

  long dirtyBytes() {
    return dirtyBytes;
  }

  private void writePages() {
    dirty.values().forEach(own -> own.forEach(this::write));
    dirty = new HashMap<>(); // A map that was large once stays slow to visit.
    dirtyBytes = 0;
  }

  void writeBack() {
    writePages();
    if (lastId > 0) {
      records.put(Layout.start(Layout.LAST_ID), Longs.toByteArray(lastId));
    }
  }

  private void write(Key key, Page page) {
    records.put(key.bytes, page.encode(ByteBuffer.allocate(page.encodedBytes())).array());
  }

  private void remember(Key key, Cached cached) {
    Cached old = cache.put(key, cached);
    bytes += cached.bytes() - (old == null ? 0 : old.bytes());
    trim();
  }

  private void forget(Key key) {
    Cached old = cache.remove(key);
    bytes -= old == null ? 0 : old.bytes();
  }

  /** Evicts the parts that were used least recently, until the cache is within its capacity. */
  void trim() {
    while (bytes > capacity.getAsLong()) {
      Key oldest = cache.keySet().iterator().next();
      forget(oldest);
      Page changed = takeDirty(oldest);
      if (changed != null) {
        write(oldest, changed);
      }
    }
  }

  private @Nullable Page takeDirty(Key key) {
    long id = Layout.numberOf(key.bytes);
    Map<Key, Page> own = dirty.get(id);
    Page page = own == null ? null : own.remove(key);
    if (own != null && own.isEmpty()) {
      dirty.remove(id);
    }
    dirtyBytes -= page == null ? 0 : Tree.PAGE_BYTES;
    return page;
  }

  /** Returns the id for a container. */
  long idFor(Container container) {
    long id = nextId();
    if (!container.hasKey) {
      created.add(container);
    }
    return id;
  }

  /** Deletes the containers that a command has created and has not stored under a key. */
  void endCommand() {
    if (!created.isEmpty()) {
      created.stream().filter(container -> !container.hasKey).forEach(Container::discard);
      created.clear();
    }
  }
}

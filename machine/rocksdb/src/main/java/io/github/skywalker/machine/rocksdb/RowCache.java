package io.github.skywalker.machine.rocksdb;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.util.NotInlined;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The small records that the databases of an engine have last read or written, outside of the heap.
 * It also has keys that are known to be missing. A read of RocksDB takes longer than all other work
 * of a command, even from the block cache, and a table reads the former value of each row that it
 * writes.
 *
 * <p>The oldest records are overwritten first. Thread: any.
 */
final class RowCache {
  /** The result for a key that is not in the cache. */
  static final byte[] UNKNOWN = new byte[0];

  /** The most bytes of a key and its value. */
  static final int MAX_ROW_BYTES = 4000;

  private static final int SHARD_BITS = 3;

  /** The memory is taken and reused in such parts. */
  private static final int CHUNK_BYTES = 64 << 10;

  /** The memory is this many times as large as its index, which has a slot for each 64 bytes. */
  private static final int INDEX_SHARE = 8;

  /** A key can be in so many neighbouring slots. */
  private static final int BUCKET_BYTES = 8 * Long.BYTES;

  /** A slot holds the position of a record, and below that some bits of its hash. */
  private static final int TAG_BITS = 16;

  // The places of the fields in a record. The length of a missing value is -1.
  private static final int OWNER = 0;
  private static final int KEY_LENGTH = 8;
  private static final int CAPACITY = 10;
  private static final int VALUE_LENGTH = 12;
  private static final int KEY = 16;

  private final Arena arena = Arena.ofShared();
  private final Shard[] shards = new Shard[1 << SHARD_BITS];
  private final AtomicLong owners = new AtomicLong();

  /** Creates a cache of at least 1 MiB, which takes its memory as it fills. */
  RowCache(long bytes) {
    Arrays.setAll(shards, _ -> new Shard(bytes / shards.length));
  }

  /**
   * The records of one database, which must {@link #put} each of its changes, or continue with a
   * new owner. Thread: one at a time.
   */
  final class Owner {
    private static final int MAX_SHORT_KEY_BYTES = 2;
    private static final int MAX_SHORT_VALUE_BYTES = 256;

    /** Each letter has its own place, because tables use single letters as keys. */
    private static final int SHORT_PLACES = 32;

    private record ShortRow(byte[] key, byte @Nullable [] value) {}

    private final long id = owners.incrementAndGet();

    /** The shortest keys stay on the heap. Each command reads some, such as that of a digest. */
    private final @Nullable ShortRow[] shortKeys = new ShortRow[SHORT_PLACES];

    /** Returns the value of a key; null if it has none, or {@link #UNKNOWN}. */
    byte @Nullable [] get(byte[] key) {
      if (key.length <= MAX_SHORT_KEY_BYTES) {
        ShortRow found = shortKeys[placeOf(key)];
        return found != null && Arrays.equals(found.key, key) ? found.value : UNKNOWN;
      }
      long hash = hashOf(id, key);
      return shardOf(hash).get(hash, id, key);
    }

    /**
     * Notes the present value of a key, which is null if it has none.
     *
     * @return whether the key was known to have none before
     */
    boolean put(byte[] key, byte @Nullable [] value) {
      if (key.length <= MAX_SHORT_KEY_BYTES) {
        boolean wasMissing = get(key) == null;
        boolean fits = value == null || value.length <= MAX_SHORT_VALUE_BYTES;
        shortKeys[placeOf(key)] = fits ? new ShortRow(key, value) : null;
        return wasMissing;
      }
      long hash = hashOf(id, key);
      return shardOf(hash).put(hash, id, key, value);
    }

    private static int placeOf(byte[] key) {
      return key.length == 0 ? 0 : key[key.length - 1] & (SHORT_PLACES - 1);
    }
  }

  /** Returns an owner without records. */
  Owner newOwner() {
    return new Owner();
  }

  private static long hashOf(long owner, byte[] key) {
    long mixed = (owner << Integer.SIZE ^ Keys.hash(key)) * 0x9E3779B97F4A7C15L;
    return (mixed ^ mixed >>> Integer.SIZE) * 0xBF58476D1CE4E5B9L;
  }

  private Shard shardOf(long hash) {
    return shards[(int) (hash >>> (Long.SIZE - SHARD_BITS))];
  }

  /** Frees the memory. The cache stays empty afterwards. */
  synchronized void close() {
    if (arena.scope().isAlive()) {
      Arrays.stream(shards).forEach(Shard::close);
      arena.close();
    }
  }

  /** A ring of records with an index. Positions only grow, so a low one tells a reused place. */
  private final class Shard {
    private final long buckets;
    private final @Nullable MemorySegment[] chunks;

    /** Null until the first record is added, and after the end. */
    private @Nullable MemorySegment index;

    /** The position of the next record. It begins so that the position 0 counts as reused. */
    private long end;

    private boolean isClosed;

    Shard(long bytes) {
      this.buckets = bytes / INDEX_SHARE / BUCKET_BYTES;
      this.chunks = new MemorySegment[(int) ((bytes - buckets * BUCKET_BYTES) / CHUNK_BYTES)];
    }

    @NotInlined
    synchronized byte @Nullable [] get(long hash, long owner, byte[] key) {
      long slot = index == null ? -1 : find(index, hash, owner, key);
      if (index == null || slot < 0) {
        return UNKNOWN;
      }
      long position = index.get(JAVA_LONG, slot) >>> TAG_BITS;
      MemorySegment chunk = chunkOf(position);
      long at = position % CHUNK_BYTES;
      int length = chunk.get(JAVA_INT, at + VALUE_LENGTH);
      if (length < 0) {
        return null;
      }
      byte[] value = new byte[length];
      MemorySegment.copy(chunk, JAVA_BYTE, at + KEY + key.length, value, 0, length);
      return value;
    }

    @NotInlined
    synchronized boolean put(long hash, long owner, byte[] key, byte @Nullable [] value) {
      if (isClosed) {
        return false;
      }
      MemorySegment slots = index();
      long size = key.length + (value == null ? 0L : value.length);
      long slot = find(slots, hash, owner, key);
      boolean wasMissing = false;
      if (slot >= 0) {
        long position = slots.get(JAVA_LONG, slot) >>> TAG_BITS;
        MemorySegment chunk = chunkOf(position);
        wasMissing = chunk.get(JAVA_INT, position % CHUNK_BYTES + VALUE_LENGTH) < 0;
        if (size <= chunk.get(JAVA_SHORT, position % CHUNK_BYTES + CAPACITY)) {
          writeValue(position, key, value);
          return wasMissing;
        }
        slots.set(JAVA_LONG, slot, 0);
      }
      if (size <= MAX_ROW_BYTES) {
        long position = append(owner, key, (int) size);
        writeValue(position, key, value);
        slots.set(JAVA_LONG, oldestSlot(slots, hash), position << TAG_BITS | tagOf(hash));
      }
      return wasMissing;
    }

    /** Returns the index, and empties it before the positions exceed their bits. */
    private MemorySegment index() {
      if (index == null || end >= 1L << (Long.SIZE - TAG_BITS - 1)) {
        index =
            index == null
                ? arena.allocate(buckets * BUCKET_BYTES, BUCKET_BYTES)
                : index.fill((byte) 0);
        end = (long) chunks.length * CHUNK_BYTES;
      }
      return index;
    }

    /** Returns the place of the slot of a key; -1 if it has none. */
    @NotInlined
    private long find(MemorySegment slots, long hash, long owner, byte[] key) {
      long bucket = bucketOf(hash);
      for (int i = 0; i < BUCKET_BYTES; i += Long.BYTES) {
        long slot = slots.get(JAVA_LONG, bucket + i);
        if ((char) slot == tagOf(hash) && isRecordOf(slot >>> TAG_BITS, owner, key)) {
          return bucket + i;
        }
      }
      return -1;
    }

    private long oldestSlot(MemorySegment slots, long hash) {
      long bucket = bucketOf(hash);
      long oldest = bucket;
      for (int i = Long.BYTES; i < BUCKET_BYTES; i += Long.BYTES) {
        if (slots.get(JAVA_LONG, bucket + i) < slots.get(JAVA_LONG, oldest)) {
          oldest = bucket + i;
        }
      }
      return oldest;
    }

    private long bucketOf(long hash) {
      return Math.unsignedMultiplyHigh(hash << SHARD_BITS, buckets) * BUCKET_BYTES;
    }

    private static char tagOf(long hash) {
      return (char) (hash >>> TAG_BITS);
    }

    private boolean isRecordOf(long position, long owner, byte[] key) {
      if (position / CHUNK_BYTES <= end / CHUNK_BYTES - chunks.length) {
        return false;
      }
      MemorySegment chunk = chunkOf(position);
      long at = position % CHUNK_BYTES;
      return chunk.get(JAVA_LONG, at + OWNER) == owner
          && chunk.get(JAVA_SHORT, at + KEY_LENGTH) == key.length
          && MemorySegment.mismatch(
                  chunk, at + KEY, at + KEY + key.length, MemorySegment.ofArray(key), 0, key.length)
              < 0;
    }

    /** Adds a record without its value, and returns its position. */
    private long append(long owner, byte[] key, int size) {
      int capacity = Math.ceilDiv(size, Long.BYTES) * Long.BYTES;
      long room = CHUNK_BYTES - end % CHUNK_BYTES;
      long position = KEY + capacity <= room ? end : end + room;
      if (chunks[indexOf(position)] == null) {
        chunks[indexOf(position)] = arena.allocate(CHUNK_BYTES, Long.BYTES);
      }
      end = position + KEY + capacity;
      MemorySegment chunk = chunkOf(position);
      long at = position % CHUNK_BYTES;
      chunk.set(JAVA_LONG, at + OWNER, owner);
      chunk.set(JAVA_SHORT, at + KEY_LENGTH, (short) key.length);
      chunk.set(JAVA_SHORT, at + CAPACITY, (short) capacity);
      MemorySegment.copy(key, 0, chunk, JAVA_BYTE, at + KEY, key.length);
      return position;
    }

    private void writeValue(long position, byte[] key, byte @Nullable [] value) {
      MemorySegment chunk = chunkOf(position);
      long at = position % CHUNK_BYTES;
      chunk.set(JAVA_INT, at + VALUE_LENGTH, value == null ? -1 : value.length);
      if (value != null) {
        MemorySegment.copy(value, 0, chunk, JAVA_BYTE, at + KEY + key.length, value.length);
      }
    }

    private MemorySegment chunkOf(long position) {
      return requireNonNull(chunks[indexOf(position)]);
    }

    private int indexOf(long position) {
      return (int) (position / CHUNK_BYTES % chunks.length);
    }

    synchronized void close() {
      isClosed = true;
      index = null;
    }
  }
}

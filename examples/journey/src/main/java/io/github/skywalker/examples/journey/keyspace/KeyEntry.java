package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key in the cache. Its record has the type, the expiry time and the version, and then the string
 * or the end position of the container.
 */
final class KeyEntry {

  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;
  private static final int ENTRY_OVERHEAD = 176;
  private static final int CONTAINER_OVERHEAD = 192;

  /** The amount that each key adds to the size of the data. */
  private static final int DATA_OVERHEAD = 64;

  /** The code in place of the type, for a string that is a container. */
  private static final byte LONG_STRING = 6;

  final byte[] key;

  /** The number of the {@link Space}. */
  byte space;

  /** {@link ValueType#NONE} for a removed key whose records may still exist. */
  ValueType type = ValueType.NONE;

  /** The string, or the stored end position of a container. */
  byte[] payload = Bytes.EMPTY;

  /** Whether the value is a container. */
  boolean hasBody;

  /** Null until a command needs the container. */
  @Nullable Container container;

  /** The last millisecond in which the key exists, or {@link Keyspace#NEVER}. */
  long expiry;

  /** The number of the proposal that changed the key last. */
  long version;

  boolean isStored;
  boolean isBodyStored;
  long storedExpiry;

  /** Whether the key is still stored in format 1. Such keys are not counted. */
  boolean isOld;

  boolean isDirty;

  /** Whether a command has used the key since the last eviction. */
  boolean isUsed = true;

  /** The low bits of the number of the last proposal that has loaded or found this entry. */
  int foundIn;

  /** The size with which the cache has counted this entry. */
  int countedBytes;

  KeyEntry(byte[] key) {
    this.key = key;
  }

  static KeyEntry decode(byte[] key, byte[] record) {
    ByteBuffer from = ByteBuffer.wrap(record);
    KeyEntry entry = new KeyEntry(key);
    byte code = from.get();
    entry.type = code == LONG_STRING ? ValueType.STRING : ValueType.of(code);
    entry.hasBody = code != ValueType.STRING.code;
    entry.expiry = from.getLong();
    entry.version = from.getLong();
    entry.payload = Arrays.copyOfRange(record, HEAD_BYTES, record.length);
    entry.isStored = true;
    entry.isBodyStored = entry.hasBody;
    entry.storedExpiry = entry.expiry;
    return entry;
  }

  static KeyEntry decode(Row row) {
    return decode(Layout.keyOf(row.key()), row.value());
  }

  static KeyEntry ofOldString(byte[] key, byte[] value) {
    KeyEntry entry = new KeyEntry(key);
    entry.type = ValueType.STRING;
    entry.payload = value.clone();
    entry.isOld = true;
    return entry;
  }

  byte[] encode() {
    byte[] rest = container == null ? payload : Longs.toByteArray(container.endPosition());
    return ByteBuffer.allocate(HEAD_BYTES + rest.length)
        .put(hasBody && type == ValueType.STRING ? LONG_STRING : type.code)
        .putLong(expiry)
        .putLong(version)
        .put(rest)
        .array();
  }

  boolean isExpiredAt(long time) {
    return expiry != Keyspace.NEVER && expiry < time;
  }

  boolean isCounted() {
    return type != ValueType.NONE && !isOld;
  }

  int bytes() {
    int elements = container == null ? 0 : CONTAINER_OVERHEAD + container.heapBytes();
    return ENTRY_OVERHEAD + key.length + payload.length + elements;
  }

  /** Returns the size that counts for {@code maxmemory}, without a container that is not loaded. */
  long dataBytes() {
    long value = !hasBody ? payload.length : container == null ? 0 : container.countedSize;
    return DATA_OVERHEAD + key.length + value;
  }

  /** Writes the changes of this entry to the records: the key, its body and its expiry. */
  void writeTo(Records records) {
    if (container != null) {
      records.put(Layout.body(key), container.encodeBody());
    } else if (isBodyStored && !hasBody) {
      records.delete(Layout.body(key));
    }

    if (type != ValueType.NONE) {
      records.put(Layout.entry(key), encode());
    } else if (isStored) {
      records.delete(Layout.entry(key));
    }
    if (expiry != storedExpiry && storedExpiry != Keyspace.NEVER) {
      records.delete(Layout.numbered(Layout.EXPIRY, storedExpiry, key));
    }
    if (expiry != storedExpiry && expiry != Keyspace.NEVER) {
      records.put(Layout.numbered(Layout.EXPIRY, expiry, key), Bytes.EMPTY);
    }
    isStored = type != ValueType.NONE;
    isBodyStored = hasBody;
    storedExpiry = expiry;
    isDirty = false;
  }

  Container loadContainer(Records records, Parts parts) {
    container =
        Container.decode(parts, requireNonNull(records.get(Layout.body(key)), "A body is missing"));
    return container;
  }
}

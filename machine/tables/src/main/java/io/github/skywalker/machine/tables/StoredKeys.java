package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Bytes;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ShardKey;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Relates the stored rows and timers of a service {@linkplain Service#withKey with a key} to their
 * keys, without the classes of the service. A key is passed as the bytes that {@link Shard#indexOf}
 * takes. Thread: any.
 */
public final class StoredKeys {
  private static final KeyField TEXT = KeyField.of(String.class);
  private static final KeyField BYTES = KeyField.of(byte[].class);
  private static final KeyField INTEGER = KeyField.of(Long.class);
  private static final KeyField ID = KeyField.of(UUID.class);

  private StoredKeys() {}

  /**
   * Returns the key of a stored row or timer, which is its first field.
   *
   * @throws IllegalArgumentException if that field is missing, or its type cannot be that of a key
   */
  public static byte[] keyOf(byte[] stored) {
    int start = startOfFields(stored);
    checkArgument(start > 0 && start < stored.length, "The entry has no key");
    ShardKey.Type type = typeOf(stored[start]);
    return type.bytesOf(fieldOf(type).read(new KeyReader(stored, start)));
  }

  /** Returns the start of the entries in one table that have the same key of shards as an entry. */
  static byte[] prefixOf(byte[] stored) {
    int start = startOfFields(stored);
    return Bytes.concat(Arrays.copyOf(stored, start), field(typeOf(stored[start]), keyOf(stored)));
  }

  private static ShardKey.Type typeOf(byte tag) {
    return switch (tag) {
      case KeyField.TEXT -> ShardKey.Type.TEXT;
      case KeyField.BYTES -> ShardKey.Type.BYTES;
      case KeyField.ID -> ShardKey.Type.UUID;
      default -> ShardKey.Type.INTEGER;
    };
  }

  /** Returns the first field of the rows and timers of a key, as it is stored. */
  public static byte[] field(ShardKey.Type type, byte[] key) {
    KeyWriter out = new KeyWriter(new byte[0]);
    fieldOf(type).write(type.valueOf(key), out);
    return out.toBytes();
  }

  /**
   * Returns the start of the rows of a key. They end before this prefix with an added byte 0xFF.
   *
   * @param storedName the name of the table in the description of the service
   */
  public static byte[] prefixOfRows(String storedName, ShardKey.Type type, byte[] key) {
    return Bytes.concat(Layout.prefixOfTable(storedName), field(type, key));
  }

  /** Returns the start of the timers of a key, like {@link #prefixOfRows}. */
  public static byte[] prefixOfTimers(String storedName, ShardKey.Type type, byte[] key) {
    return Bytes.concat(Layout.prefixOfTimers(storedName), field(type, key));
  }

  static int startOfFields(byte[] stored) {
    return Bytes.indexOf(stored, (byte) 0) + 1;
  }

  /** Returns the type of the first field of a key; null if it cannot be that of a service's key. */
  static ShardKey.@Nullable Type typeOf(Class<?> key) {
    Class<?> first =
        KeyField.of(key).leaves().stream().map(KeyField::type).findFirst().orElse(null);
    for (ShardKey.Type type : ShardKey.Type.values()) {
      if (first != null
          && (first == fieldOf(type).type()
              || (type == ShardKey.Type.INTEGER && KeyField.isInteger(first)))) {
        return type;
      }
    }
    return null;
  }

  static KeyField fieldOf(ShardKey.Type type) {
    return switch (type) {
      case TEXT -> TEXT;
      case BYTES -> BYTES;
      case INTEGER -> INTEGER;
      case UUID -> ID;
    };
  }
}

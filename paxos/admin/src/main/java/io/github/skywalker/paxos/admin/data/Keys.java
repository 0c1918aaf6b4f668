package io.github.skywalker.paxos.admin.data;

import io.github.skywalker.api.records.ShardKey;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;

/** Converts between the keys of a service and the words of an operator. Bytes are in Base64. */
public final class Keys {
  private Keys() {}

  /** Returns the declaration in a description, which may be empty. */
  public static Optional<ShardKey> declaredIn(String types) {
    return StateReads.isOfRecords(types) ? ShardKey.of(types) : Optional.empty();
  }

  /**
   * Returns the bytes that select the shard of a key. Without a declaration, the key is a text.
   *
   * @param types the description of the service; may be empty
   * @throws IllegalArgumentException if the word does not have the type of the keys
   */
  public static byte[] bytesOf(String types, String word) {
    ShardKey.Type type = declaredIn(types).map(ShardKey::type).orElse(ShardKey.Type.TEXT);
    try {
      return type.bytesOf(
          switch (type) {
            case TEXT -> word;
            case BYTES -> Base64.getDecoder().decode(word);
            case INTEGER -> Long.valueOf(word);
            case UUID -> UUID.fromString(word);
          });
    } catch (IllegalArgumentException otherType) {
      throw new IllegalArgumentException(
          String.format(
              "The keys have the type %s%s; got \"%s\"",
              type, type == ShardKey.Type.BYTES ? ", in Base64" : "", word),
          otherType);
    }
  }

  /** Returns the word for the bytes of a key. */
  public static String wordOf(ShardKey.Type type, byte[] key) {
    return type.wordOf(key);
  }
}

package io.github.skywalker.machine.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.ShardKey;
import io.github.skywalker.api.typed.RefusedException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The entries that one call of a machine may use. The methods take stored keys, and throw {@link
 * RefusedException} for others. Their texts are outputs, so all releases must agree on them.
 */
sealed interface KeyScope {
  /** The scope in a service without a key. */
  KeyScope ALL = new OfGroup(null, ShardKey.Type.TEXT);

  /** Returns the key of the call; null if it has none. */
  byte @Nullable [] key();

  /** Checks an entry that is read or deleted. */
  void require(byte[] stored);

  /** Checks an entry that is stored. */
  void requireWrite(byte[] stored);

  /** Checks the bounds of a range. The result does not depend on the rows that exist. */
  void requireRange(byte[] from, byte[] to);

  /**
   * The scope of a call without a key. It stores nothing for the keys of other shards.
   *
   * @param shard null if the group has all keys
   */
  record OfGroup(@Nullable Shard shard, ShardKey.Type type) implements KeyScope {
    @Override
    public byte @Nullable [] key() {
      return null;
    }

    @Override
    public void require(byte[] stored) {}

    @Override
    public void requireWrite(byte[] stored) {
      if (shard != null) {
        requireOwn(StoredKeys.keyOf(stored));
      }
    }

    @Override
    public void requireRange(byte[] from, byte[] to) {}

    boolean owns(byte[] key) {
      return shard == null || Shard.indexOf(key, shard.count()) == shard.index();
    }

    void requireOwn(byte[] key) {
      if (shard != null && !owns(key)) {
        throw refusal(
            quote(type, key)
                + " belongs to "
                + Shard.of(shard.name(), shard.count(), key).group()
                + ", and not to "
                + shard.group()
                + ". Let the service find the shard, with call or query of its ServiceShards");
      }
    }
  }

  /**
   * The scope of a call with a key.
   *
   * @param field the key as the first field of its entries
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record OfKey(ShardKey.Type type, byte[] key, byte[] field) implements KeyScope {
    OfKey(ShardKey.Type type, byte[] key) {
      this(type, key, StoredKeys.field(type, key));
    }

    @Override
    public void require(byte[] stored) {
      if (!contains(stored, false)) {
        throw refusal(
            "a call with the key "
                + quote(type, key)
                + " has used the key "
                + quote(type, StoredKeys.keyOf(stored))
                + " in \""
                + nameOf(stored)
                + "\". Send a message to that key");
      }
    }

    @Override
    public void requireWrite(byte[] stored) {
      require(stored);
    }

    @Override
    public void requireRange(byte[] from, byte[] to) {
      if (!(contains(from, false) && contains(to, true)) && Layout.isBefore(from, to)) {
        throw refusal(
            "a call with the key "
                + quote(type, key)
                + " has used a range of \""
                + nameOf(from)
                + "\" that can have rows of other keys. Begin the range with prefix(key)");
      }
    }

    /** After the field, 0xFF continues a longer text, unless it ends the bound of a range. */
    private boolean contains(byte[] stored, boolean isEnd) {
      int start = StoredKeys.startOfFields(stored);
      int end = start + field.length;
      return end <= stored.length
          && Arrays.equals(stored, start, end, field, 0, field.length)
          && (end == stored.length
              || stored[end] != (byte) 0xFF
              || (isEnd && end + 1 == stored.length));
    }

    /** Omits the version of a form, which can differ between two releases. */
    private static String nameOf(byte[] stored) {
      return Layout.nameOf(stored).replaceFirst("@.*", "");
    }
  }

  private static RefusedException refusal(String text) {
    return new RefusedException(RefusedException.WRONG_KEY + text);
  }

  /** Returns the start of a key as one line of text. */
  static String quote(ShardKey.Type type, byte[] key) {
    byte[] start = Arrays.copyOf(key, Math.min(key.length, 100));
    String text =
        type == ShardKey.Type.BYTES ? HexFormat.of().formatHex(start) : new String(start, UTF_8);
    return '"' + text.replaceAll("\\p{Cntrl}", "?") + (start.length < key.length ? "…\"" : "\"");
  }
}

package io.github.skywalker.examples.journey.rdb;

import java.io.IOException;

/**
 * Finds the end of a value by its counts and lengths alone. It does not look into strings, so it
 * also passes a value whose content {@link ValueReader} refuses.
 */
final class ValueSkipper {

  private static final int ID_BYTES = 2 * Long.BYTES;

  private final RdbInput in;
  private final int version;

  ValueSkipper(RdbInput in, int version) {
    this.in = in;
    this.version = version;
  }

  void skip(int type) throws IOException {
    ValueReader.requireKnownIn(version, type);
    switch (type) {
      case RdbCodes.STRING,
          RdbCodes.LIST_ZIPLIST,
          RdbCodes.SET_INTSET,
          RdbCodes.SET_LISTPACK,
          RdbCodes.ZSET_ZIPLIST,
          RdbCodes.ZSET_LISTPACK,
          RdbCodes.HASH_ZIPMAP,
          RdbCodes.HASH_ZIPLIST,
          RdbCodes.HASH_LISTPACK ->
          in.skipStoredString();
      case RdbCodes.LIST, RdbCodes.LIST_OF_ZIPLISTS, RdbCodes.SET -> items(0, 1, 0);
      case RdbCodes.LIST_OF_LISTPACKS -> items(1, 1, 0);
      case RdbCodes.ZSET -> items(0, 1, Double.BYTES);
      case RdbCodes.ZSET_WITH_TEXT -> scoresAsText();
      case RdbCodes.HASH -> items(0, 2, 0);
      case RdbCodes.VALKEY_EXPIRING_HASH -> items(0, 2, Long.BYTES);
      case RdbCodes.EXPIRING_HASH -> {
        in.skip(Long.BYTES);
        items(1, 2, 0);
      }
      case RdbCodes.EXPIRING_HASH_LISTPACK -> {
        in.skip(Long.BYTES);
        in.skipStoredString();
      }
      case RdbCodes.MODULE -> {
        in.number();
        ValueReader.skipModuleData(in);
      }
      default -> stream(type);
    }
  }

  /** Skips a count, and as many items, each with these parts in this order. */
  private void items(int numbers, int strings, int bytes) throws IOException {
    for (long left = in.count(); left > 0; left--) {
      numbers(numbers);
      for (int i = 0; i < strings; i++) {
        in.skipStoredString();
      }
      in.skip(bytes);
    }
  }

  private void numbers(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      in.number();
    }
  }

  private void scoresAsText() throws IOException {
    for (long left = in.count(); left > 0; left--) {
      in.skipStoredString();
      int length = in.unsignedByte();
      in.skip(length < 253 ? length : 0); // The higher values are NaN and the infinities.
    }
  }

  /** {@link StreamReader} names the parts. */
  private void stream(int type) throws IOException {
    if (!ValueReader.isStream(type)) {
      throw ValueReader.unknown(type);
    }
    items(0, 2, 0);
    numbers(type == RdbCodes.STREAM_1 ? 3 : 8);
    for (long groups = in.count(); groups > 0; groups--) {
      in.skipStoredString();
      numbers(type == RdbCodes.STREAM_1 ? 2 : 3);
      for (long pending = in.count(); pending > 0; pending--) {
        in.skip(ID_BYTES + Long.BYTES);
        in.number();
      }
      for (long consumers = in.count(); consumers > 0; consumers--) {
        in.skipStoredString();
        in.skip(type >= RdbCodes.STREAM_3 ? 2 * Long.BYTES : Long.BYTES);
        items(0, 0, ID_BYTES);
      }
      if (type >= RdbCodes.STREAM_5) {
        items(0, 0, ID_BYTES);
      }
    }
    if (type >= RdbCodes.STREAM_4) {
      StreamReader.skipProducers(in);
    }
  }
}

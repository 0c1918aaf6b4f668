package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys of the records in format 1; {@link Layout} adds those of later formats. The first byte
 * is a letter for the type of the record.
 */
public final class RecordKeys {

  private static final byte DATA = 'd';

  private RecordKeys() {}

  /** Returns the key of the record that holds the value of a client's key. */
  public static byte[] data(byte[] key) {
    return ByteBuffer.allocate(1 + key.length).put(DATA).put(key).array();
  }

  /** Returns the client's key from the key of its record. */
  public static byte[] keyOf(byte[] data) {
    return Arrays.copyOfRange(data, 1, data.length);
  }

  public static boolean isData(byte[] key) {
    return key.length > 0 && key[0] == DATA;
  }
}

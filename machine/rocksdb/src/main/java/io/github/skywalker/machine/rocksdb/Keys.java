package io.github.skywalker.machine.rocksdb;

import java.util.Arrays;
import java.util.zip.CRC32C;

/** The order of keys: by their unsigned bytes, and a prefix before all keys that begin with it. */
final class Keys {

  private Keys() {}

  static boolean isBefore(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }

  /** Unlike {@link Arrays#hashCode}, it rarely collides for keys that end with a counter. */
  static int hash(byte[] key) {
    CRC32C crc = new CRC32C();
    crc.update(key, 0, key.length);
    return (int) crc.getValue();
  }

  /** Returns the key that immediately follows a key. */
  static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }
}

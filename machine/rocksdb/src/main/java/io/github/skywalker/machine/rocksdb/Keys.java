package io.github.skywalker.machine.rocksdb;

import java.util.Arrays;

/** The order of keys: by their unsigned bytes, and a prefix before all keys that begin with it. */
final class Keys {

  private Keys() {}

  static boolean isBefore(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }

  /** Returns the key that immediately follows a key. */
  static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }
}

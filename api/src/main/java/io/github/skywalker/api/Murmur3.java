package io.github.skywalker.api;

/** Austin Appleby's {@code MurmurHash3_x86_32} with the seed 0. Stored data depends on it. */
final class Murmur3 {
  private Murmur3() {}

  static int hash(byte[] bytes) {
    int hash = 0;
    int tail = bytes.length & ~3;
    for (int block = 0; block < tail; block += 4) {
      hash ^= scramble(littleEndian(bytes, block, block + 4));
      hash = Integer.rotateLeft(hash, 13) * 5 + 0xe6546b64;
    }
    hash ^= scramble(littleEndian(bytes, tail, bytes.length));
    hash ^= bytes.length;
    hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
    hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
    return hash ^ (hash >>> 16);
  }

  private static int scramble(int block) {
    return Integer.rotateLeft(block * 0xcc9e2d51, 15) * 0x1b873593;
  }

  private static int littleEndian(byte[] bytes, int from, int to) {
    int number = 0;
    for (int i = to - 1; i >= from; i--) {
      number = (number << 8) | (bytes[i] & 0xff);
    }
    return number;
  }
}

package io.github.skywalker.examples.journey.rdb;

/** The checksum of files and payloads: the reflected CRC-64 with the polynomial of Jones. */
final class Crc64 {

  private static final long POLYNOMIAL = Long.reverse(0xad93d23594c935a9L);
  private static final long[] TABLE = table();

  private long value;

  void update(byte[] array, int offset, int length) {
    long crc = value;
    for (int i = offset; i < offset + length; i++) {
      crc = TABLE[((int) crc ^ array[i]) & 0xff] ^ (crc >>> 8);
    }
    value = crc;
  }

  long value() {
    return value;
  }

  private static long[] table() {
    long[] table = new long[256];
    for (int i = 0; i < table.length; i++) {
      long crc = i;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 1) == 0 ? crc >>> 1 : (crc >>> 1) ^ POLYNOMIAL;
      }
      table[i] = crc;
    }
    return table;
  }
}

package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;

/** Encodes non-negative integers with seven bits in each byte, the lowest bits first. */
public final class Varint {

  private Varint() {}

  public static int length(int value) {
    return value == 0 ? 1 : (38 - Integer.numberOfLeadingZeros(value)) / 7;
  }

  public static void put(ByteBuffer to, int value) {
    int rest = value;
    while (rest >= 0x80) {
      to.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    to.put((byte) rest);
  }

  public static void put(ByteChunks to, int value) {
    int rest = value;
    while (rest >= 0x80) {
      to.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    to.put((byte) rest);
  }

  public static int get(ByteBuffer from) {
    long value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      byte next = from.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return checked(value);
      }
    }
    throw new IllegalArgumentException("An encoded length has more than five bytes");
  }

  private static int checked(long value) {
    if (value > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("The length " + value + " is too large");
    }
    return (int) value;
  }
}

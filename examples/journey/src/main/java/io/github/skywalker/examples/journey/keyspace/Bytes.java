package io.github.skywalker.examples.journey.keyspace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A byte string as the key of a map. It is comparable, so that a HashMap stays fast when hash codes
 * collide.
 */
public record Bytes(byte[] array) implements Comparable<Bytes> {

  /** The empty byte string. */
  @SuppressWarnings("MutablePublicArray") // has no elements
  public static final byte[] EMPTY = {};

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  static int getInt(byte[] from, int offset) {
    return (int) INTS.get(from, offset);
  }

  static void putInt(byte[] to, int offset, int value) {
    INTS.set(to, offset, value);
  }

  static long getLong(byte[] from, int offset) {
    return (long) LONGS.get(from, offset);
  }

  /** Converts each character to one byte. */
  public static byte[] of(String text) {
    return text.getBytes(ISO_8859_1);
  }

  /** Converts each byte to one character. */
  public static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(array, other.array);
  }
}

package io.github.skywalker.examples.journey.keyspace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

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

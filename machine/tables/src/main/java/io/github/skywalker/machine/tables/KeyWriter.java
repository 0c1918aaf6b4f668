package io.github.skywalker.machine.tables;

import io.github.skywalker.api.typed.RefusedException;
import java.util.Arrays;

/**
 * Writes the fields of a key, so that the unsigned bytes of keys sort like their fields. Each field
 * begins with a tag below 0xFF, and its end can be found without its type.
 */
final class KeyWriter {
  /** It decides which commands are refused, so all releases must agree on it. */
  static final int MAX_BYTES = 16 << 10;

  /** The tag of the integer 0. Other integers add or subtract the number of their bytes. */
  static final int ZERO = 0x14;

  /** The highest version of the constants that were written. */
  int version;

  private byte[] bytes;
  private int size;

  KeyWriter(byte[] prefix) {
    bytes = Arrays.copyOf(prefix, prefix.length + 48);
    size = prefix.length;
  }

  void put(int value) {
    if (size == bytes.length) {
      if (size >= MAX_BYTES) {
        throw new RefusedException("A key exceeds 16 KiB; use a shorter one");
      }
      bytes = Arrays.copyOf(bytes, Math.min(MAX_BYTES, 2 * size));
    }
    bytes[size++] = (byte) value;
  }

  void putFixed(long value, int length) {
    for (int shift = 8 * (length - 1); shift >= 0; shift -= 8) {
      put((int) (value >>> shift));
    }
  }

  void putInteger(long value) {
    int length = (Long.SIZE + 7 - Long.numberOfLeadingZeros(value < 0 ? ~value | 1 : value)) / 8;
    put(value < 0 ? ZERO - length : ZERO + length);
    putFixed(value, length);
  }

  /** Writes a byte of a field that ends with 0. */
  void putEscaped(int value) {
    put(value);
    if (value == 0) {
      put(0xFF);
    }
  }

  /** Writes UTF-8 without an end. A lone surrogate counts as a code point, so no text is lost. */
  void putText(String text) {
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      i += Character.charCount(point);
      if (point < 0x80) {
        putEscaped(point);
      } else {
        int following = point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
        put((0xFF80 >> following) | (point >> (6 * following)));
        for (int shift = 6 * (following - 1); shift >= 0; shift -= 6) {
          put(0x80 | ((point >> shift) & 0x3F));
        }
      }
    }
  }

  byte[] toBytes() {
    return Arrays.copyOf(bytes, size);
  }
}

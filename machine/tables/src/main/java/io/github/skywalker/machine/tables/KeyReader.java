package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;

/** Reads the fields that a {@link KeyWriter} has written. Throws if the bytes do not fit. */
final class KeyReader {
  private final byte[] bytes;
  private int position;

  KeyReader(byte[] bytes, int position) {
    this.bytes = bytes;
    this.position = position;
  }

  int position() {
    return position;
  }

  boolean hasMore() {
    return position < bytes.length;
  }

  int next() {
    checkArgument(hasMore(), "it has fewer fields");
    return bytes[position++] & 0xFF;
  }

  void expect(int tag) {
    checkArgument(next() == tag, "a field has another type");
  }

  long fixed(int length) {
    long value = 0;
    for (int i = 0; i < length; i++) {
      value = value << 8 | next();
    }
    return value;
  }

  long integer() {
    int length = next() - KeyWriter.ZERO;
    checkArgument(Math.abs(length) <= Long.BYTES, "a field has another type");
    long value = fixed(Math.abs(length));
    return length < 0 && length > -Long.BYTES ? value | (-1L << (-8 * length)) : value;
  }

  /** Returns the next byte of a field that ends with 0, or -1 at its end. */
  private int nextEscaped() {
    int value = next();
    if (value != 0) {
      return value;
    } else if (hasMore() && bytes[position] == (byte) 0xFF) {
      position++;
      return 0;
    }
    return -1;
  }

  byte[] escapedBytes() {
    ByteArrayOutputStream field = new ByteArrayOutputStream();
    for (int value = nextEscaped(); value >= 0; value = nextEscaped()) {
      field.write(value);
    }
    return field.toByteArray();
  }

  String text() {
    int start = position;
    while (hasMore() && bytes[position] > 0) {
      position++;
    }
    String ascii = new String(bytes, start, position - start, ISO_8859_1);
    int first = nextEscaped();
    return first < 0 ? ascii : ascii + restOfText(first);
  }

  private String restOfText(int firstByte) {
    StringBuilder text = new StringBuilder();
    for (int first = firstByte; first >= 0; first = nextEscaped()) {
      int following = first < 0x80 ? 0 : first < 0xE0 ? 1 : first < 0xF0 ? 2 : 3;
      int point = following == 0 ? first : first & (0x3F >> following);
      for (int i = 0; i < following; i++) {
        point = point << 6 | (next() & 0x3F);
      }
      text.appendCodePoint(point);
    }
    return text.toString();
  }
}

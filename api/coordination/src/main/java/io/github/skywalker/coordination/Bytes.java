package io.github.skywalker.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Writes the fields of a command, an answer or a checkpoint. The static methods read them. */
final class Bytes {
  private ByteBuffer buffer = ByteBuffer.allocate(64);

  private ByteBuffer room(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer = ByteBuffer.allocate(2 * buffer.position() + bytes).put(buffer.flip());
    }
    return buffer;
  }

  Bytes tag(int value) {
    room(1).put((byte) value);
    return this;
  }

  Bytes flag(boolean value) {
    return tag(value ? 1 : 0);
  }

  Bytes number(long value) {
    room(Long.BYTES).putLong(value);
    return this;
  }

  Bytes array(byte[] value) {
    room(Integer.BYTES + value.length).putInt(value.length).put(value);
    return this;
  }

  Bytes text(String value) {
    return array(value.getBytes(UTF_8));
  }

  int size() {
    return buffer.position();
  }

  byte[] toArray() {
    return Arrays.copyOf(buffer.array(), size());
  }

  static boolean flag(ByteBuffer in) {
    return in.get() != 0;
  }

  static byte[] array(ByteBuffer in) {
    int length = in.getInt();
    check(length >= 0 && length <= in.remaining(), "a field exceeds its message");
    byte[] value = new byte[length];
    in.get(value);
    return value;
  }

  static String text(ByteBuffer in) {
    return new String(array(in), UTF_8);
  }

  /** Returns a text of a user in UTF-8, or throws an exception that names it. */
  static byte[] encode(String what, String text, int maxBytes) {
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length > maxBytes) {
      throw new IllegalArgumentException(
          what + " may have " + maxBytes + " bytes in UTF-8; got " + bytes.length);
    } else if (!new String(bytes, UTF_8).equals(text)) {
      throw new IllegalArgumentException(what + " must be valid Unicode; it has half a character");
    }
    return bytes;
  }

  static void check(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}

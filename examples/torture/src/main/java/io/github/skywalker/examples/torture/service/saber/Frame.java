package io.github.skywalker.examples.torture.service.saber;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Encodes the fields of a message in the protocol of ZooKeeper. */
final class Frame {

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  Frame putInt(int number) {
    bytes.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    return this;
  }

  Frame putLong(long number) {
    return putInt((int) (number >> 32)).putInt((int) number);
  }

  Frame putBoolean(boolean value) {
    bytes.write(value ? 1 : 0);
    return this;
  }

  Frame putText(String text) {
    putInt(text.length());
    bytes.writeBytes(text.getBytes(ISO_8859_1));
    return this;
  }

  Frame put(Frame fields) {
    bytes.writeBytes(fields.toArray());
    return this;
  }

  int size() {
    return bytes.size();
  }

  byte[] toArray() {
    return bytes.toByteArray();
  }

  /** Decodes a string or a buffer. A missing one is empty. */
  static String getText(ByteBuffer fields) {
    byte[] text = new byte[Math.max(0, fields.getInt())];
    fields.get(text);
    return new String(text, ISO_8859_1);
  }
}

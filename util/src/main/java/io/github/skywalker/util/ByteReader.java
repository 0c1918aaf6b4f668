package io.github.skywalker.util;

import java.nio.BufferUnderflowException;

/**
 * Reads the bytes of a {@link ByteWriter}. Reading beyond the end of the array throws a {@link
 * BufferUnderflowException}. Not thread-safe.
 */
public final class ByteReader {

  private final byte[] bytes;
  private int position;

  public ByteReader(byte[] bytes, int position) {
    this.bytes = bytes;
    this.position = position;
  }

  /** Returns the index of the next byte. */
  public int position() {
    return position;
  }

  public int remaining() {
    return bytes.length - position;
  }

  public boolean hasRemaining() {
    return position < bytes.length;
  }

  /** Passes over some bytes, and returns the index of the first one. */
  public int skip(int count) {
    if (count > remaining()) {
      throw new BufferUnderflowException();
    }
    position += count;
    return position - count;
  }

  public byte get() {
    return bytes[skip(1)];
  }

  public int getInt() {
    int at = skip(Integer.BYTES);
    return bytes[at] << 24
        | (bytes[at + 1] & 0xFF) << 16
        | (bytes[at + 2] & 0xFF) << 8
        | (bytes[at + 3] & 0xFF);
  }

  public long getLong() {
    return (long) getInt() << Integer.SIZE | Integer.toUnsignedLong(getInt());
  }
}

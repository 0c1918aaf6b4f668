package io.github.skywalker.util;

/**
 * Fills an array from its beginning, with big-endian numbers. It takes the JIT compiler a fraction
 * of the time of a {@code ByteBuffer}. Not thread-safe.
 */
public final class ByteWriter {

  private final byte[] bytes;
  private int position;

  /** Creates a writer. Writing beyond the array throws an {@link IndexOutOfBoundsException}. */
  public ByteWriter(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns the number of bytes that were written. */
  public int position() {
    return position;
  }

  /** Leaves out bytes that the caller fills, and returns the index of the first one. */
  public int skip(int length) {
    position += length;
    return position - length;
  }

  public void put(byte value) {
    bytes[position++] = value;
  }

  public void put(byte[] source, int offset, int length) {
    System.arraycopy(source, offset, bytes, position, length);
    position += length;
  }

  public void putInt(int value) {
    int at = position;
    bytes[at] = (byte) (value >>> 24);
    bytes[at + 1] = (byte) (value >>> 16);
    bytes[at + 2] = (byte) (value >>> 8);
    bytes[at + 3] = (byte) value;
    position = at + Integer.BYTES;
  }

  public void putLong(long value) {
    putInt((int) (value >>> Integer.SIZE));
    putInt((int) value);
  }

  /** Writes seven bits in each byte, the lowest bits first. */
  public void putVarint(long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      bytes[position++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[position++] = (byte) rest;
  }
}

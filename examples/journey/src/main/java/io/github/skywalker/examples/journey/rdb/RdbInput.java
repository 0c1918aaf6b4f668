package io.github.skywalker.examples.journey.rdb;

import static io.github.skywalker.examples.journey.rdb.RdbException.require;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import java.io.IOException;

/** Reads the numbers and strings of the format from a sequence of bytes with a known length. */
final class RdbInput {

  /**
   * The limit for a field with its value, and for a stream entry. With a key, they fit a command.
   */
  static final int ITEM_BYTES = DataLimits.VALUE_BYTES + 512;

  private static final int BUFFER_BYTES = 16 << 10;
  private static final String TOO_SHORT = "the data ends too early";

  /** The first byte of a length that has 32 or 64 bits, and that of a compressed string. */
  static final int LENGTH_32 = 0x80;

  static final int LENGTH_64 = 0x81;
  private static final int COMPRESSED = 0xc3;

  /** The first byte of a string that is stored as an integer of 8 bits; 16 and 32 bits follow. */
  static final int INTEGER = 0xc0;

  /** Supplies the bytes. */
  interface Source {
    /** Fills the whole range. */
    void fill(byte[] into, int offset, int length) throws IOException;
  }

  /** Learns about the input. Its methods may end the reading with an exception. */
  interface Listener {
    /** Announces that a compressed string with this length will be expanded. */
    void expands(long bytes);

    /** Reports content that journey cannot store. The rest of the value is meaningless. */
    void unsupported(String content);
  }

  private final Source source;
  private final Listener listener;
  private final byte[] buffer;
  private int next;
  private int end;

  /** The bytes that the source still has. */
  private long unread;

  RdbInput(Source source, long length, Listener listener) {
    this.source = source;
    this.listener = listener;
    this.buffer = new byte[(int) Math.min(length, BUFFER_BYTES)];
    this.unread = length;
  }

  /** Reads the beginning of an array. */
  RdbInput(byte[] array, int length, Listener listener) {
    this.source = (into, offset, count) -> {};
    this.listener = listener;
    this.buffer = array;
    this.end = length;
  }

  long remaining() {
    return unread + end - next;
  }

  void unsupported(String content) {
    listener.unsupported(content);
  }

  int peek() throws IOException {
    if (next == end) {
      refill();
    }
    return buffer[next] & 0xff;
  }

  int unsignedByte() throws IOException {
    int value = peek();
    next++;
    return value;
  }

  private void refill() throws IOException {
    require(unread > 0, TOO_SHORT);
    int count = (int) Math.min(unread, buffer.length);
    source.fill(buffer, 0, count);
    unread -= count;
    next = 0;
    end = count;
  }

  void fill(byte[] into, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      peek();
      int count = Math.min(length - done, end - next);
      System.arraycopy(buffer, next, into, offset + done, count);
      next += count;
      done += count;
    }
  }

  void skip(long length) throws IOException {
    for (long left = available(length); left > 0; ) {
      peek();
      int count = (int) Math.min(left, end - next);
      next += count;
      left -= count;
    }
  }

  private long available(long length) throws RdbException {
    require(length >= 0 && length <= remaining(), TOO_SHORT);
    return length;
  }

  /** Reads bytes. More than the longest element are skipped, and reported as unsupported. */
  byte[] bytes(long length) throws IOException {
    if (available(length) > DataLimits.VALUE_BYTES) {
      unsupported(tooLong("an element", length));
      skip(length);
      return Bytes.EMPTY;
    }
    byte[] bytes = new byte[(int) length];
    fill(bytes, 0, bytes.length);
    return bytes;
  }

  static String tooLong(String noun, long length) {
    return noun + " of " + length + " bytes (at most " + DataLimits.VALUE_BYTES + " are allowed)";
  }

  /** Reads an unsigned number whose lowest byte comes first. */
  long littleEndian(int bytes) throws IOException {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (long) unsignedByte() << (8 * i);
    }
    return value;
  }

  /** Like {@link #littleEndian}, for a number with a sign. */
  long signed(int bytes) throws IOException {
    int unused = Long.SIZE - 8 * bytes;
    return (littleEndian(bytes) << unused) >> unused;
  }

  long bigEndian(int bytes) throws IOException {
    return Long.reverseBytes(littleEndian(bytes)) >>> (Long.SIZE - 8 * bytes);
  }

  /** Reads a number in the encoding of lengths. It can use all 64 bits. */
  long number() throws IOException {
    int first = unsignedByte();
    if (first < LENGTH_32) {
      return first < 0x40 ? first : ((first & 0x3f) << 8) | unsignedByte();
    }
    require(first <= LENGTH_64, "a length has an unknown encoding");
    return bigEndian(first == LENGTH_32 ? Integer.BYTES : Long.BYTES);
  }

  /** Reads the number of the following items, each of which has at least one byte. */
  long count() throws IOException {
    return available(number());
  }

  /** Reads a string, with the limit of {@link #bytes}. */
  byte[] string() throws IOException {
    if (peek() < INTEGER) {
      return bytes(number());
    }
    RdbInput content = openString();
    return content.bytes(content.remaining());
  }

  void skipString() throws IOException {
    RdbInput content = openString();
    content.skip(content.remaining());
  }

  /** Like {@link #skipString}, without expanding a compressed string. */
  void skipStoredString() throws IOException {
    if (peek() == COMPRESSED) {
      unsignedByte();
      long compressed = number();
      number();
      skip(compressed);
    } else {
      skipString();
    }
  }

  /** Returns the content of a string, which must be read to its end before this input continues. */
  RdbInput openString() throws IOException {
    if (peek() < INTEGER) {
      return new RdbInput(this::fill, count(), listener);
    }
    int first = unsignedByte();
    if (first < COMPRESSED) {
      byte[] digits = digits(signed(1 << (first - INTEGER)));
      return new RdbInput(digits, digits.length, listener);
    }
    require(first == COMPRESSED, "a string has an unknown encoding");
    long compressed = number();
    long length = number();
    Lzf content = new Lzf(new RdbInput(this::fill, available(compressed), listener), length);
    listener.expands(length);
    return new RdbInput(content, length, listener);
  }

  static byte[] digits(long value) {
    return Bytes.of(Long.toString(value));
  }
}

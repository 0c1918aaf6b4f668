package io.github.skywalker.examples.journey.rdb;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.StreamId;

/** Writes the numbers and strings of the format into memory, and counts the items they form. */
final class RdbOutput {

  private ByteChunks bytes = new ByteChunks();
  private long items;

  ByteChunks bytes() {
    return bytes;
  }

  long items() {
    return items;
  }

  /** Counts an item, which the caller writes next. */
  RdbOutput item() {
    items++;
    return this;
  }

  RdbOutput unsignedByte(int value) {
    bytes.put((byte) value);
    return this;
  }

  RdbOutput littleEndian(long value, int length) {
    for (int i = 0; i < length; i++) {
      bytes.put((byte) (value >>> (8 * i)));
    }
    return this;
  }

  RdbOutput bigEndian(long value, int length) {
    return littleEndian(Long.reverseBytes(value << (Long.SIZE - 8 * length)), length);
  }

  /** Writes a number in the encoding of lengths. */
  RdbOutput number(long value) {
    if (value >>> 6 == 0) {
      return unsignedByte((int) value);
    } else if (value >>> 14 == 0) {
      return bigEndian(0x4000 | value, 2);
    } else if (value >>> 32 == 0) {
      return unsignedByte(RdbInput.LENGTH_32).bigEndian(value, Integer.BYTES);
    }
    return unsignedByte(RdbInput.LENGTH_64).bigEndian(value, Long.BYTES);
  }

  RdbOutput raw(byte[] content) {
    bytes.put(content, 0, content.length);
    return this;
  }

  /** Writes a string, without compression. */
  RdbOutput string(byte[] content) {
    return number(content.length).raw(content);
  }

  RdbOutput id(StreamId id) {
    return number(id.millis()).number(id.sequence());
  }

  RdbOutput rawId(StreamId id) {
    return bigEndian(id.millis(), Long.BYTES).bigEndian(id.sequence(), Long.BYTES);
  }

  /** Appends the bytes of another output, which is empty afterwards. */
  RdbOutput take(RdbOutput other) {
    other.moveTo(bytes::put);
    return this;
  }

  /** Like {@link #take}, with the number of the items first. */
  RdbOutput takeCounted(RdbOutput other) {
    return number(other.items).take(other);
  }

  /**
   * Passes the bytes to a sink and frees them meanwhile, so that they are never in memory twice.
   */
  void moveTo(ByteChunks.Sink sink) {
    int step = 1 << 20;
    for (int from = 0; from < bytes.size(); from += step) {
      bytes.freeBefore(from);
      bytes.copy(from, Math.min(bytes.size(), from + step), sink);
    }
    bytes = new ByteChunks();
    items = 0;
  }
}

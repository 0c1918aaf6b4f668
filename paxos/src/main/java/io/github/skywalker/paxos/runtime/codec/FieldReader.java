package io.github.skywalker.paxos.runtime.codec;

import com.google.protobuf.WireFormat;
import java.util.Arrays;

/**
 * Reads the fields of a message of Protocol Buffers in an expected order. Field numbers are below
 * 16. If the message has any other layout, the results are arbitrary, and {@link #isComplete}
 * returns false.
 */
final class FieldReader {
  private final byte[] bytes;
  private final int end;
  private int at;
  private boolean differs;

  FieldReader(byte[] bytes, int offset, int length) {
    this.bytes = bytes;
    this.at = offset;
    this.end = offset + length;
  }

  /** The number of the next field; 0 at the end. */
  int nextField() {
    return at < end ? (bytes[at] & 0xFF) >>> 3 : 0;
  }

  /** Reads a field of the type int32 or int64. */
  long number(int field) {
    return read(field << 3 | WireFormat.WIRETYPE_VARINT);
  }

  /** Begins to read a nested message, and returns its end for {@link #leave}. */
  long enter(int field) {
    long length = read(field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
    return at + length;
  }

  /** Ends a nested message. */
  void leave(long itsEnd) {
    differs |= at != itsEnd;
  }

  /** Begins to read a field that reaches to the end of the whole message. */
  void enterLast(int field) {
    if (enter(field) != end) {
      differs = true;
    }
  }

  /** Returns a copy of the remaining bytes. */
  byte[] rest() {
    int from = differs ? end : at;
    at = end;
    return Arrays.copyOfRange(bytes, from, end);
  }

  /** Whether the message consists of exactly the fields that were read. */
  boolean isComplete() {
    return !differs && at == end;
  }

  private long read(int tag) {
    if (at < end && bytes[at++] == tag) {
      long number = 0;
      // Reads at most nine bytes. A negative number has ten, so isComplete() returns false.
      for (int shift = 0; shift < Long.SIZE - 1 && at < end; shift += 7) {
        byte next = bytes[at++];
        number |= (long) (next & 0x7F) << shift;
        if (next >= 0) {
          return number;
        }
      }
    }
    differs = true;
    return 0;
  }
}

package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;

/** The ID of an entry of a stream. Both numbers are unsigned. */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
  public static final StreamId ZERO = new StreamId(0, 0);
  public static final StreamId MAX = new StreamId(-1, -1);

  static final int BYTES = 2 * Long.BYTES;

  static StreamId at(byte[] data, int offset) {
    return new StreamId(Bytes.getLong(data, offset), Bytes.getLong(data, offset + Long.BYTES));
  }

  static StreamId read(ByteBuffer from) {
    return new StreamId(from.getLong(), from.getLong());
  }

  ByteBuffer writeTo(ByteBuffer to) {
    return to.putLong(millis).putLong(sequence);
  }

  /** Returns the next higher ID; {@link #ZERO} after {@link #MAX}. */
  public StreamId next() {
    return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
  }

  /** Returns the next lower ID; {@link #MAX} before {@link #ZERO}. */
  public StreamId previous() {
    return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
  }

  public boolean isAfter(StreamId other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(StreamId other) {
    return millis == other.millis
        ? Long.compareUnsigned(sequence, other.sequence)
        : Long.compareUnsigned(millis, other.millis);
  }

  /** Returns the form that clients use, such as {@code 1700000000000-0}. */
  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}

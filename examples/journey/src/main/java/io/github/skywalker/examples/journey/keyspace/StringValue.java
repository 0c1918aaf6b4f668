package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A string. Up to {@link #SHORT_BYTES} it is an array in the record of its key. A longer one is a
 * container of pieces, in which a piece of zeros has no record.
 */
public final class StringValue extends Container {
  /** The longest string that is stored as a whole. */
  public static final int SHORT_BYTES = 1 << 20;

  private static final int PIECE_BYTES = 8 << 10;
  private static final byte[] ZEROS = new byte[PIECE_BYTES];

  /** Null for a long string. */
  private byte @Nullable [] whole;

  private int length;

  /** Creates a string from an array, which belongs to the string afterwards. */
  StringValue(Parts parts, byte[] value) {
    super(parts);
    this.length = value.length;
    if (length <= SHORT_BYTES) {
      this.whole = value;
    } else {
      write(0, value);
    }
  }

  /** Creates a long string whose pieces exist already, or are zeros. */
  StringValue(Parts parts, int length) {
    super(parts);
    this.length = length;
  }

  @Override
  public ValueType type() {
    return ValueType.STRING;
  }

  @Override
  public int size() {
    return length;
  }

  /** Returns the array of a short string; null for a long one. */
  byte @Nullable [] whole() {
    return whole;
  }

  /** Returns the string, or the start of a long one, which is too long to be a number as well. */
  public byte[] forNumber() {
    return whole == null ? read(0, PIECE_BYTES) : whole;
  }

  /** Returns a copy of a range. Bytes beyond the end are zeros. */
  public byte[] read(int from, int to) {
    ByteBuffer copy = ByteBuffer.allocate(to - from);
    copy(from, Math.min(to, length), copy::put);
    return copy.array();
  }

  /** Passes a range within the string to a sink, in one or more pieces. */
  public void copy(int from, int to, ByteChunks.Sink sink) {
    if (whole != null && from < to) {
      sink.put(whole, from, to - from);
      return;
    }
    for (int at = from; at < to; ) {
      int count = Math.min(to - at, PIECE_BYTES - at % PIECE_BYTES);
      sink.put(piece(at / PIECE_BYTES), at % PIECE_BYTES, count);
      at += count;
    }
  }

  /** Appends zeros if the string is shorter than {@code least}. */
  public void pad(int least) {
    if (least <= length) {
      return;
    }
    length = least;
    byte[] old = whole;
    if (old != null) {
      whole = least <= SHORT_BYTES ? Arrays.copyOf(old, least) : null;
      if (whole == null) {
        write(0, old);
      }
    }
  }

  /** Replaces bytes within the string. */
  public void write(int offset, byte[] part) {
    if (whole != null) {
      System.arraycopy(part, 0, whole, offset, part.length);
      return;
    }
    for (int done = 0; done < part.length; ) {
      int index = (offset + done) / PIECE_BYTES;
      int start = (offset + done) % PIECE_BYTES;
      int count = Math.min(part.length - done, PIECE_BYTES - start);
      byte[] piece = count == PIECE_BYTES ? new byte[PIECE_BYTES] : piece(index).clone();
      System.arraycopy(part, done, piece, start, count);
      if (!Arrays.equals(piece, ZEROS)) {
        load(index, piece);
      } else if (hasParts()) {
        parts.delete(partKey(Layout.VALUE, index));
      }
      done += count;
    }
  }

  private byte[] piece(int index) {
    return Objects.requireNonNullElse(storedPiece(index), ZEROS);
  }

  private byte @Nullable [] storedPiece(long index) {
    return hasParts() ? parts.get(partKey(Layout.VALUE, index)) : null;
  }

  @Override
  long endPosition() {
    return length;
  }

  @Override
  int contentBytes() {
    return 0;
  }

  @Override
  void encodeContent(ByteBuffer to) {}

  @Override
  int heapBytes() {
    return 0;
  }

  @Override
  boolean visit(long from, ElementVisitor visitor) {
    for (long index = from; index <= (length - 1) / PIECE_BYTES; index++) {
      byte[] piece = storedPiece(index);
      if (piece != null && !visitor.visit(index, piece)) {
        return false;
      }
    }
    return true;
  }

  @Override
  void load(long position, byte[] record) {
    parts.put(partKey(Layout.VALUE, position), record);
  }
}

package io.github.skywalker.api.records;

import static io.github.skywalker.api.records.CborWriter.ARRAY;
import static io.github.skywalker.api.records.CborWriter.BYTES;
import static io.github.skywalker.api.records.CborWriter.DOUBLE;
import static io.github.skywalker.api.records.CborWriter.FALSE;
import static io.github.skywalker.api.records.CborWriter.MAP;
import static io.github.skywalker.api.records.CborWriter.NEGATIVE;
import static io.github.skywalker.api.records.CborWriter.NULL;
import static io.github.skywalker.api.records.CborWriter.ONE_BYTE_FOLLOWS;
import static io.github.skywalker.api.records.CborWriter.POSITIVE;
import static io.github.skywalker.api.records.CborWriter.TEXT;
import static io.github.skywalker.api.records.CborWriter.TRUE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.records.Items.Kind;
import java.util.Arrays;

/**
 * Reads one value of a {@link CborWriter}. It also accepts some other forms of that value, so
 * compare the bytes afterwards, unless it {@link #isExact}. Its methods throw {@link Mismatch}.
 * Thread: one.
 */
final class CborReader {
  /** Stands for malformed bytes in a decoded text. */
  private static final int REPLACEMENT = 0xFFFD;

  final Limits limits;

  /** The fields that are {@link Removed} in this version are dropped. */
  int rowVersion;

  /** Whether fields that this release does not know are dropped, and no error. */
  boolean dropsUnknownFields;

  /** Whether a field was dropped. Sets and maps may then be out of order. */
  boolean hasDropped;

  /** The form of the names that were read so far. */
  CborWriter.Form form = CborWriter.Form.PRESENT;

  private final byte[] bytes;
  private final int end;
  private int position;
  private boolean isInDoubt;
  private int arrays;

  CborReader(byte[] bytes, int start, int end) {
    this(bytes, start, end, Limits.NO_VERSION);
  }

  /** Creates a reader that limits the fields of a version. */
  CborReader(byte[] bytes, int start, int end, int limitedVersion) {
    Limits.checkBytes(end - start);
    this.limits = new Limits(limitedVersion);
    this.bytes = bytes;
    this.position = start;
    this.end = end;
  }

  /** Notes that the value may have other bytes than those that were read. */
  void doubt() {
    isInDoubt = true;
  }

  boolean isInDoubt() {
    return isInDoubt;
  }

  /** Returns whether a writer is known to give the value exactly the bytes of this reader. */
  boolean isExact() {
    return !isInDoubt && isAtEnd();
  }

  boolean isAtEnd() {
    return position == end;
  }

  /** Returns the number of calls of {@link #bytes}, whose results a constructor could change. */
  int arrays() {
    return arrays;
  }

  /** Returns the kind of the next item. */
  Kind peek() {
    int first = first();
    return switch (first >> 5) {
      case POSITIVE, NEGATIVE -> Kind.INTEGER;
      case BYTES -> Kind.BYTES;
      case TEXT -> Kind.TEXT;
      case ARRAY -> Kind.ARRAY;
      case MAP -> Kind.FIELDS;
      default ->
          switch (first) {
            case FALSE, TRUE -> Kind.BOOLEAN;
            case NULL -> Kind.NULL;
            case DOUBLE -> Kind.REAL;
            default -> throw unsupported();
          };
    };
  }

  void nothing() {
    expect(first() == NULL, Kind.NULL);
    position++;
  }

  boolean truth() {
    int first = first();
    expect(first == FALSE || first == TRUE, Kind.BOOLEAN);
    position++;
    return first == TRUE;
  }

  long integer() {
    int type = first() >> 5;
    expect(type <= NEGATIVE, Kind.INTEGER);
    return type == POSITIVE ? head() : ~head();
  }

  /** Reads an array of so many integers. */
  long[] integers(int count) {
    beginTuple(count);
    long[] values = new long[count];
    for (int i = 0; i < count; i++) {
      values[i] = integer();
    }
    end();
    return values;
  }

  double real() {
    expect(first() == DOUBLE, Kind.REAL);
    position++;
    double value = Double.longBitsToDouble(fixed(Long.BYTES));
    isInDoubt |= Double.isNaN(value);
    return value;
  }

  byte[] bytes() {
    int length = length(BYTES, Kind.BYTES);
    position += length;
    arrays++;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  String text() {
    int length = length(TEXT, Kind.TEXT);
    position += length;
    String text = new String(bytes, position - length, length, UTF_8);
    isInDoubt |= text.indexOf(REPLACEMENT) >= 0;
    return text;
  }

  /** Skips the next item if it has exactly these bytes, and returns whether it has done so. */
  boolean skip(byte[] item) {
    boolean isNext =
        item.length <= end - position
            && Arrays.equals(bytes, position, position + item.length, item, 0, item.length);
    position += isNext ? item.length : 0;
    return isNext;
  }

  /** Returns the number of elements. It is within the limits, so the caller may allocate them. */
  int beginArray() {
    int elements = length(ARRAY, Kind.ARRAY);
    limits.enter(elements);
    return elements;
  }

  /** Begins an array of a fixed length. */
  void beginTuple(int expected) {
    int found = beginArray();
    if (found != expected) {
      throw new Mismatch("expected an array of " + expected + " values, and found " + found);
    }
  }

  /** Begins a map, and returns the number of its fields. Each is a text and a value. */
  int beginFields() {
    int fields = length(MAP, Kind.FIELDS);
    limits.enter(fields);
    return fields;
  }

  /** Ends an array or a map. */
  void end() {
    limits.leave();
  }

  private int first() {
    require(1);
    return bytes[position] & 0xFF;
  }

  private void expect(boolean isNext, Kind kind) {
    if (!isNext) {
      throw new Mismatch("expected " + kind.words + ", and found " + peek().words);
    }
  }

  /** Each part takes at least one byte. */
  private int length(int type, Kind kind) {
    expect(first() >> 5 == type, kind);
    long length = head();
    require(length);
    return (int) length;
  }

  private long head() {
    int low = bytes[position++] & 0x1F;
    if (low < ONE_BYTE_FOLLOWS) {
      return low;
    }
    int length = 1 << (low - ONE_BYTE_FOLLOWS);
    long number = length <= Long.BYTES ? fixed(length) : -1;
    if (number < 0) {
      throw unsupported();
    }
    isInDoubt |= number < (length == 1 ? ONE_BYTE_FOLLOWS : 1L << (Byte.SIZE * length / 2));
    return number;
  }

  private long fixed(int length) {
    require(length);
    long number = 0;
    for (int i = 0; i < length; i++) {
      number = (number << 8) | (bytes[position++] & 0xFF);
    }
    return number;
  }

  private void require(long length) {
    if (length > end - position) {
      throw new Mismatch("the bytes end too early");
    }
  }

  private static Mismatch unsupported() {
    return new Mismatch("the bytes use a part of CBOR that no codec writes");
  }
}

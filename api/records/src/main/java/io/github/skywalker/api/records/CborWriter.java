package io.github.skywalker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes one value as CBOR (RFC 8949), with definite lengths, the shortest integers, 64-bit
 * floating-point numbers, and no tags. Its methods throw {@link Mismatch}. Thread: one.
 */
final class CborWriter implements AutoCloseable {
  // The major types.
  static final int POSITIVE = 0;
  static final int NEGATIVE = 1;
  static final int BYTES = 2;
  static final int TEXT = 3;
  static final int ARRAY = 4;
  static final int MAP = 5;

  // The first bytes of other items.
  static final int FALSE = 0xF4;
  static final int TRUE = 0xF5;
  static final int NULL = 0xF6;
  static final int DOUBLE = 0xFB;

  /** A lower number is part of the first byte. This one says that the number is the next byte. */
  static final int ONE_BYTE_FOLLOWS = 24;

  /** How records are written. */
  enum Form {
    PRESENT,
    /** Without the annotations that only the field of a component has. */
    FORMAT_8,
    /** With the values of the fields in place of those of the accessors, for a comparison. */
    FIELDS
  }

  /** An element of a set or a pair of a map, with the item of its key, and its place. */
  record Element(Object key, int start, int end) {}

  private static final Comparator<Element> BY_KEY = (a, b) -> Items.compare(a.key, b.key);

  private static final int MAX_SPARE_BYTES = 8 << 10;

  private static final byte[] NO_BYTES = {};

  /**
   * Holds the buffer of a thread's last writer. An array has no class of the library, so a thread
   * does not keep a class loader.
   */
  private static final ThreadLocal<byte[][]> SPARE =
      ThreadLocal.withInitial(() -> new byte[][] {NO_BYTES});

  final Limits limits;
  final Form form;

  /** The fields that are {@link Removed} in this version are left out. */
  int rowVersion;

  /** Whether a written record has a constructor or an accessor of its own. */
  boolean mayChange;

  private final byte[][] spare = SPARE.get();
  private byte[] bytes = spare[0];
  private int size;
  private int version;

  CborWriter(Form form) {
    this(Limits.NO_VERSION, form);
  }

  /** Creates a writer that limits the fields of a version. */
  CborWriter(int limitedVersion, Form form) {
    this.form = form;
    limits = new Limits(limitedVersion);
    spare[0] = NO_BYTES; // The accessor of a record may use a codec too.
  }

  /** Writes a value or one of its parts. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  void write(Shape shape, @Nullable Object value) {
    if (value != null) {
      shape.write(value, this);
    } else if (shape == Scalars.VOID) {
      nothing();
    } else {
      throw new Mismatch("the value is null; declare an Optional if it may be absent");
    }
  }

  void nothing() {
    fixed(NULL, 0, 0);
  }

  void truth(boolean value) {
    fixed(value ? TRUE : FALSE, 0, 0);
  }

  void integer(long value) {
    head(value < 0 ? NEGATIVE : POSITIVE, value < 0 ? ~value : value);
  }

  /** Writes an array of integers. */
  void integers(long... values) {
    beginArray(values.length);
    for (long value : values) {
      integer(value);
    }
    end();
  }

  /** All kinds of NaN get the same bytes. */
  void real(double value) {
    fixed(DOUBLE, Double.doubleToLongBits(value), Long.BYTES);
  }

  void bytes(byte[] value) {
    head(BYTES, value.length);
    append(value);
  }

  void text(String text) {
    int start = size;
    int length = text.length();
    head(TEXT, length);
    reserve(length);
    byte[] out = bytes;
    int offset = size;
    int allBits = 0;
    for (int i = 0; i < length; i++) {
      char each = text.charAt(i);
      allBits |= each;
      out[offset + i] = (byte) each;
    }
    size += length;
    if (allBits >= 0x80) { // Not ASCII.
      size = start;
      byte[] encoded = wellFormed(text).getBytes(UTF_8);
      head(TEXT, encoded.length);
      append(encoded);
    }
  }

  /** Returns the item of a text. */
  static byte[] encode(String text) {
    try (CborWriter out = new CborWriter(Form.PRESENT)) {
      out.text(text);
      return out.toBytes();
    }
  }

  /** UTF-8 would replace half of a surrogate pair by a question mark. */
  private static String wellFormed(String text) {
    int index = 0;
    while (index < text.length()) {
      int point = text.codePointAt(index);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        throw new Mismatch("the text has half of a surrogate pair at index " + index);
      }
      index += Character.charCount(point);
    }
    return text;
  }

  void beginArray(int elements) {
    limits.enter(elements);
    head(ARRAY, elements);
  }

  /** Begins a map. Each field is a text and a value. */
  void beginFields(int fields) {
    limits.enter(fields);
    head(MAP, fields);
  }

  /** Ends an array or a map. */
  void end() {
    limits.leave();
  }

  /** Returns the item of a key, which is the last value that was written. */
  Object itemOf(@Nullable Object key, int start) {
    return key instanceof String ? key : Items.read(new CborReader(bytes, start, size));
  }

  /** Puts the last values that were written into the order of their keys. */
  void sort(List<Element> elements) {
    if (ascend(elements)) {
      return;
    }
    int start = elements.get(0).start;
    elements.sort(BY_KEY);
    if (!ascend(elements)) { // Equal arrays are different in Java, and would have no fixed order.
      throw new Mismatch("two elements of a set, or two keys of a map, have the same bytes");
    }
    int length = size - start;
    if (length > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, size + length);
    }
    int next = size;
    for (Element each : elements) {
      System.arraycopy(bytes, each.start, bytes, next, each.end - each.start);
      next += each.end - each.start;
    }
    System.arraycopy(bytes, size, bytes, start, length);
  }

  private static boolean ascend(List<Element> elements) {
    for (int i = 1; i < elements.size(); i++) {
      if (Items.compare(elements.get(i - 1).key, elements.get(i).key) >= 0) {
        return false;
      }
    }
    return true;
  }

  private void head(int type, long number) {
    if (number < ONE_BYTE_FOLLOWS) {
      fixed((type << 5) | (int) number, 0, 0);
    } else {
      int power = number < 1 << 8 ? 0 : number < 1 << 16 ? 1 : number < 1L << 32 ? 2 : 3;
      fixed((type << 5) | (ONE_BYTE_FOLLOWS + power), number, 1 << power);
    }
  }

  private void fixed(int first, long number, int length) {
    reserve(1 + length);
    bytes[size++] = (byte) first;
    for (int shift = 8 * (length - 1); shift >= 0; shift -= 8) {
      bytes[size++] = (byte) (number >>> shift);
    }
  }

  /** Appends bytes that are encoded already. */
  void append(byte[] content) {
    reserve(content.length);
    System.arraycopy(content, 0, bytes, size, content.length);
    size += content.length;
  }

  private void reserve(int length) {
    Limits.checkBytes((long) size + length);
    if (length > bytes.length - size) {
      // The fields after a large array must not cause another copy of it.
      int wanted = 2 * size + length + Math.max(32, length / 64);
      bytes = Arrays.copyOf(bytes, Math.min(RecordCodec.MAX_BYTES, wanted));
    }
  }

  /** Notes the version of a type, a field or a constant that the value has. */
  void uses(int since) {
    version = Math.max(version, since);
  }

  /** The highest version of all that was written. */
  int version() {
    return version;
  }

  int size() {
    return size;
  }

  boolean hasWritten(byte[] other) {
    return Arrays.equals(bytes, 0, size, other, 0, other.length);
  }

  byte[] toBytes() {
    return Arrays.copyOf(bytes, size);
  }

  /** Leaves the buffer to the next writer of this thread. */
  @Override
  public void close() {
    if (bytes.length <= MAX_SPARE_BYTES) {
      spare[0] = bytes;
    }
  }
}

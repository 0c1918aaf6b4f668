package io.github.skywalker.api.records;

import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.records.CborWriter.Form;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.RefusedException;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The codec of a declared type. Equal values have the same bytes, in each JVM and each release.
 *
 * <p>These types are supported, in any combination:
 *
 * <ul>
 *   <li>records, also generic and recursive ones, enums, and sealed interfaces of those;
 *   <li>{@code Optional}, {@code List}, {@code Set} and {@code Map}. Decoded collections are
 *       unmodifiable, and iterate in the same order in each JVM. A set or a map finds a key by its
 *       stored fields, and not by its hash;
 *   <li>primitives and their boxes, {@code String}, {@code byte[]}, {@code BigInteger}, {@code
 *       BigDecimal}, {@code UUID}, {@code Instant}, {@code Duration}, {@code LocalDate}, {@code
 *       LocalTime}, {@code LocalDateTime}, {@code OffsetDateTime} and {@code Void}.
 * </ul>
 *
 * <p>Only {@code Void} may be null. The bytes are CBOR, with the names of fields and constants.
 * Creating the codec of a generic type is slow, so keep it in a constant. Thread: any.
 *
 * <p>The values have this form in CBOR (RFC 8949):
 *
 * <ul>
 *   <li>A record is a map of its fields, sorted by name, without those that have their empty value.
 *   <li>A value of a sealed interface is a map with one entry, whose key is the simple name of its
 *       class. An enum is the name of its constant.
 *   <li>An {@code Optional} is null, or its value. A list is an array, and a set a sorted array. A
 *       map is an array of pairs, sorted by their keys.
 *   <li>A {@code boolean}, a {@code String} and a {@code byte[]} are a boolean, a text and bytes.
 *       An integer or {@code char} is the shortest integer. A {@code float} or {@code double} has
 *       64 bits.
 *   <li>A {@code BigInteger} is bytes in two's complement, and a {@code BigDecimal} an array of the
 *       scale and such bytes. A {@code UUID} is 16 bytes.
 *   <li>A {@code Duration} is an array of seconds and nanoseconds, and an {@code Instant} the same
 *       since 1970.
 *   <li>A {@code LocalDate} is the days since 1970, and a {@code LocalTime} the nanoseconds of the
 *       day. A {@code LocalDateTime} is an array of both. An {@code OffsetDateTime} adds the offset
 *       in seconds.
 * </ul>
 *
 * <p>Do not override {@code equals} in a record that is the key of a set or map. A service refuses
 * an array in such a key, and a record that contains itself without an {@code Optional} or a
 * collection.
 *
 * @param <T> the type of the values
 */
public final class RecordCodec<T> implements Codec<T> {
  /** The most bytes of one encoded value. */
  public static final int MAX_BYTES = 16 << 20;

  /** The most numbers, texts, records and collections in one value. */
  public static final int MAX_PARTS = 500_000;

  /**
   * The most fields of all records in a new command, query or row, including the empty ones. It
   * bounds the memory of the decoded value.
   */
  public static final int MAX_FIELDS = 2_000_000;

  /** The most levels of one value. A sealed interface and a map take two each. */
  public static final int MAX_DEPTH = 64;

  /** Each machine of thousands of groups asks for the codecs of its rows. */
  private static final ClassValue<RecordCodec<?>> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected RecordCodec<?> computeValue(Class<?> type) {
          return create(type);
        }
      };

  private final Type type;
  private final String name;
  private final Shape shape;
  private final int version;
  private final NavigableSet<Integer> removals;

  /** The highest of the {@link #removals} that applies; 0 if none does. */
  private final int rowVersion;

  RecordCodec(Type type, String name, Shape shape) {
    this.type = type;
    this.name = name;
    this.shape = shape;
    this.version = Shapes.versionOf(shape);
    this.removals = Shapes.removalsOf(shape);
    this.rowVersion = 0;
  }

  private RecordCodec(RecordCodec<T> whole, int rowVersion) {
    this.type = whole.type;
    this.name = whole.name;
    this.shape = whole.shape;
    this.version = whole.version;
    this.removals = whole.removals;
    this.rowVersion = rowVersion;
  }

  /**
   * Returns the codec of a class.
   *
   * @throws IllegalArgumentException if it contains a type that is not supported
   */
  public static <T> RecordCodec<T> of(Class<T> type) {
    return ofType(type);
  }

  /**
   * Returns the codec of a generic type.
   *
   * @throws IllegalArgumentException if it contains a type that is not supported
   */
  public static <T> RecordCodec<T> of(TypeOf<T> type) {
    return ofType(type.type());
  }

  /** A codec that is cached in a class of the JDK would keep the application's class loader. */
  @SuppressWarnings("unchecked") // The caller names the type of T.
  static <T> RecordCodec<T> ofType(Type type) {
    return type instanceof Class<?> plain && plain.getClassLoader() != null
        ? (RecordCodec<T>) BY_CLASS.get(plain)
        : create(type);
  }

  private static <T> RecordCodec<T> create(Type type) {
    ResolvedType resolved = ResolvedType.of(type);
    try {
      return new RecordCodec<>(type, resolved.toString(), new Shapes().of(resolved));
    } catch (Mismatch mismatch) {
      throw invalid("Cannot store ", resolved.toString(), mismatch);
    }
  }

  static IllegalArgumentException invalid(String start, String root, Mismatch mismatch) {
    return new IllegalArgumentException(start + mismatch.describe(root), mismatch.getCause());
  }

  /**
   * Returns whether the constructor and the accessors of a record are known to be those that the
   * compiler generates, so that they change no value.
   */
  public static boolean onlyKeepsFields(Class<? extends Record> record) {
    return RecordCode.of(record).onlyKeepsFields();
  }

  /** Returns the declared type. */
  public Type type() {
    return type;
  }

  /** Returns the highest version in the annotations of the type; 0 if it has none. */
  public int version() {
    return version;
  }

  /** Returns the last version up to a given one that has {@link Removed} a field; else 0. */
  public int lastRemovalUpTo(int groupVersion) {
    Integer last = removals.isEmpty() ? null : removals.floor(groupVersion);
    return last == null ? 0 : last;
  }

  /**
   * Returns the codec for the rows of a group with a version. It neither writes nor returns the
   * fields that are {@link Removed} by then.
   */
  public RecordCodec<T> forRows(int groupVersion) {
    int last = lastRemovalUpTo(groupVersion);
    return last == rowVersion ? this : new RecordCodec<>(this, last);
  }

  /**
   * Returns the highest {@link Since} that a value uses; 0 if it uses none. Releases of lower
   * versions cannot decode the value.
   *
   * @throws IllegalArgumentException if the value cannot be encoded
   */
  public int versionOf(T value) {
    return version == 0 ? 0 : write(value, Limits.NO_VERSION, CborWriter::version);
  }

  /**
   * Returns the bytes of a value.
   *
   * @throws IllegalArgumentException if it contains null or malformed text, or exceeds a limit
   * @throws ChangedValueException if decoding would give a value with other fields, or fail. Only a
   *     value with a record that has a constructor or an accessor of its own is decoded for that.
   */
  @Override
  public byte[] encode(T value) {
    return encodeAny(value);
  }

  /**
   * Like {@link #encode}, for a value that a machine stores. It also applies {@link #MAX_FIELDS}.
   *
   * @param groupVersion fields with a higher {@link Since} do not count, so that all releases in
   *     the group refuse the same values
   * @throws RefusedException if the value has too many fields
   */
  public byte[] encodeToStore(T value, int groupVersion) {
    return write(value, groupVersion, out -> checkedBytes(value, out));
  }

  byte[] encodeAny(@Nullable Object value) {
    return write(value, Limits.NO_VERSION, out -> checkedBytes(value, out));
  }

  /** Format 8 has no check, so that its log has the same results in each release. */
  private byte[] checkedBytes(@Nullable Object value, CborWriter out) {
    byte[] bytes = out.toBytes();
    if (!out.mayChange || out.form == Form.FORMAT_8) {
      return bytes;
    }
    try {
      if (Arrays.equals(fieldsOf(value), fieldsOf(decode(bytes)))) {
        return bytes;
      }
    } catch (IOException | Mismatch | RefusedException lost) {
      throw new ChangedValueException("A value of " + name, lost);
    }
    throw new ChangedValueException("A value of " + name, null);
  }

  private byte[] fieldsOf(@Nullable Object value) {
    try (CborWriter out = writer(Limits.NO_VERSION, Form.FIELDS)) {
      out.write(shape, value);
      return out.toBytes();
    }
  }

  private CborWriter writer(int limitedVersion, Form form) {
    CborWriter out = new CborWriter(limitedVersion, form);
    out.rowVersion = rowVersion;
    return out;
  }

  /** Returns this codec, unless its type {@linkplain UnusableTypes cannot work} in a service. */
  RecordCodec<T> usable() {
    try {
      UnusableTypes.refuse(shape);
      return this;
    } catch (Mismatch mismatch) {
      throw invalid("Cannot store ", name, mismatch);
    }
  }

  private <R> R write(@Nullable Object value, int limitedVersion, Function<CborWriter, R> result) {
    Form form = LogFormat.present() >= 9 ? Form.PRESENT : Form.FORMAT_8;
    try (CborWriter out = writer(limitedVersion, form)) {
      out.write(shape, value);
      return result.apply(out);
    } catch (Mismatch mismatch) {
      throw invalid("Cannot encode ", name, mismatch);
    }
  }

  /**
   * Returns the value that has exactly these bytes. So decoding never drops or changes a part.
   *
   * @throws IOException if no value has them, as with an unknown field, constant or type
   * @throws RefusedException if the constructor of a record throws it
   */
  @Override
  public T decode(byte[] bytes) throws IOException {
    return read(bytes, Limits.NO_VERSION, false);
  }

  /**
   * Like {@link #decode}, for the bytes of a caller.
   *
   * @throws RefusedException also if the value exceeds {@link #MAX_FIELDS}
   */
  @Override
  public T decodeRequest(byte[] bytes) throws IOException {
    return read(bytes, version, false);
  }

  /** Like {@link #decode}, but drops the fields that a later release has added. */
  T decodeResult(byte[] bytes) throws IOException {
    return read(bytes, Limits.NO_VERSION, true);
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // The shape is that of T, and only Void is null.
  private T read(byte[] bytes, int limitedVersion, boolean dropsUnknownFields) throws IOException {
    try {
      CborReader in = new CborReader(bytes, 0, bytes.length, limitedVersion);
      in.rowVersion = rowVersion;
      in.dropsUnknownFields = dropsUnknownFields;
      Object value = shape.read(in);
      if (in.hasDropped && in.isAtEnd()) {
        try (CborWriter again = writer(Limits.NO_VERSION, in.form)) {
          again.write(shape, value);
          return read(again.toBytes(), limitedVersion, false);
        }
      } else if (!in.isExact() && !hasBytes(value, bytes, in.form)) {
        throw new Mismatch(
            "the decoded value has other bytes. They were not written by this codec, or the"
                + " constructor of a record changes a stored value");
      }
      return (T) value;
    } catch (Mismatch mismatch) {
      throw new IOException("Cannot decode " + mismatch.describe(name), mismatch.getCause());
    }
  }

  private boolean hasBytes(@Nullable Object value, byte[] bytes, Form form) {
    try (CborWriter again = writer(Limits.NO_VERSION, form)) {
      again.write(shape, value);
      return again.hasWritten(bytes);
    }
  }

  Shape shape() {
    return shape;
  }

  @Override
  public String toString() {
    return "the codec of " + name;
  }

  @Override
  public boolean isThreadSafe() {
    return true;
  }
}

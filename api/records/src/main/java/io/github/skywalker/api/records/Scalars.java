package io.github.skywalker.api.records;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The shapes of the value types of the JDK. None depends on a text that the JDK formats. */
final class Scalars {
  static final Shape VOID =
      new Shape() {
        @Override
        public void write(Object value, CborWriter out) {
          throw new Mismatch("expected null, and found a " + value.getClass().getName());
        }

        @Override
        public @Nullable Object read(CborReader in) {
          in.nothing();
          return null;
        }

        @Override
        public String kind() {
          return "Void";
        }
      };

  /** Texts and arrays are frequent, so they have classes of their own, which the JVM can inline. */
  static final Shape TEXT =
      new Shape() {
        @Override
        public void write(Object value, CborWriter out) {
          out.text(Shapes.cast(String.class, value));
        }

        @Override
        public Object read(CborReader in) {
          return in.text();
        }

        @Override
        public String kind() {
          return "String";
        }

        @Override
        public Object empty() {
          return "";
        }

        @Override
        public boolean isEmpty(@Nullable Object value) {
          return value instanceof String text && text.isEmpty();
        }
      };

  private static final byte[] NO_BYTES = {};

  private static final Shape BYTES =
      new Shape() {
        @Override
        public void write(Object value, CborWriter out) {
          out.bytes(Shapes.cast(byte[].class, value));
        }

        @Override
        public Object read(CborReader in) {
          return in.bytes();
        }

        @Override
        public String kind() {
          return "byte[]";
        }

        @Override
        public Object empty() {
          return NO_BYTES;
        }

        @Override
        public boolean isEmpty(@Nullable Object value) {
          return value instanceof byte[] bytes && bytes.length == 0;
        }
      };

  private record Scalar<T>(
      Class<T> type,
      boolean isExact,
      @Nullable Object empty,
      BiConsumer<CborWriter, T> writer,
      Function<CborReader, T> reader)
      implements Shape {
    @Override
    public void write(Object value, CborWriter out) {
      writer.accept(out, Shapes.cast(type, value));
    }

    @Override
    public boolean isEmpty(@Nullable Object value) {
      return empty != null && empty.equals(value);
    }

    @Override
    public Object read(CborReader in) {
      if (!isExact) {
        in.doubt();
      }
      try {
        return reader.apply(in);
      } catch (ArithmeticException | DateTimeException | NumberFormatException invalid) {
        throw new Mismatch("the value is no valid " + kind(), invalid);
      }
    }

    @Override
    public String kind() {
      return MethodType.methodType(type).unwrap().returnType().getSimpleName();
    }
  }

  /** The readers of these types neither round nor normalize what they read. */
  private static final Set<Class<?>> EXACT =
      Set.of(
          Boolean.class,
          Integer.class,
          Long.class,
          Double.class,
          UUID.class,
          LocalDate.class,
          LocalTime.class,
          LocalDateTime.class);

  private static final Map<Class<?>, Shape> BY_CLASS = new HashMap<>();

  static {
    BY_CLASS.put(Void.class, VOID);
    BY_CLASS.put(String.class, TEXT);
    BY_CLASS.put(byte[].class, BYTES);
    add(Boolean.class, false, CborWriter::truth, CborReader::truth);
    add(Byte.class, (byte) 0, (out, value) -> out.integer(value), in -> (byte) in.integer());
    add(Short.class, (short) 0, (out, value) -> out.integer(value), in -> (short) in.integer());
    add(Character.class, '\0', (out, value) -> out.integer(value), in -> (char) in.integer());
    add(Integer.class, 0, (out, value) -> out.integer(value), in -> Math.toIntExact(in.integer()));
    add(Long.class, 0L, CborWriter::integer, CborReader::integer);
    add(Float.class, 0f, (out, value) -> out.real(value), in -> (float) in.real());
    add(Double.class, 0d, CborWriter::real, CborReader::real);
    add(
        BigInteger.class,
        BigInteger.ZERO,
        (out, value) -> out.bytes(value.toByteArray()),
        in -> new BigInteger(in.bytes()));
    add(BigDecimal.class, BigDecimal.ZERO, Scalars::writeDecimal, Scalars::readDecimal);
    add(UUID.class, null, (out, value) -> out.bytes(bytesOf(value)), in -> uuid(in.bytes()));
    addArray(
        Duration.class,
        Duration.ZERO,
        2,
        (out, value) -> out.integers(value.toSeconds(), value.toNanosPart()),
        parts -> Duration.ofSeconds(parts[0], parts[1]));
    addArray(
        Instant.class,
        null,
        2,
        (out, value) -> out.integers(value.getEpochSecond(), value.getNano()),
        parts -> Instant.ofEpochSecond(parts[0], parts[1]));
    add(
        LocalDate.class,
        null,
        (out, value) -> out.integer(value.toEpochDay()),
        in -> LocalDate.ofEpochDay(in.integer()));
    add(
        LocalTime.class,
        null,
        (out, value) -> out.integer(value.toNanoOfDay()),
        in -> LocalTime.ofNanoOfDay(in.integer()));
    addArray(
        LocalDateTime.class,
        null,
        2,
        (out, value) ->
            out.integers(value.toLocalDate().toEpochDay(), value.toLocalTime().toNanoOfDay()),
        Scalars::dateTime);
    addArray(
        OffsetDateTime.class,
        null,
        3,
        (out, value) ->
            out.integers(
                value.toLocalDate().toEpochDay(),
                value.toLocalTime().toNanoOfDay(),
                value.getOffset().getTotalSeconds()),
        parts -> dateTime(parts).atOffset(ZoneOffset.ofTotalSeconds((int) parts[2])));
  }

  private Scalars() {}

  private static <T> void add(
      Class<T> type,
      @Nullable T empty,
      BiConsumer<CborWriter, T> writer,
      Function<CborReader, T> reader) {
    BY_CLASS.put(type, new Scalar<>(type, EXACT.contains(type), empty, writer, reader));
  }

  /** Adds a type that is an array of so many integers. */
  private static <T> void addArray(
      Class<T> type,
      @Nullable T empty,
      int length,
      BiConsumer<CborWriter, T> writer,
      Function<long[], T> reader) {
    add(type, empty, writer, in -> reader.apply(in.integers(length)));
  }

  /** Returns the shape of a class; null if it is no value type. A box has that of its primitive. */
  static @Nullable Shape of(Class<?> type) {
    return BY_CLASS.get(MethodType.methodType(type).wrap().returnType());
  }

  /** Returns the shape with a {@link Shape#kind}; null if there is none. */
  static @Nullable Shape ofKind(String kind) {
    return BY_CLASS.values().stream()
        .filter(each -> each.kind().equals(kind))
        .findAny()
        .orElse(null);
  }

  private static void writeDecimal(CborWriter out, BigDecimal value) {
    out.beginArray(2);
    out.integer(value.scale());
    out.bytes(value.unscaledValue().toByteArray());
    out.end();
  }

  private static BigDecimal readDecimal(CborReader in) {
    in.beginTuple(2);
    int scale = (int) in.integer();
    BigInteger digits = new BigInteger(in.bytes());
    in.end();
    return new BigDecimal(digits, scale);
  }

  private static LocalDateTime dateTime(long[] parts) {
    return LocalDate.ofEpochDay(parts[0]).atTime(LocalTime.ofNanoOfDay(parts[1]));
  }

  private static byte[] bytesOf(UUID id) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .array();
  }

  static UUID uuid(byte[] stored) {
    ByteBuffer bytes = ByteBuffer.wrap(stored);
    if (bytes.remaining() != 2 * Long.BYTES) {
      throw new Mismatch("a UUID has 16 bytes, and this one has " + bytes.remaining());
    }
    return new UUID(bytes.getLong(), bytes.getLong());
  }
}

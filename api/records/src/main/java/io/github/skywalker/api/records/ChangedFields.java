package io.github.skywalker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The shapes of fields with {@link Widened} and {@link Default}. Its methods throw {@link
 * Mismatch}.
 */
final class ChangedFields {
  private static final List<String> INTEGERS = List.of("byte", "short", "int", "long");

  private ChangedFields() {}

  /** Returns the shape of a field whose number had a narrower type. */
  static Shape widen(Shape shape, Widened widened) {
    String narrow = MethodType.methodType(widened.from()).unwrap().returnType().getSimpleName();
    if (shape instanceof Containers.OfOptional(Shape content)) {
      return new Containers.OfOptional(widen(content, widened));
    } else if (shape instanceof Containers.OfElements(boolean isSet, Shape element)) {
      return new Containers.OfElements(isSet, widen(element, widened));
    }
    boolean isWider =
        INTEGERS.contains(narrow)
            ? INTEGERS.indexOf(narrow) < INTEGERS.indexOf(shape.kind())
            : narrow.equals("float") && shape.kind().equals("double");
    if (!isWider || widened.since() < 1) {
      throw new Mismatch(
          String.format(
              "@Widened needs a version above 0, and a narrower number of the same kind; got"
                  + " version %s, and %s for %s",
              widened.since(), narrow, shape.kind()));
    }
    return new Wider(shape, narrow, widened.since());
  }

  /** All integers have the same bytes in CBOR, and so have both floating-point types. */
  private record Wider(Shape wide, String narrow, int changedIn) implements Shape {
    @Override
    public void write(Object value, CborWriter out) {
      wide.write(value, out);
      out.uses(isNarrow((Number) value) ? 0 : changedIn);
    }

    private boolean isNarrow(Number value) {
      return switch (narrow) {
        case "byte" -> value.byteValue() == value.longValue();
        case "short" -> value.shortValue() == value.longValue();
        case "int" -> value.intValue() == value.longValue();
        default -> Double.compare(value.floatValue(), value.doubleValue()) == 0;
      };
    }

    @Override
    public @Nullable Object read(CborReader in) {
      return wide.read(in);
    }

    @Override
    public String kind() {
      return wide.kind();
    }

    @Override
    public String kindIn(long version) {
      return version < changedIn ? narrow : wide.kind();
    }

    @Override
    public @Nullable Object empty() {
      return wide.empty();
    }

    @Override
    public boolean isEmpty(@Nullable Object value) {
      return wide.isEmpty(value);
    }
  }

  /**
   * Returns the shape of a field that is left out when it has a default.
   *
   * @param since the version that has added the field
   */
  static Shape withDefault(Shape shape, String text, int since) {
    Object value;
    try {
      value = parse(shape, text);
    } catch (IllegalArgumentException | DateTimeException invalid) {
      throw new Mismatch(
          "the @Default " + Mismatch.quote(text) + " is no " + shape.kind(), invalid);
    }
    try (CborWriter out = new CborWriter(CborWriter.Form.PRESENT)) {
      out.write(shape, value);
      if (out.version() > Math.max(since, shape.since())) {
        throw new Mismatch("the @Default " + Mismatch.quote(text) + " is newer than its field");
      }
    }
    return new WithDefault(shape, value, " = " + URLEncoder.encode(text, UTF_8));
  }

  static Object parse(Shape shape, String text) {
    return switch (shape.kind()) {
      case "String" -> text;
      case "boolean" -> truthOf(text);
      case "byte" -> Byte.valueOf(text);
      case "short" -> Short.valueOf(text);
      case "int" -> Integer.valueOf(text);
      case "long" -> Long.valueOf(text);
      case "float" -> Float.valueOf(text);
      case "double" -> Double.valueOf(text);
      case "BigInteger" -> new BigInteger(text);
      case "BigDecimal" -> new BigDecimal(text);
      case "UUID" -> UUID.fromString(text);
      case "Duration" -> Duration.parse(text);
      case "Instant" -> Instant.parse(text);
      case "LocalDate" -> LocalDate.parse(text);
      case "LocalTime" -> LocalTime.parse(text);
      case "LocalDateTime" -> LocalDateTime.parse(text);
      case "OffsetDateTime" -> OffsetDateTime.parse(text);
      case "enum" -> ((EnumShape) shape).constant(text);
      default ->
          throw new Mismatch(
              "@Default works for texts, numbers, booleans, enums, UUIDs and times; declare an"
                  + " Optional, or convert the rows with a function");
    };
  }

  private static boolean truthOf(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException("Use true or false");
    }
    return text.equals("true");
  }

  record WithDefault(Shape plain, Object empty, String words) implements Shape {
    @Override
    public void write(Object value, CborWriter out) {
      plain.write(value, out);
    }

    @Override
    public @Nullable Object read(CborReader in) {
      return plain.read(in);
    }

    @Override
    public boolean isEmpty(@Nullable Object value) {
      return empty.equals(value);
    }

    @Override
    public String kind() {
      return plain.kind();
    }

    @Override
    public String kindIn(long version) {
      return plain.kindIn(version) + words;
    }

    @Override
    public int since() {
      return plain.since();
    }

    @Override
    public int changedIn() {
      return plain.changedIn();
    }

    @Override
    public List<Part> parts() {
      return plain.parts();
    }
  }
}

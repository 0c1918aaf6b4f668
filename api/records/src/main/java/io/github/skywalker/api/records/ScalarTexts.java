package io.github.skywalker.api.records;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.util.Base64;
import java.util.UUID;
import java.util.regex.Pattern;

/** Reads the text of a value without parts. Its methods throw {@link Mismatch}. */
final class ScalarTexts {
  /** The time for reading a number grows with the square of its length. */
  private static final int MAX_DIGITS = 10_000;

  private static final Pattern DECIMAL =
      Pattern.compile("-?\\d++(?:\\.\\d++)?+(?:[eE][-+]?\\d++)?");
  private static final Pattern ID =
      Pattern.compile("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private ScalarTexts() {}

  static Object parse(DataType type, String text) {
    try {
      return switch (type.kind()) {
        case "enum" -> type.require("constant", text).name();
        case "byte" -> decimal(text).byteValueExact();
        case "short" -> decimal(text).shortValueExact();
        case "int" -> decimal(text).intValueExact();
        case "long" -> decimal(text).longValueExact();
        case "BigInteger" -> integer(decimal(text));
        case "BigDecimal" -> decimal(text);
        case "float" -> real(text, Float.valueOf(realText(text)));
        case "double" -> real(text, Double.valueOf(realText(text)));
        case "byte[]" -> Base64.getDecoder().decode(text);
        case "char" -> require(text.length() == 1, text).charAt(0);
        case "UUID" -> UUID.fromString(require(ID.matcher(text).matches(), text));
        default -> ChangedFields.parse(type.shape, text);
      };
    } catch (IllegalArgumentException | ArithmeticException | DateTimeException invalid) {
      throw new Mismatch("expected " + expected(type) + ", and found " + Mismatch.quote(text));
    }
  }

  private static String require(boolean isValid, String text) {
    if (!isValid) {
      throw new IllegalArgumentException();
    }
    return text;
  }

  private static BigDecimal decimal(String text) {
    return new BigDecimal(
        require(text.length() <= MAX_DIGITS && DECIMAL.matcher(text).matches(), text));
  }

  private static BigInteger integer(BigDecimal number) {
    if (Math.abs((long) number.scale()) > MAX_DIGITS) {
      throw new ArithmeticException();
    }
    return number.toBigIntegerExact();
  }

  private static String realText(String text) {
    return require(
        text.length() <= MAX_DIGITS
            && (DECIMAL.matcher(text).matches() || text.matches("NaN|-?Infinity")),
        text);
  }

  private static Number real(String text, Number value) {
    var _ = require(!Double.isInfinite(value.doubleValue()) || text.endsWith("Infinity"), text);
    return value;
  }

  /** Describes the JSON of a type. */
  static String expected(DataType type) {
    return switch (type.kind()) {
      case "byte" -> range(Byte.MIN_VALUE, Byte.MAX_VALUE);
      case "short" -> range(Short.MIN_VALUE, Short.MAX_VALUE);
      case "int" -> range(Integer.MIN_VALUE, Integer.MAX_VALUE);
      case "long" -> range(Long.MIN_VALUE, Long.MAX_VALUE);
      case "BigInteger" -> "an integer of at most " + MAX_DIGITS + " digits";
      case "BigDecimal" -> "a number of at most " + MAX_DIGITS + " digits";
      case "float", "double" -> "a number in the range of a " + type.kind();
      case "boolean" -> "true or false";
      case "Void" -> "null";
      case "String" -> "a string";
      case "char" -> "a string of one character";
      case "byte[]" -> "a string in Base64";
      case "UUID" -> "a UUID such as 123e4567-e89b-12d3-a456-426614174000";
      case "Instant" -> "a time such as 2030-12-31T23:59:00Z";
      case "OffsetDateTime" -> "a time such as 2030-12-31T23:59:00+01:00";
      case "LocalDateTime" -> "a time such as 2030-12-31T23:59:00";
      case "LocalDate" -> "a date such as 2030-12-31";
      case "LocalTime" -> "a time such as 23:59:00";
      case "Duration" -> "a duration such as PT1H30M";
      case "enum" -> "one of " + type.byName.keySet();
      case "sealed" -> "an object with one of the names " + type.byName.keySet();
      case "List", "Set" -> "an array";
      case "Map" -> type.hasNamesAsKeys() ? "an object" : "an array of keys and values";
      default -> "an object";
    };
  }

  private static String range(long lowest, long highest) {
    return "an integer from " + lowest + " to " + highest;
  }
}

package io.github.skywalker.examples.journey.commands;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** Parses and adds the numbers of commands as Redis does. */
final class Numbers {

  static final String NOT_INTEGER = "ERR value is not an integer or out of range";
  static final String NOT_FLOAT = "ERR value is not a valid float";

  /** The range of a long double of x86. */
  private static final BigDecimal LARGEST = new BigDecimal("1.18973149535723176502e4932");

  private static final BigDecimal SMALLEST = new BigDecimal("2e-4951");

  private Numbers() {}

  /** Parses an integer that has neither a plus sign nor leading zeros; null for any other text. */
  static @Nullable Long tryInteger(byte[] text) {
    if (text.length == 0 || text.length > 20) {
      return null;
    }
    boolean hasLeadingZero = text.length > 1 && text[text[0] == '-' ? 1 : 0] == '0';
    return hasLeadingZero ? null : Longs.tryParse(Bytes.text(text));
  }

  static long integer(byte[] text, String error) {
    Long value = tryInteger(text);
    if (value == null) {
      throw new CommandException(error);
    }
    return value;
  }

  static byte[] bytes(long value) {
    return Bytes.of(Long.toString(value));
  }

  static long add(long a, long b) {
    try {
      return Math.addExact(a, b);
    } catch (ArithmeticException overflow) {
      throw new CommandException("ERR increment or decrement would overflow");
    }
  }

  /** Parses a number that neither overflows nor underflows a double. */
  static double decimal(byte[] bytes, String error) {
    Long integer = tryInteger(bytes);
    if (integer != null) {
      return integer.doubleValue();
    }
    String text = Bytes.text(bytes);
    double value = Decimals.parse(text);
    boolean isOutOfRange =
        (value == 0 || Double.isInfinite(value))
            && Decimals.isDecimal(text)
            && new BigDecimal(text).signum() != 0;
    if (Double.isNaN(value) || isOutOfRange) {
      throw new CommandException(error);
    }
    return value;
  }

  /** Like {@link #decimal}, and also accepts leading spaces, an empty text and any magnitude. */
  static double lenientDecimal(String bytes, String error) {
    int zero = bytes.indexOf(0); // A text in C ends at a zero byte.
    String text = zero < 0 ? bytes : bytes.substring(0, zero);
    double value = text.isEmpty() ? 0 : Decimals.parse(text.stripLeading());
    if (Double.isNaN(value)) {
      throw new CommandException(error);
    }
    return value;
  }

  /** Parses a long double of x86, which INCRBYFLOAT uses; null for an infinity. */
  static @Nullable BigDecimal longDouble(Keyspace keys, byte[] bytes, String error) {
    keys.countWork(bytes.length / Keyspace.BYTES_PER_STEP);
    String text = Bytes.text(bytes);
    if (!Decimals.isDecimal(text)) {
      double value = decimal(bytes, error);
      if (Double.isInfinite(value)) {
        return null;
      }
      BigDecimal exact = new BigDecimal(value);
      countDigits(keys, Math.max(exact.precision(), exact.scale()));
      return exact;
    }
    countDigits(keys, text.length());
    BigDecimal value = new BigDecimal(text);
    if (value.signum() != 0
        && (value.abs().compareTo(LARGEST) > 0 || value.abs().compareTo(SMALLEST) < 0)) {
      throw new CommandException(error);
    }
    countDigits(keys, value.signum() == 0 ? 0 : value.scale());
    return roundTo64Bits(value);
  }

  /** Counts the work of exact arithmetic, which grows with the square of the digits. */
  private static void countDigits(Keyspace keys, long digits) {
    keys.countWork(digits * digits / 64);
  }

  /** Adds two results of {@link #longDouble}, and prints the sum with up to 17 decimal places. */
  static byte[] addLongDoubles(@Nullable BigDecimal a, @Nullable BigDecimal b) {
    if (a == null || b == null || a.add(b).abs().compareTo(LARGEST) > 0) {
      throw new CommandException("ERR increment would produce NaN or Infinity");
    }
    return Bytes.of(
        roundTo64Bits(a.add(b))
            .setScale(17, RoundingMode.HALF_EVEN)
            .stripTrailingZeros()
            .toPlainString());
  }

  private static BigDecimal roundTo64Bits(BigDecimal value) {
    if (value.signum() == 0) {
      return BigDecimal.ZERO;
    }
    // A decimal digit has less than four bits, so this shift makes the magnitude at least 1.
    int shift = Math.max(0, 4 * (value.scale() - value.precision() + 1));
    shift += 64 - shift(value.abs(), shift).toBigInteger().bitLength();
    return shift(shift(value, shift).setScale(0, RoundingMode.HALF_EVEN), -shift);
  }

  private static BigDecimal shift(BigDecimal value, int bits) {
    return value.multiply(new BigDecimal(bits < 0 ? "0.5" : "2").pow(Math.abs(bits)));
  }
}

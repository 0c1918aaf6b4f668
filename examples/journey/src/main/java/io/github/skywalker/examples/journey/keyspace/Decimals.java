package io.github.skywalker.examples.journey.keyspace;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and prints floating-point numbers as C does, with the same result in all versions of Java.
 */
public final class Decimals {

  private static final int MAX_FLOAT_CHARACTERS = 5 * 1024;
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d{1,9})?");
  private static final Pattern HEXADECIMAL =
      Pattern.compile("(?i)[+-]?0x([\\da-f]++\\.?[\\da-f]*+|\\.[\\da-f]++)(p[+-]?\\d++)?");
  private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

  private Decimals() {}

  /** Returns whether a text is a number in decimal notation. */
  public static boolean isDecimal(String text) {
    return text.length() < MAX_FLOAT_CHARACTERS && DECIMAL.matcher(text).matches();
  }

  /** Parses a number in the syntax of C; NaN for any other text. */
  public static double parse(String text) {
    if (text.length() >= MAX_FLOAT_CHARACTERS) {
      return Double.NaN;
    }
    if (DECIMAL.matcher(text).matches()) {
      return Double.parseDouble(text);
    }
    if (INFINITY.matcher(text).matches()) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    Matcher hexadecimal = HEXADECIMAL.matcher(text);
    return hexadecimal.matches()
        ? Double.parseDouble(hexadecimal.group(2) == null ? text + "p0" : text)
        : Double.NaN;
  }

  /** Prints a number like {@code %.17g} in C. */
  public static String format(double value) {
    return format(value, 17);
  }

  /** Prints a number like {@code %g} in C, with this many significant digits. */
  public static String format(double value, int digits) {
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
    }
    if (value == 0) {
      return 1 / value < 0 ? "-0" : "0";
    }
    if (digits >= 14 && Math.abs(value) < 1e14 && value == Math.rint(value)) {
      return Long.toString((long) value);
    }
    BigDecimal rounded =
        new BigDecimal(value)
            .round(new MathContext(digits, RoundingMode.HALF_EVEN))
            .stripTrailingZeros();
    int exponent = rounded.precision() - rounded.scale() - 1;
    if (exponent >= -4 && exponent < digits) {
      return rounded.toPlainString();
    }
    return rounded.scaleByPowerOfTen(-exponent).toPlainString()
        + String.format(Locale.ROOT, "e%+03d", exponent);
  }
}

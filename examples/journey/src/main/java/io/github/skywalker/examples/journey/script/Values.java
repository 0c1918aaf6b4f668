package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import com.google.common.base.CharMatcher;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the values of Lua. */
final class Values {

  /** The values without content: nil, and {@code cjson.null}. */
  enum Nil {
    NIL,
    JSON_NULL
  }

  static final Object[] NONE = {};

  /** The characters that C skips before a number. */
  static final CharMatcher SPACE = CharMatcher.anyOf(" \t\n\13\f\r");

  private static final Pattern NOT_A_NUMBER = Pattern.compile("(?i)[+-]?nan");

  private Values() {}

  /** Returns the part of a text that a function of C sees. */
  static String beforeZero(String text) {
    int end = text.indexOf(0);
    return end < 0 ? text : text.substring(0, end);
  }

  static Object[] several(Object... values) {
    return values;
  }

  static Object at(Object[] values, int index) {
    return index < values.length ? values[index] : NIL;
  }

  static boolean isTrue(Object value) {
    return value instanceof Boolean flag ? flag : value != NIL;
  }

  static boolean isFunction(Object value) {
    return value instanceof Closure || value instanceof Builtin;
  }

  static String typeOf(Object value) {
    return switch (value) {
      case Nil _ -> value == NIL ? "nil" : "userdata";
      case Boolean _ -> "boolean";
      case Double _ -> "number";
      case String _ -> "string";
      case Table _ -> "table";
      default -> "function";
    };
  }

  /** Converts a number or a numeric string; null for other values. */
  static @Nullable Double number(Run run, Object value) {
    if (value instanceof String text) {
      run.step(10L + text.length());
      run.weigh(Steps.PARSED_NUMBER);
      String digits = run.isV0 ? text.trim() : SPACE.trimFrom(beforeZero(text));
      if (!run.isV0 && NOT_A_NUMBER.matcher(digits).matches()) {
        return Double.NaN;
      }
      double number = Decimals.parse(digits);
      return Double.isNaN(number) ? null : number;
    }
    return value instanceof Double number ? number : null;
  }

  /** Converts a string or a number; null for other values. */
  static @Nullable String text(Run run, Object value) {
    if (value instanceof Double number) {
      return format(run, number, 14);
    }
    return value instanceof String text ? text : null;
  }

  static String format(Run run, double number, int digits) {
    run.step(number == (int) number ? 2 : 50L + Math.abs(Math.getExponent(number)));
    return run.string(Decimals.format(number, digits));
  }

  /** Truncates a number. Outside of the range, the result is that of an x86 processor. */
  static long toLong(double number) {
    return Math.abs(number) < 0x1p63 ? (long) number : Long.MIN_VALUE;
  }
}

package io.github.skywalker.examples.journey.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The library {@code cjson}. Strings are bytes, and need not be UTF-8. An object of this class
 * parses one JSON text.
 */
final class JsonLibrary {

  private static final String ESCAPED = "\"\\/\b\f\n\r\t";
  private static final String ESCAPES = "\"\\/bfnrt";

  /** The numbers of C, which cjson accepts although JSON lacks some of them. */
  private static final Pattern NUMBER =
      Pattern.compile(
          "(?i)(?!\\.)[+-]?(inf(inity)?|nan|0x([\\da-f]++\\.?[\\da-f]*+|\\.[\\da-f]++)(p[+-]?\\d++)?"
              + "|(\\d++\\.?\\d*+|\\.\\d++)(e[+-]?\\d++)?)");

  private final Run run;
  private final String text;
  private int at;

  private JsonLibrary(Run run, String text) {
    this.run = run;
    this.text = text;
    run.step(text.length());
    run.weigh((long) Steps.DECODED_JSON_BYTE * text.length());
  }

  static Table create(boolean isV0) {
    OrderedTable table = new OrderedTable();
    table.constant("null", Values.Nil.JSON_NULL);
    table.define("decode", in -> new JsonLibrary(in.run(), in.text(0)).document());
    table.define(
        "encode",
        in -> {
          StringBuilder json = new StringBuilder();
          write(in.run(), in.any(0), json, 0);
          return in.run().string(json);
        });
    if (!isV0) {
      // In Redis, a setting stays for later scripts until the server restarts.
      table.unsupported(
          "cjson.",
          "new",
          "decode_invalid_numbers",
          "decode_max_depth",
          "encode_invalid_numbers",
          "encode_keep_buffer",
          "encode_max_depth",
          "encode_number_precision",
          "encode_sparse_array");
    }
    return table;
  }

  private static void write(Run run, Object value, StringBuilder to, int depth) {
    if (value instanceof Table table) {
      writeTable(run, table, to, depth + 1);
    } else if (value instanceof String string) {
      writeString(run, string, to);
    } else if (value instanceof Double number) {
      if (!Double.isFinite(number)) {
        throw run.error("Cannot serialise number: must not be NaN or Inf");
      }
      run.append(to, Values.format(run, number, 14));
    } else if (Values.isFunction(value)) {
      throw run.error("Cannot serialise function: type not supported");
    } else {
      run.append(to, value instanceof Boolean ? value.toString() : "null");
    }
  }

  private static void writeTable(Run run, Table table, StringBuilder to, int depth) {
    if (depth > Run.MAX_DEPTH) {
      throw run.overflow("Cannot serialise, excessive nesting (" + depth + ")");
    }
    List<Object> keys = table.keys(run);
    int length = Table.highestIndex(keys);
    if (length > Math.max(10, 2 * keys.size())) {
      throw run.error("Cannot serialise table: excessively sparse array");
    }
    boolean isArray = length > 0;
    run.append(to, isArray ? "[" : "{");
    for (int i = 0; i < (isArray ? length : keys.size()); i++) {
      run.append(to, i == 0 ? "" : ",");
      if (!isArray) {
        String name = Values.text(run, keys.get(i));
        if (name == null) {
          throw run.error(
              "Cannot serialise "
                  + Values.typeOf(keys.get(i))
                  + ": table key must be a number or string");
        }
        writeString(run, name, to);
        run.append(to, ":");
      }
      write(run, isArray ? table.at(i + 1) : table.get(keys.get(i)), to, depth);
    }
    run.append(to, isArray ? "]" : "}");
  }

  private static void writeString(Run run, String string, StringBuilder to) {
    run.allocate(2L * (2 + string.length()));
    run.step(run.isV0 ? 0 : string.length() / 16);
    run.weigh((long) Steps.ENCODED_JSON_BYTE * string.length());
    to.append('"');
    for (int i = 0; i < string.length(); i++) {
      char next = string.charAt(i);
      if (ESCAPED.indexOf(next) >= 0) {
        run.append(to, "\\" + ESCAPES.charAt(ESCAPED.indexOf(next)));
      } else if (next < ' ' || next == 127) {
        run.append(to, "\\u" + HexFormat.of().toHexDigits(next));
      } else {
        to.append(next);
      }
    }
    to.append('"');
  }

  private Object document() {
    Object value = value(0);
    skipAny(" \t\r\n");
    expect(at == text.length() || (text.charAt(at) == 0 && at > 1 && !run.isV0), "the end");
    return value;
  }

  private Object value(int depth) {
    if (depth > Run.MAX_DEPTH) {
      throw run.overflow(
          "Found too many nested data structures (" + depth + ") at character " + at);
    } else if (take("\"")) {
      return string();
    } else if (take("{")) {
      return table("}", depth + 1);
    } else if (take("[")) {
      return table("]", depth + 1);
    } else if (take("true")) {
      return true;
    } else if (take("false")) {
      return false;
    } else if (take("null")) {
      return Values.Nil.JSON_NULL;
    }
    int start = at;
    if (run.isV0) {
      skipAny("+-.0123456789eE");
    } else {
      Matcher found = NUMBER.matcher(text).region(at, text.length());
      at = found.lookingAt() ? found.end() : at;
    }
    Double number = Values.number(run, text.substring(start, at));
    expect(number != null, "value");
    return requireNonNull(number);
  }

  private Table table(String end, int depth) {
    Table table = run.newTable();
    if (take(end)) {
      return table;
    }
    boolean isObject = end.equals("}");
    do {
      Object key = table.length() + 1.0;
      if (isObject) {
        expect(take("\""), "object key string");
        key = string();
        expect(take(":"), "colon");
      }
      table.set(run, key, value(depth));
    } while (take(","));
    expect(take(end), isObject ? "comma or object end" : "comma or array end");
    return table;
  }

  private String string() {
    StringBuilder string = new StringBuilder();
    for (char next = letter(); next != '"'; next = letter()) {
      if (next != '\\') {
        expect(next != 0 || run.isV0, "end of string");
        string.append(next);
      } else if (text.startsWith("u", at)) {
        string.append(unicode());
      } else {
        int escape = ESCAPES.indexOf(letter());
        expect(escape >= 0, "escape code");
        string.append(ESCAPED.charAt(escape));
      }
    }
    return run.string(string);
  }

  private String unicode() {
    String units = String.valueOf(codeUnit());
    if (Character.isSurrogate(units.charAt(0))) {
      expect(letter() == '\\', "surrogate pair");
      units += codeUnit();
      expect(Character.isSurrogatePair(units.charAt(0), units.charAt(1)), "surrogate pair");
    }
    return new String(units.getBytes(UTF_8), ISO_8859_1);
  }

  private char codeUnit() {
    expect(letter() == 'u', "unicode escape code");
    for (int i = 0; i < 4; i++) {
      expect(HexFormat.isHexDigit(letter()), "unicode escape code");
    }
    return (char) HexFormat.fromHexDigits(text, at - 4, at);
  }

  private char letter() {
    expect(at < text.length(), "end of string");
    return text.charAt(at++);
  }

  private void skipAny(String letters) {
    while (at < text.length() && letters.indexOf(text.charAt(at)) >= 0) {
      at++;
    }
  }

  private boolean take(String token) {
    skipAny(" \t\r\n");
    boolean found = text.startsWith(token, at);
    at += found ? token.length() : 0;
    return found;
  }

  private void expect(boolean condition, String expected) {
    if (!condition) {
      throw run.error(
          "Expected "
              + expected
              + " but found "
              + (at < text.length() ? "invalid token" : "T_END")
              + " at character "
              + (at + 1));
    }
  }
}

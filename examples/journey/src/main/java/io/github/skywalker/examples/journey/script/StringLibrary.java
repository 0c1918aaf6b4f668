package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.collect.ObjectArrays;
import java.util.Arrays;

/** The library {@code string} of Lua 5.1. */
final class StringLibrary {

  private static final Table TABLE_V0 = create(true);
  private static final Table TABLE = create(false);

  private static final CharMatcher SPECIAL = CharMatcher.anyOf("^$*+?.([%-");

  private StringLibrary() {}

  static Table of(boolean isV0) {
    return isV0 ? TABLE_V0 : TABLE;
  }

  private static Table create(boolean isV0) {
    OrderedTable table = new OrderedTable();
    table.define("len", in -> (double) in.text(0).length());
    table.define("lower", in -> Ascii.toLowerCase(in.run().string(in.text(0))));
    table.define("upper", in -> Ascii.toUpperCase(in.run().string(in.text(0))));
    table.define(
        "reverse", in -> new StringBuilder(in.run().string(in.text(0))).reverse().toString());
    table.define("sub", in -> in.run().string(part(in.text(0), in.integer(1), in.integer(2, -1))));
    table.define("rep", StringLibrary::repeat);
    table.define("byte", StringLibrary::toCodes);
    table.define("char", StringLibrary::fromCodes);
    table.define("format", StringFormat::format);
    table.define("find", in -> find(in, true));
    table.define("match", in -> find(in, false));
    table.define("gmatch", StringLibrary::iterate);
    table.define("gsub", StringLibrary::replace);
    if (!isV0) {
      table.constant("gfind", table.get("gmatch"));
      table.unsupported("string.", "dump");
    }
    return table;
  }

  /**
   * Converts a Lua position to an index within a text. Positions count from 1, and negative ones
   * from the end.
   */
  private static int indexOf(int position, String text) {
    return Math.max(
        0, Math.min(text.length(), position < 0 ? text.length() + position : position - 1));
  }

  private static String part(String text, int first, int last) {
    int from = indexOf(first, text);
    int to = last < 0 ? text.length() + last + 1 : Math.min(last, text.length());
    return from < to ? text.substring(from, to) : "";
  }

  private static Object repeat(Arguments in) {
    String text = in.text(0);
    int count = Math.max(0, in.integer(1));
    in.run().allocate(40 + (long) count * text.length());
    return text.repeat(count);
  }

  private static Object toCodes(Arguments in) {
    int first = in.integer(1, 1);
    String part = part(in.text(0), first, in.integer(2, first));
    in.run().touch(part);
    if (part.length() >= Run.MAX_VALUES) {
      throw in.run().error("string slice too long");
    }
    Object[] codes = new Object[part.length()];
    Arrays.setAll(codes, i -> (double) part.charAt(i));
    return codes;
  }

  private static Object fromCodes(Arguments in) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < in.size(); i++) {
      int code = in.integer(i);
      in.check(code >= 0 && code <= 255, i, "invalid value");
      text.append((char) code);
    }
    return in.run().string(text);
  }

  private static Object find(Arguments in, boolean returnsPlace) {
    String text = in.text(0);
    String pattern = in.text(1);
    int from = indexOf(in.integer(2, 1), text);
    in.run().step(pattern.length());
    String visible = in.run().isV0 ? pattern : Values.beforeZero(pattern);
    if (returnsPlace && (Values.isTrue(in.get(3)) || SPECIAL.matchesNoneOf(visible))) {
      for (int i = from; i + pattern.length() <= text.length(); i++) {
        in.run().touch(pattern);
        if (text.startsWith(pattern, i)) {
          return Values.several(i + 1.0, (double) (i + pattern.length()));
        }
      }
      return NIL;
    }
    PatternSearch search = new PatternSearch(in.run(), text, pattern, from);
    if (!search.next()) {
      return NIL;
    }
    return returnsPlace
        ? ObjectArrays.concat(
            Values.several(search.start + 1.0, (double) search.end),
            search.captures(),
            Object.class)
        : search.results();
  }

  private static Object iterate(Arguments in) {
    in.run().allocate(512);
    String text = in.text(0);
    String pattern = in.text(1);
    if (pattern.startsWith("^") && !in.run().isV0) {
      pattern = in.run().string("%" + pattern); // In gmatch, it is not an anchor.
    }
    PatternSearch search = new PatternSearch(in.run(), text, pattern, 0);
    return new Builtin(
        "gmatch",
        ignored -> search.next() ? search.results() : Values.NONE,
        512L + text.length() + pattern.length());
  }

  private static Object replace(Arguments in) {
    Run run = in.run();
    String text = in.text(0);
    PatternSearch search = new PatternSearch(run, text, in.text(1), 0);
    Object source = in.get(2);
    String template = Values.text(run, source);
    in.check(
        template != null || source instanceof Table || Values.isFunction(source),
        2,
        "string/function/table expected");
    int limit = in.integer(3, Integer.MAX_VALUE);
    StringBuilder result = new StringBuilder();
    int copied = 0;
    int count = 0;
    for (; count < limit && search.next(); count++) {
      run.append(result, text.substring(copied, search.start));
      if (template == null) {
        run.append(result, lookUp(run, source, search));
      } else {
        expand(run, template, search, result);
      }
      copied = search.end;
    }
    run.append(result, text.substring(copied));
    return Values.several(run.string(result), (double) count);
  }

  private static String lookUp(Run run, Object source, PatternSearch search) {
    Object value =
        source instanceof Table
            ? Operators.index(run, source, search.results()[0])
            : run.callForOne(source, search.results());
    String text = Values.isTrue(value) ? Values.text(run, value) : search.whole();
    if (text == null) {
      throw run.error("invalid replacement value (a " + Values.typeOf(value) + ")");
    }
    return text;
  }

  private static void expand(Run run, String template, PatternSearch search, StringBuilder to) {
    for (int i = 0; i < template.length(); i++) {
      boolean isEscaped = template.charAt(i) == '%' && i + 1 < template.length();
      char next = template.charAt(isEscaped ? ++i : i);
      boolean lacksEscaped = next == '%' && !isEscaped && !run.isV0;
      String part = lacksEscaped ? "\0" : String.valueOf(next);
      if (isEscaped && next >= '0' && next <= '9') {
        part =
            next == '0'
                ? search.whole()
                : Values.text(run, Values.at(search.results(), next - '1'));
      }
      if (part == null) {
        throw run.error("invalid capture index");
      }
      run.append(to, part);
    }
  }
}

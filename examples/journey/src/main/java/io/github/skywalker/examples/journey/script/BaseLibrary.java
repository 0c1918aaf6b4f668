package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import com.google.common.collect.ObjectArrays;
import com.google.common.primitives.UnsignedLong;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Function;

/** The global variables of scripts, and the basic functions of Lua. */
final class BaseLibrary {

  private static final Builtin NEXT =
      new Builtin("next", in -> in.table(0).next(in.run(), in.get(1)));
  private static final Builtin NEXT_INDEX = new Builtin("ipairs", BaseLibrary::nextIndex);
  private static final Table SHARED_V0 = shared(true);
  private static final Table SHARED = shared(false);
  private static final Table OF_STRINGS = withIndex(StringLibrary.of(false));

  private BaseLibrary() {}

  /** Returns the global variables of one execution. */
  static Table globals(Run run, Table keys, Table arguments) {
    if (!run.isV0) {
      return new Globals(SHARED, keys, arguments);
    }
    OrderedTable globals = new OrderedTable();
    globals.constant("KEYS", keys);
    globals.constant("ARGV", arguments);
    globals.constant("_G", globals);
    globals.metatable = withIndex(SHARED_V0);
    return globals;
  }

  private static Table withIndex(Object handler) {
    OrderedTable metatable = new OrderedTable();
    metatable.constant("__index", handler);
    return metatable;
  }

  private static Table shared(boolean isV0) {
    OrderedTable table = new OrderedTable();
    table.constant("_VERSION", "Lua 5.1");
    table.constant("string", StringLibrary.of(isV0));
    table.constant("table", TableLibrary.create(isV0));
    table.constant("math", MathLibrary.create(isV0));
    table.constant("bit", MathLibrary.createBit(isV0));
    table.constant("struct", StructLibrary.create());
    table.constant("cjson", JsonLibrary.create(isV0));
    table.constant("cmsgpack", MessagePackLibrary.create(isV0));
    table.constant("redis", RedisLibrary.create(isV0));
    table.constant("next", NEXT);
    table.define("pairs", in -> Values.several(NEXT, in.table(0), NIL));
    table.define("ipairs", in -> Values.several(NEXT_INDEX, in.table(0), 0.0));
    table.define("type", in -> Values.typeOf(in.any(0)));
    table.define("tostring", in -> text(in.run(), in.any(0)));
    table.define("tonumber", BaseLibrary::number);
    table.define("select", BaseLibrary::select);
    table.define("unpack", BaseLibrary::unpack);
    table.define("assert", BaseLibrary::require);
    table.define("error", BaseLibrary::raise);
    table.define("pcall", in -> protect(in, in.from(1), BaseLibrary::message));
    table.define("xpcall", in -> protect(in, Values.NONE, e -> in.run().callForOne(in.any(1), e)));
    table.define("rawequal", in -> Operators.identical(in.run(), in.any(0), in.any(1)));
    table.define("rawget", BaseLibrary::rawGet);
    table.define("rawset", BaseLibrary::rawSet);
    table.define("getmetatable", BaseLibrary::getMetatable);
    table.define("setmetatable", BaseLibrary::setMetatable);
    table.metatable = withIndex(new Builtin("__index", BaseLibrary::missingGlobal));
    if (!isV0) {
      table.unsupported(
          "", "collectgarbage", "gcinfo", "getfenv", "setfenv", "load", "loadstring", "newproxy");
      OrderedTable coroutine = new OrderedTable();
      coroutine.unsupported("coroutine.", "create", "resume", "running", "status", "wrap", "yield");
      table.constant("coroutine", coroutine);
      table.define("(arg)", BaseLibrary::extraArguments);
    }
    return table;
  }

  private static Object missingGlobal(Arguments in) {
    throw in.run()
        .error("Script attempted to access nonexistent global variable '" + in.text(1) + "'");
  }

  /** Builds the variable {@code arg} of a variadic function; see {@link SourceTranslation}. */
  private static Object extraArguments(Arguments in) {
    Table table = in.run().newTable(in.size(), 1);
    table.setAll(in.run(), 0, in.values());
    table.set(in.run(), "n", (double) in.size());
    return table;
  }

  private static Object nextIndex(Arguments in) {
    int index = in.integer(1) + 1;
    Object value = in.table(0).at(index);
    return value == NIL ? Values.NONE : Values.several((double) index, value);
  }

  private static Object text(Run run, Object value) {
    Object handler = Operators.metamethod(value, "__tostring");
    if (handler != NIL) {
      return run.callForOne(handler, value);
    } else if (value == NIL || value instanceof Boolean) {
      return value == NIL ? "nil" : value.toString();
    } else if (value == Values.Nil.JSON_NULL && !run.isV0) {
      return "userdata: (nil)";
    }
    String text = Values.text(run, value);
    return text != null
        ? text
        : run.string(
            Values.typeOf(value) + ": 0x" + HexFormat.of().toHexDigits(run.identityOf(value)));
  }

  private static Object number(Arguments in) {
    int base = in.integer(1, 10);
    in.check(base >= 2 && base <= 36, 1, "base out of range");
    if (base == 10) {
      Double number = Values.number(in.run(), in.any(0));
      return number == null ? NIL : number;
    }
    String text = in.run().string(in.text(0));
    if (!in.run().isV0) {
      in.run().step(text.length());
      return unsigned(Values.SPACE.trimFrom(Values.beforeZero(text)), base);
    }
    String digits = text.trim();
    boolean hasPrefix = base == 16 && digits.regionMatches(true, 0, "0x", 0, 2);
    try {
      return UnsignedLong.valueOf(digits.substring(hasPrefix ? 2 : 0), base).doubleValue();
    } catch (NumberFormatException noNumber) {
      in.run().step(500);
      return NIL;
    }
  }

  /** Parses a number like {@code strtoul} in C. */
  private static Object unsigned(String text, int base) {
    int start = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
    start += base == 16 && text.regionMatches(true, start, "0x", 0, 2) ? 2 : 0;
    long value = 0;
    boolean overflows = false;
    for (int i = start; i < text.length(); i++) {
      int digit = Character.digit(text.charAt(i), base);
      if (digit < 0) {
        return NIL;
      }
      overflows |= Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, base)) > 0;
      value = value * base + digit;
    }
    long bits = overflows ? -1 : text.startsWith("-") ? -value : value;
    return start == text.length() ? NIL : UnsignedLong.fromLongBits(bits).doubleValue();
  }

  private static Object select(Arguments in) {
    if (in.get(0).equals("#")) {
      return in.size() - 1.0;
    }
    int index = in.integer(0) < 0 ? in.size() + in.integer(0) : in.integer(0);
    in.check(index >= 1, 0, "index out of range");
    return in.from(index);
  }

  private static Object unpack(Arguments in) {
    Table table = in.table(0);
    int first = in.integer(1, 1);
    long count = Math.max(0, 1L + in.integer(2, table.length()) - first);
    if (count >= Run.MAX_VALUES) {
      throw in.run().error("too many results to unpack");
    }
    Object[] values = new Object[(int) count];
    Arrays.setAll(values, i -> table.at(first + i));
    return values;
  }

  private static Object require(Arguments in) {
    if (!Values.isTrue(in.any(0))) {
      throw in.run().error(in.get(1) == NIL ? "assertion failed!" : in.text(1));
    }
    return in.values();
  }

  private static Object raise(Arguments in) {
    String text = Values.text(in.run(), in.get(0));
    throw text != null && in.integer(1, 1) > 0
        ? in.run().error(text, in.run().isV0 ? 1 : in.integer(1, 1))
        : new ScriptError(in.get(0), false);
  }

  /** Returns the text of an error of a command, and any other error unchanged. */
  private static Object message(Object error) {
    return error instanceof Table table && table.get("err") instanceof String text ? text : error;
  }

  private static Object protect(
      Arguments in, Object[] arguments, Function<Object, Object> handler) {
    Object function = in.any(0);
    try {
      return ObjectArrays.concat((Object) true, in.run().call(function, arguments));
    } catch (ScriptError error) {
      if (error.isFatal) {
        throw error;
      }
      in.run().step(200);
      return Values.several(false, handler.apply(error.value));
    }
  }

  private static Object rawGet(Arguments in) {
    in.run().touch(in.get(1));
    return in.table(0).get(in.any(1));
  }

  private static Object rawSet(Arguments in) {
    in.table(0).set(in.run(), in.any(1), in.any(2));
    return in.get(0);
  }

  private static Object getMetatable(Arguments in) {
    if (in.get(0) instanceof String && !in.run().isV0) {
      return OF_STRINGS;
    }
    Object replacement = Operators.metamethod(in.any(0), "__metatable");
    return replacement == NIL && in.get(0) instanceof Table table && table.metatable != null
        ? table.metatable
        : replacement;
  }

  private static Object setMetatable(Arguments in) {
    Table table = in.table(0);
    table.requireWritable();
    if (Operators.metamethod(table, "__metatable") != NIL) {
      throw in.run().error("cannot change a protected metatable");
    }
    table.metatable = in.any(1) == NIL ? null : in.table(1);
    return table;
  }
}

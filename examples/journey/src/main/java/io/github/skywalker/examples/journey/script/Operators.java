package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.List;
import org.luaj.vm2.Lua;

/** The operators of Lua 5.1, with their metamethods. */
final class Operators {

  private static final int MAX_CHAIN = 100;

  /** The metamethods of the arithmetic instructions, in opcode order from {@code OP_ADD}. */
  private static final List<String> ARITHMETIC =
      List.of("__add", "__sub", "__mul", "__div", "__mod", "__pow", "__unm");

  private Operators() {}

  static Object metamethod(Object value, String name) {
    return value instanceof Table table && table.metatable != null
        ? table.metatable.get(name)
        : NIL;
  }

  private static Object metamethod(Object left, Object right, String name) {
    Object handler = metamethod(left, name);
    return handler == NIL ? metamethod(right, name) : handler;
  }

  static Object index(Run run, Object value, Object key) {
    Object target = value;
    for (int i = 0; i < MAX_CHAIN; i++) {
      run.touch(key);
      Object found =
          (target instanceof String ? StringLibrary.of(run.isV0) : table(run, target)).get(key);
      Object handler = found == NIL ? metamethod(target, "__index") : NIL;
      if (handler == NIL) {
        return found;
      } else if (Values.isFunction(handler)) {
        return run.callForOne(handler, target, key);
      }
      target = handler;
    }
    throw run.error("loop in gettable");
  }

  static void assign(Run run, Object owner, Object key, Object value) {
    Table target = table(run, owner);
    for (int i = 0; i < MAX_CHAIN; i++) {
      Object handler = metamethod(target, "__newindex");
      if (handler == NIL || target.get(key) != NIL) {
        target.set(run, key, value);
        return;
      } else if (Values.isFunction(handler)) {
        run.call(handler, target, key, value);
        return;
      }
      run.touch(key);
      target = table(run, handler);
    }
    throw run.error("loop in settable");
  }

  private static Table table(Run run, Object value) {
    if (value instanceof Table table) {
      return table;
    }
    throw attempt(run, "index", value);
  }

  static Object arithmetic(Run run, int operation, Object left, Object right) {
    Double a = Values.number(run, left);
    Double b = Values.number(run, right);
    if (a == null || b == null) {
      Object handler = metamethod(left, right, ARITHMETIC.get(operation - Lua.OP_ADD));
      if (handler == NIL) {
        throw attempt(run, "perform arithmetic on", a == null ? left : right);
      }
      return run.callForOne(handler, left, right);
    }
    run.weigh(operation == Lua.OP_POW ? Steps.SLOW_MATH : Steps.ARITHMETIC);
    return switch (operation) {
      case Lua.OP_ADD -> a + b;
      case Lua.OP_SUB -> a - b;
      case Lua.OP_MUL -> a * b;
      case Lua.OP_DIV -> a / b;
      case Lua.OP_MOD -> a - Math.floor(a / b) * b;
      case Lua.OP_POW -> StrictMath.pow(a, b);
      default -> -a;
    };
  }

  static double length(Run run, Object value) {
    if (value instanceof String text) {
      return text.length();
    } else if (value instanceof Table table) {
      run.weigh(Steps.LENGTH);
      return table.length();
    }
    throw attempt(run, "get length of", value);
  }

  static Object concatenate(Run run, Object left, Object right) {
    String a = Values.text(run, left);
    String b = Values.text(run, right);
    if (a != null && b != null) {
      run.allocate(40L + a.length() + b.length());
      return a.concat(b);
    }
    Object handler = metamethod(left, right, "__concat");
    if (handler == NIL) {
      throw attempt(run, "concatenate", a == null ? left : right);
    }
    return run.callForOne(handler, left, right);
  }

  static boolean identical(Run run, Object left, Object right) {
    run.touch(left);
    return (left instanceof Double a && right instanceof Double b)
        ? a.doubleValue() == b.doubleValue()
        : left.equals(right);
  }

  static boolean equal(Run run, Object left, Object right) {
    Object handler = metamethod(left, "__eq");
    return identical(run, left, right)
        || (handler != NIL
            && handler.equals(metamethod(right, "__eq"))
            && Values.isTrue(run.callForOne(handler, left, right)));
  }

  static boolean less(Run run, Object left, Object right, boolean orEqual) {
    run.touch(left);
    if (left instanceof Double a && right instanceof Double b) {
      return orEqual ? a <= b : a < b;
    } else if (left instanceof String a && right instanceof String b) {
      return orEqual ? a.compareTo(b) <= 0 : a.compareTo(b) < 0;
    }
    Object handler = comparison(run, left, right, orEqual ? "__le" : "__lt");
    if (handler != NIL) {
      return Values.isTrue(run.callForOne(handler, left, right));
    }
    Object strict = comparison(run, left, right, "__lt");
    if (strict != NIL) {
      return !Values.isTrue(run.callForOne(strict, right, left));
    }
    String first = Values.typeOf(left);
    String second = Values.typeOf(right);
    throw run.error(
        "attempt to compare "
            + (first.equals(second) ? "two " + first + " values" : first + " with " + second));
  }

  /** Returns the metamethod of a comparison. In Lua 5.1, both values must have it. */
  private static Object comparison(Run run, Object left, Object right, String name) {
    Object handler = metamethod(left, right, name);
    return run.isV0 || metamethod(left, name).equals(metamethod(right, name)) ? handler : NIL;
  }

  private static ScriptError attempt(Run run, String action, Object value) {
    return run.error("attempt to " + action + " a " + Values.typeOf(value) + " value");
  }
}

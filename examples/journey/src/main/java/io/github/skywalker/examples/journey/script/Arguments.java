package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.Arrays;

/** The arguments of a {@link Builtin}, counted from 0. A wrong type raises the error of Lua. */
record Arguments(Run run, String function, Object[] values) {

  int size() {
    return values.length;
  }

  Object get(int index) {
    return Values.at(values, index);
  }

  Object any(int index) {
    check(index < values.length, index, "value expected");
    return values[index];
  }

  Object[] from(int index) {
    return Arrays.copyOfRange(values, Math.min(index, values.length), values.length);
  }

  double number(int index) {
    Double number = Values.number(run, get(index));
    if (number == null) {
      throw wrongType(index, "number");
    }
    return number;
  }

  int integer(int index) {
    return (int) number(index);
  }

  int integer(int index, int otherwise) {
    return get(index) == NIL ? otherwise : integer(index);
  }

  String text(int index) {
    String text = Values.text(run, get(index));
    if (text == null) {
      throw wrongType(index, "string");
    }
    return text;
  }

  Table table(int index) {
    if (get(index) instanceof Table table) {
      return table;
    }
    throw wrongType(index, "table");
  }

  Object function(int index) {
    if (!Values.isFunction(get(index))) {
      throw wrongType(index, "function");
    }
    return get(index);
  }

  void check(boolean condition, int index, String problem) {
    if (!condition) {
      throw bad(index, problem);
    }
  }

  ScriptError bad(int index, String problem) {
    return run.error("bad argument #" + (index + 1) + " to '" + function + "' (" + problem + ")");
  }

  private ScriptError wrongType(int index, String type) {
    return bad(
        index,
        type + " expected, got " + (index < size() ? Values.typeOf(get(index)) : "no value"));
  }
}

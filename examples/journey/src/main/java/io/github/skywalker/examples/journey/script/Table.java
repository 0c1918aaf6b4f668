package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A table of Lua. The subclasses differ in the order of iteration, and in lengths with gaps. */
abstract class Table {

  static final int TABLE_BYTES = 128;
  static final int ELEMENT_BYTES = 24;
  static final int FIELD_BYTES = 96;

  private final boolean isReadOnly;

  @Nullable Table metatable;

  Table(boolean isReadOnly) {
    this.isReadOnly = isReadOnly;
  }

  static Table of(Run run, String key, Object value) {
    Table table = run.newTable();
    table.set(run, key, value);
    return table;
  }

  abstract int length();

  abstract Object at(int index);

  /** Returns the value of a key that is not a 32-bit integer. */
  abstract Object field(Object key);

  /** Like {@link #set}, with a valid key. */
  abstract void put(Run run, Object key, Object value);

  /** Stores the values of a table constructor, starting at key {@code after + 1}. */
  abstract void setAll(Run run, int after, Object[] values);

  /** Returns the key and the value that follow {@code key}; a single nil after the last key. */
  abstract Object[] next(Run run, Object key);

  final Object get(Object key) {
    return key instanceof Double number && number == number.intValue()
        ? at(number.intValue())
        : field(key);
  }

  final void requireWritable() {
    if (isReadOnly) {
      throw new ScriptError("Attempt to modify a readonly table", false);
    }
  }

  final void setAt(Run run, int index, Object value) {
    set(run, (double) index, value);
  }

  final void set(Run run, Object key, Object value) {
    if (isReadOnly) {
      throw run.error("Attempt to modify a readonly table");
    }
    if (key == NIL || (key instanceof Double number && number.isNaN())) {
      throw run.error("table index is " + (key == NIL ? "nil" : "NaN"));
    }
    run.touch(key);
    put(run, key, value);
  }

  final List<Object> keys(Run run) {
    List<Object> keys = new ArrayList<>();
    for (Object key = next(run, NIL)[0]; key != NIL; key = next(run, key)[0]) {
      run.allocate(ELEMENT_BYTES);
      keys.add(key);
    }
    return keys;
  }

  /** Returns the highest key if all keys are positive integers, otherwise -1. */
  static int highestIndex(List<Object> keys) {
    return keys.stream().anyMatch(key -> indexOf(key) < 1)
        ? -1
        : keys.stream().mapToInt(Table::indexOf).max().orElse(0);
  }

  /** Returns the value of a key that is a 32-bit integer, otherwise -1. */
  static int indexOf(Object key) {
    return key instanceof Double number && number == number.intValue() ? number.intValue() : -1;
  }
}

package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A table of Lua. Iteration visits the keys 1, 2, 3, … first, and then the other keys in the order
 * of insertion.
 */
final class Table {

  private static final int TABLE_BYTES = 128;
  private static final int ELEMENT_BYTES = 24;
  private static final int FIELD_BYTES = 96;

  /** A field outside of the array. A removed field stays, so that an iteration can continue. */
  private static final class Field {
    final Object key;
    Object value = NIL;
    @Nullable Field next;

    Field(Object key) {
      this.key = key;
    }
  }

  /** The values from key 1 on. The last one is not nil. */
  private final List<Object> array = new ArrayList<>(0);

  private final Map<Object, Field> fields = new HashMap<>(4);
  private @Nullable Field first;
  private @Nullable Field last;
  private final boolean isReadOnly;

  @Nullable Table metatable;

  /** Creates a table for a script. */
  Table(Run run) {
    run.allocate(TABLE_BYTES);
    isReadOnly = false;
  }

  /** Creates a library, which scripts cannot change. */
  Table() {
    isReadOnly = true;
  }

  static Table of(Run run, String key, Object value) {
    Table table = new Table(run);
    table.set(run, key, value);
    return table;
  }

  void define(String name, Function<Arguments, Object> code) {
    constant(name, new Builtin(name, code));
  }

  void constant(String name, Object value) {
    add(name).value = value;
  }

  int length() {
    return array.size();
  }

  Object at(int index) {
    return index >= 1 && index <= array.size() ? array.get(index - 1) : field((double) index);
  }

  Object get(Object key) {
    return key instanceof Double number && number == number.intValue()
        ? at(number.intValue())
        : field(key);
  }

  private Object field(Object key) {
    Field field = fields.get(key);
    return field == null ? NIL : field.value;
  }

  void requireWritable() {
    if (isReadOnly) {
      throw new ScriptError("Attempt to modify a readonly table", false);
    }
  }

  void setAt(Run run, int index, Object value) {
    set(run, (double) index, value);
  }

  void set(Run run, Object key, Object value) {
    if (isReadOnly) {
      throw run.error("Attempt to modify a readonly table");
    }
    if (key == NIL || (key instanceof Double number && number.isNaN())) {
      throw run.error("table index is " + (key == NIL ? "nil" : "NaN"));
    }
    run.touch(key);
    int index = indexOf(key);
    if (index >= 1 && index <= array.size()) {
      array.set(index - 1, value);
      trim();
    } else if (index == array.size() + 1 && value != NIL) {
      for (Object next = value; next != NIL; next = at(array.size() + 1)) {
        append(run, next);
      }
    } else {
      Object normal = index == 0 ? (Object) 0.0 : key;
      Field field = fields.get(normal);
      if (field != null) {
        field.value = value;
      } else if (value != NIL) {
        run.allocate(FIELD_BYTES);
        add(normal).value = value;
      }
    }
  }

  /**
   * Stores the values of a table constructor, starting at key {@code after + 1}. As in Lua, a nil
   * does not end the array.
   */
  void setAll(Run run, int after, Object[] values) {
    while (array.size() < after + values.length || at(array.size() + 1) != NIL) {
      append(run, at(array.size() + 1));
    }
    for (int i = 0; i < values.length; i++) {
      array.set(after + i, values[i]);
    }
    trim();
  }

  /** Returns the key and the value that follow {@code key}; a single nil after the last key. */
  Object[] next(Run run, Object key) {
    run.touch(key);
    Field field = fields.get(key);
    if (field == null) {
      if (key != NIL && indexOf(key) < 1) {
        throw run.error("invalid key to 'next'");
      }
      for (int i = Math.max(0, indexOf(key)); i < array.size(); i++) {
        run.step(1);
        if (array.get(i) != NIL) {
          return Values.several(i + 1.0, array.get(i));
        }
      }
    }
    for (field = field == null ? first : field.next; field != null; field = field.next) {
      run.step(1);
      if (field.value != NIL) {
        return Values.several(field.key, field.value);
      }
    }
    return Values.several(NIL);
  }

  List<Object> keys(Run run) {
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

  private static int indexOf(Object key) {
    return key instanceof Double number && number == number.intValue() ? number.intValue() : -1;
  }

  private void append(Run run, Object value) {
    run.allocate(ELEMENT_BYTES);
    array.add(value);
    Field moved = fields.remove((double) array.size());
    if (moved != null) {
      moved.value = NIL;
    }
  }

  private void trim() {
    while (!array.isEmpty() && array.get(array.size() - 1) == NIL) {
      array.remove(array.size() - 1);
    }
  }

  private Field add(Object key) {
    Field field = new Field(key);
    fields.put(key, field);
    if (last == null) {
      first = field;
    } else {
      last.next = field;
    }
    last = field;
    return field;
  }
}

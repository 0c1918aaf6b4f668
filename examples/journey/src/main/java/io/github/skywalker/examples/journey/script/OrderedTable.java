package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A table of a library, or of a script in machine version 0. Iteration visits the keys 1, 2, 3, …
 * first, and then the other keys in the order of insertion.
 */
final class OrderedTable extends Table {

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

  /** Creates a table for a script. */
  OrderedTable(Run run) {
    super(false);
    run.allocate(TABLE_BYTES);
  }

  /** Creates a library, which scripts cannot change. */
  OrderedTable() {
    super(true);
  }

  void define(String name, Function<Arguments, Object> code) {
    constant(name, new Builtin(name, code));
  }

  /** Defines functions that end the script, so that it cannot continue with another result. */
  void unsupported(String prefix, String... names) {
    for (String name : names) {
      define(
          name,
          in -> {
            throw new ScriptError("journey does not support " + prefix + name, true);
          });
    }
  }

  void constant(String name, Object value) {
    Field known = fields.get(name);
    (known == null ? add(name) : known).value = value;
  }

  @Override
  int length() {
    return array.size();
  }

  @Override
  Object at(int index) {
    return index >= 1 && index <= array.size() ? array.get(index - 1) : field((double) index);
  }

  @Override
  Object field(Object key) {
    Field field = fields.get(key);
    return field == null ? NIL : field.value;
  }

  @Override
  void put(Run run, Object key, Object value) {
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

  /** As in Lua, a nil does not end the array. */
  @Override
  void setAll(Run run, int after, Object[] values) {
    while (array.size() < after + values.length || at(array.size() + 1) != NIL) {
      append(run, at(array.size() + 1));
    }
    for (int i = 0; i < values.length; i++) {
      array.set(after + i, values[i]);
    }
    trim();
  }

  @Override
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

package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.List;

/** The global variables of one execution: its own three, and the libraries that all share. */
final class Globals extends Table {

  private static final List<String> NAMES = List.of("KEYS", "ARGV", "_G");

  private final Table shared;
  private final Object[] values;

  Globals(Table shared, Table keys, Table arguments) {
    super(true);
    this.shared = shared;
    this.values = new Object[] {keys, arguments, this};
    this.metatable = shared.metatable;
  }

  @Override
  int length() {
    return 0;
  }

  @Override
  Object at(int index) {
    return NIL;
  }

  @Override
  Object field(Object key) {
    Object value = shared.field(key);
    int own = value == NIL ? NAMES.indexOf(key) : -1;
    return own < 0 ? value : values[own];
  }

  @Override
  Object[] next(Run run, Object key) {
    int next = NAMES.indexOf(key) + 1;
    if (key == NIL || (next > 0 && next < NAMES.size())) {
      return Values.several(NAMES.get(next), values[next]);
    }
    return shared.next(run, next == 0 ? key : NIL);
  }

  @Override
  void put(Run run, Object key, Object value) {
    requireWritable();
  }

  @Override
  void setAll(Run run, int after, Object[] elements) {
    requireWritable();
  }
}

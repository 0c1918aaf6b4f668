package io.github.skywalker.examples.journey.script;

/** A function of a script, with the variables that it has captured. */
final class Closure {

  /** A captured variable. It is a register of its function until its scope ends. */
  static final class Variable {
    private Object[] place;
    private int index;

    Variable(Object[] place, int index) {
      this.place = place;
      this.index = index;
    }

    Object get() {
      return place[index];
    }

    void set(Object value) {
      place[index] = value;
    }

    void detach() {
      place = new Object[] {get()};
      index = 0;
    }
  }

  final Bytecode code;
  final Variable[] captured;

  Closure(Bytecode code, Variable... captured) {
    this.code = code;
    this.captured = captured;
  }

  /** Returns the memory of a closure with this number of captured variables. */
  static long bytes(int variables) {
    return 64L * (1 + variables);
  }
}

package io.github.skywalker.examples.journey.script;

import java.util.function.Function;

/**
 * A function of a library.
 *
 * @param code returns one value, or an array of values
 * @param heldBytes the memory of the script that the function keeps
 */
record Builtin(String name, Function<Arguments, Object> code, long heldBytes) {

  Builtin(String name, Function<Arguments, Object> code) {
    this(name, code, 0);
  }
}

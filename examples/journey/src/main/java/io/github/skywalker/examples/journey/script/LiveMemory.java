package io.github.skywalker.examples.journey.script;

import com.google.common.collect.Sets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/**
 * Adds up the memory that a script can still reach, with the same result on every replica. A string
 * counts once for each reference, because the JVM decides which equal strings are one object.
 */
final class LiveMemory {

  private final Set<Object> seen = Sets.newIdentityHashSet();
  private final Deque<Object> unvisited = new ArrayDeque<>();
  private final Run run;
  private long bytes;
  private long values;

  LiveMemory(Run run) {
    this.run = run;
  }

  void addBytes(long count) {
    bytes += count;
  }

  void add(Object value) {
    values++;
    if (value instanceof String text) {
      bytes += Run.STRING_BYTES + text.length();
    } else if (value instanceof Builtin builtin) {
      bytes += builtin.heldBytes();
    } else if ((value instanceof HashedTable || value instanceof Closure) && seen.add(value)) {
      unvisited.push(value);
    }
  }

  void addAll(Object[] several) {
    for (Object value : several) {
      add(value);
    }
  }

  /** Returns the bytes of the added values, and of all values that they refer to. */
  long total() {
    while (!unvisited.isEmpty()) {
      Object next = unvisited.pop();
      if (next instanceof HashedTable table) {
        table.addTo(run, this);
      } else if (next instanceof Closure closure) {
        bytes += Closure.bytes(closure.captured.length);
        for (Closure.Variable variable : closure.captured) {
          add(variable.get());
        }
      }
    }
    return bytes;
  }

  /** Returns the work of {@link #total}. */
  long steps() {
    return values / 4 + 2L * seen.size();
  }
}

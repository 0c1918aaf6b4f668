package io.github.skywalker.examples.journey.script;

import com.google.common.collect.ObjectArrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** One execution of a script. It counts the steps, the allocated bytes and the nested calls. */
final class Run {

  static final String EXCEEDED = "the script has exceeded the limit of ";
  static final long MAX_STEPS = 20_000_000;

  /**
   * The limit for nested calls. It is low enough that the Java stack never overflows, which would
   * happen at a different depth on each replica.
   */
  static final int MAX_DEPTH = 200;

  /** The highest number of values that a function can return or pass on. */
  static final int MAX_VALUES = 8000;

  private static final int STRING_BYTES = 40;

  final Script.Host host;

  /** The line that is being executed. */
  int line;

  /** Whether {@code redis.call} returns the types of RESP3. */
  boolean resp3;

  /** Whether a Redis command is running. Stays true if the command throws an exception. */
  boolean isInCommand;

  /** The random generator of the script; null until the script calls {@code math.randomseed}. */
  @Nullable Random seeded;

  private final Map<Object, Integer> identities = new HashMap<>();
  private long steps;
  private long bytes;
  private int depth;

  Run(Script.Host host) {
    this.host = host;
  }

  void step(long count) {
    steps += count;
    if (steps > MAX_STEPS) {
      throw new ScriptError(EXCEEDED + MAX_STEPS + " steps", true);
    }
  }

  /** Counts the work of comparing a value, or of finding it in a table. */
  void touch(Object value) {
    step(value instanceof String text ? 1 + text.length() / 64 : 1);
  }

  /** Counts memory before it is allocated. Freed memory is not subtracted. */
  void allocate(long count) {
    bytes += count;
    if (bytes > host.maxBytes()) {
      throw new ScriptError(EXCEEDED + host.maxBytes() + " allocated bytes", true);
    }
    host.uses(bytes);
  }

  long freeBytes() {
    return host.maxBytes() - bytes;
  }

  void allocateString(int length) {
    allocate((long) STRING_BYTES + length);
  }

  /** Counts the memory of a new string, and returns the string. */
  String string(CharSequence text) {
    allocateString(text.length());
    return text.toString();
  }

  /**
   * Appends a part of a string. Counts twice its length, because a builder needs spare room while
   * it grows.
   */
  void append(StringBuilder to, String part) {
    countAppended(part);
    to.append(part);
  }

  void countAppended(String part) {
    step(1);
    allocate(2L * part.length());
  }

  ScriptError error(String message) {
    return new ScriptError(string(Script.NAME + ":" + line + ": " + message), false);
  }

  /** Returns a number that replaces the address of a table or function. */
  int identityOf(Object value) {
    allocate(64);
    return identities.computeIfAbsent(value, added -> identities.size() + 1);
  }

  Object callForOne(Object function, Object... arguments) {
    return Values.at(call(function, arguments), 0);
  }

  Object[] call(Object function, Object... arguments) {
    if (depth == MAX_DEPTH) {
      throw error("stack overflow");
    }
    depth++;
    try {
      int caller = line;
      Object[] results = dispatch(function, arguments);
      step(2L + arguments.length + results.length);
      line = caller;
      return results;
    } finally {
      depth--;
    }
  }

  private Object[] dispatch(Object function, Object[] arguments) {
    if (function instanceof Closure closure) {
      return Frame.call(this, closure, arguments);
    }
    if (function instanceof Builtin builtin) {
      Object result = builtin.code().apply(new Arguments(this, builtin.name(), arguments));
      return result instanceof Object[] several ? several : new Object[] {result};
    }
    Object handler = Operators.metamethod(function, "__call");
    if (!Values.isFunction(handler)) {
      throw error("attempt to call a " + Values.typeOf(function) + " value");
    }
    return dispatch(handler, ObjectArrays.concat(function, arguments));
  }
}

package io.github.skywalker.examples.journey.script;

import com.google.common.collect.MapMaker;
import com.google.common.collect.ObjectArrays;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import java.util.Map;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/** One execution of a script. It counts the steps, the allocated bytes and the nested calls. */
final class Run {

  static final String EXCEEDED = "the script has exceeded the limit of ";

  /** The limit for one value, because it is copied while it is built. */
  private static final long VALUE_BYTES = ScriptMemory.LEAST_BYTES;

  /**
   * The limit for nested calls. It is low enough that the Java stack never overflows, which would
   * happen at a different depth on each replica.
   */
  static final int MAX_DEPTH = 200;

  /** The highest number of values that a function can return or pass on. */
  static final int MAX_VALUES = 8000;

  static final int STRING_BYTES = 40;

  /** Freed memory counts as steps, which limit the time that a script spends on copying. */
  private static final int FREED_BYTES_PER_STEP = 64;

  /** A call that has not returned. */
  private static final class Call {
    final @Nullable Call caller;
    final int callerLine;
    Object[] arguments;

    /** Null in a function of a library. */
    @Nullable Frame frame;

    /** The allocations of a function of a library, which may still use all of them. */
    long bytes;

    Call(@Nullable Call caller, int callerLine, Object[] arguments) {
      this.caller = caller;
      this.callerLine = callerLine;
      this.arguments = arguments;
    }
  }

  final Script.Host host;

  /**
   * Whether the script runs in {@link MachineVersion#V0}. All results, error texts and counts must
   * then be those of release 0.3.0, even where they differ from those of Redis.
   */
  final boolean isV0;

  /** Whether steps and memory count as since {@link MachineVersion#V3}. */
  final boolean isWeighted;

  private final long maxSteps;

  /** The line that is being executed. */
  int line;

  /** Whether {@code redis.call} returns the types of RESP3. */
  boolean resp3;

  /** Whether a Redis command is running. Stays true if the command throws an exception. */
  boolean isInCommand;

  /** The random generator of the script; null until the script calls {@code math.randomseed}. */
  @Nullable DoubleSupplier seeded;

  private @Nullable Map<Object, Integer> identities;
  private int lastIdentity;
  private Call running = new Call(null, 0, Values.NONE);
  private long steps;
  private long bytes;
  private long measuredBytes;
  private int depth;

  Run(Script.Host host, MachineVersion version) {
    this.host = host;
    this.isV0 = version == MachineVersion.V0;
    this.isWeighted = version.isAtLeast(MachineVersion.V3);
    this.maxSteps = isWeighted ? Steps.LIMIT : Steps.LIMIT_BEFORE_V3;
  }

  Table newTable() {
    return newTable(0, 0);
  }

  /** Creates a table with room for some elements and fields. */
  Table newTable(int elements, int fields) {
    return isV0 ? new OrderedTable(this) : new HashedTable(this, elements, fields);
  }

  /** Names the values that are in use outside of all calls. */
  void keep(Object... values) {
    running.arguments = values;
    running.bytes = 0;
  }

  /** Notes the frame that executes the present call. */
  void enter(Frame frame) {
    running.frame = frame;
  }

  void step(long count) {
    steps += count;
    if (steps > maxSteps) {
      throw new ScriptError(EXCEEDED + maxSteps + " steps", true);
    }
  }

  /** Counts additional {@link Steps}. */
  void weigh(long count) {
    if (isWeighted) {
      step(count);
    }
  }

  /** Counts the work of comparing a value, or of finding it in a table. */
  void touch(Object value) {
    step(value instanceof String text ? 1 + text.length() / 64 : 1);
  }

  /** Counts memory before it is allocated. */
  void allocate(long count) {
    if (bytes + count > host.maxBytes() && count <= host.maxBytes()) {
      subtractFreed();
    }
    bytes += count;
    running.bytes += count;
    if (bytes > host.maxBytes()) {
      throw new ScriptError(EXCEEDED + host.maxBytes() + " allocated bytes", true);
    }
    checkValue(count);
    weigh(count / Steps.ALLOCATED_BYTES_PER_STEP);
    host.uses(bytes);
  }

  /** Ends the script if one value would be too long. */
  private void checkValue(long size) {
    if (isWeighted && size > VALUE_BYTES) {
      throw new ScriptError(EXCEEDED + VALUE_BYTES + " allocated bytes for one value", true);
    }
  }

  long freeBytes() {
    if (bytes - measuredBytes > host.maxBytes() / 4) {
      subtractFreed();
    }
    return host.maxBytes() - bytes;
  }

  private void subtractFreed() {
    if (isV0) {
      return;
    }
    LiveMemory live = new LiveMemory(this);
    for (Call call = running; call != null; call = call.caller) {
      live.addAll(call.arguments);
      if (call.frame == null) {
        live.addBytes(call.bytes);
      } else {
        call.frame.addTo(live);
      }
    }
    measuredBytes = Math.min(bytes, live.total());
    step(live.steps() + (bytes - measuredBytes) / FREED_BYTES_PER_STEP);
    bytes = measuredBytes;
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
    step(1);
    allocate(2L * part.length());
    checkValue((long) to.length() + part.length());
    to.append(part);
  }

  /** Returns an error of the running instruction, or of the call of a function of a library. */
  ScriptError error(String message) {
    return error(message, running.frame == null ? 1 : 0);
  }

  /** Returns an error with the line of a caller. Level 0 is the running function. */
  ScriptError error(String message, int level) {
    int shown = line;
    Call call = running;
    for (int i = 0; !isV0 && i < level && call != null; i++) {
      shown = call.callerLine;
      call = call.caller;
    }
    boolean hasLine = isV0 || (call != null && call.frame != null);
    return new ScriptError(
        string(hasLine ? Script.NAME + ":" + shown + ": " + message : message), false);
  }

  /**
   * Returns the error for a limit that is lower than in Redis. A script cannot catch it, because it
   * would continue differently than in Redis.
   */
  ScriptError overflow(String message) {
    return new ScriptError(error(message).value, !isV0);
  }

  /** Returns a number that replaces the address of a table or function. */
  int identityOf(Object value) {
    allocate(64);
    weigh(Steps.IDENTITY);
    if (identities == null) {
      identities = new MapMaker().concurrencyLevel(1).weakKeys().makeMap();
    }
    return identities.computeIfAbsent(value, added -> ++lastIdentity);
  }

  Object callForOne(Object function, Object... arguments) {
    return Values.at(call(function, arguments), 0);
  }

  Object[] call(Object function, Object... arguments) {
    if (depth == MAX_DEPTH) {
      throw overflow("stack overflow");
    }
    depth++;
    Call caller = running;
    running = new Call(caller, line, arguments);
    try {
      Object[] results = dispatch(function, arguments);
      step(2L + arguments.length + results.length);
      line = running.callerLine;
      return results;
    } finally {
      running = caller;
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

package io.github.skywalker.api;

import org.jspecify.annotations.Nullable;

/**
 * Passes the {@linkplain Execution#format format} of a command or wake-up to code that has no
 * {@link Execution}, such as the codec of an event. That code can then execute an old log as the
 * old release did. Thread: any.
 */
public final class LogFormat {
  private static final int NEWEST = 9;
  private static final ScopedValue<Integer> PRESENT = ScopedValue.newInstance();

  private LogFormat() {}

  /** Returns the format of what this thread executes; the newest one outside of an execution. */
  public static int present() {
    return PRESENT.orElse(NEWEST);
  }

  /** Runs a call of a machine in a format. The library does so for each command and wake-up. */
  public static <R extends @Nullable Object, X extends Throwable> R call(
      int format, ScopedValue.CallableOp<R, X> call) throws X {
    return format == present() ? call.call() : ScopedValue.where(PRESENT, format).call(call);
  }
}

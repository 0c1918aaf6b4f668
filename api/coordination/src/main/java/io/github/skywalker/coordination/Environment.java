package io.github.skywalker.coordination;

/**
 * The clock and the threads of a {@link Coordination}. Only a simulation needs other ones than
 * {@link #system}. Thread: any.
 */
public interface Environment {
  /** A task that waits for its time. */
  @FunctionalInterface
  interface Timer {
    /** Drops the task, unless it has begun. Thread: the loop. */
    void cancel();
  }

  /** Returns the monotonic clock of this computer, with daemon threads that end when idle. */
  static Environment system() {
    return SystemEnvironment.INSTANCE;
  }

  /** Returns the time of a monotonic clock. */
  long nanos();

  /** Runs a task on the loop: one task at a time, in the order of the calls. No task blocks. */
  void execute(Runnable task);

  /** Runs a task on the loop, after a delay by {@link #nanos}. */
  Timer schedule(long delayNanos, Runnable task);

  /** Runs code of the application. It may block, and must delay neither the loop nor other code. */
  void callBack(Runnable task);

  /** Returns a random number that no other process draws. */
  long randomId();
}

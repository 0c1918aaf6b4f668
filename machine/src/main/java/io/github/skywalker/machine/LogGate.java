package io.github.skywalker.machine;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes tasks to the apply loop in order, and holds a value back until the log holds it on disk.
 * Rule V6. Guarded by the lock of {@link ApplyQueue}.
 */
final class LogGate {

  /** A task that needs the records up to an instance on disk. */
  interface AfterLog extends Runnable {
    long instance();

    /** Runs instead if the gate is abandoned before that. */
    void abandon();
  }

  private final Executor loop;

  /** The first task that waits for the log, and all later tasks; null if there is none. */
  private @Nullable Queue<Runnable> held;

  private volatile long loggedUpTo = Long.MAX_VALUE;
  private boolean abandoned;

  LogGate(Executor loop) {
    this.loop = loop;
  }

  /** Runs a task on the loop, after all earlier ones. */
  void execute(Runnable task) {
    Runnable admitted = held == null ? admit(task) : null;
    if (admitted == null) {
      held = held == null ? new ArrayDeque<>(2) : held;
      held.add(task);
    } else {
      loop.execute(admitted);
    }
  }

  /** Returns the code to run for a task now; null if the task must wait for the log. */
  @Nullable Runnable admit(Runnable task) {
    if (task instanceof AfterLog waiting && waiting.instance() > loggedUpTo) {
      return abandoned ? waiting::abandon : null;
    }
    return task;
  }

  /** See {@link ApplyQueue#setLoggedUpTo}. */
  void setLoggedUpTo(long instance) {
    loggedUpTo = instance;
    release();
  }

  /** Thread: any. */
  long loggedUpTo() {
    return loggedUpTo;
  }

  /** Stops waiting for the log. */
  void abandon() {
    abandoned = true;
    release();
  }

  private void release() {
    while (held != null) {
      Runnable admitted = admit(held.element());
      if (admitted == null) {
        return;
      }
      held.remove();
      held = held.isEmpty() ? null : held;
      loop.execute(admitted);
    }
  }
}

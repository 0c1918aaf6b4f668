package io.github.skywalker.paxos;

import io.github.skywalker.util.MemoryAlarm;
import org.jspecify.annotations.Nullable;

/**
 * Tells a program of an {@code OutOfMemoryError} that the library has caught, so that the program
 * can end its process. The nodes of the process close by themselves. A watch lasts as long as the
 * process.
 *
 * <p>Thread: any.
 */
public final class OutOfMemoryWatch {

  private final MemoryAlarm alarm;

  /**
   * Starts a daemon thread that runs the action after the first error. The library reserves a few
   * megabytes for the action, and repeats it until it returns without an exception.
   */
  public OutOfMemoryWatch(String threadName, Runnable action) {
    this.alarm = MemoryAlarm.start(threadName, action);
  }

  /**
   * Reports an exception that the program has caught. If a lack of memory has caused it, all nodes
   * of the process close, and all actions run. The call can then block for a quarter of a second.
   * Allocates no memory.
   */
  public static void check(Throwable failure) {
    MemoryAlarm.check(failure);
  }

  /** Returns the latest error; null if there is none. */
  public @Nullable OutOfMemoryError cause() {
    return alarm.cause();
  }
}

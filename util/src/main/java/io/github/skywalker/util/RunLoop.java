package io.github.skywalker.util;

/**
 * A task loop with timers. In production it is a thread; in the simulation it runs in virtual time.
 */
public interface RunLoop extends TaskLoop {

  /**
   * Runs a task when the clock of this loop has reached a given time. Thread: any.
   *
   * @param nanos the time on this clock, in nanoseconds
   * @param task the task
   * @return the timer, which can be cancelled
   */
  Timer at(long nanos, Runnable task);

  /** Like {@link #at}, but the task overtakes the other timers that are due. */
  default Timer atFirst(long nanos, Runnable task) {
    return at(nanos, task);
  }

  /**
   * Runs the tasks that were added before, drops all timers, and ends the loop. Waits for the end,
   * unless it is called from a task of this loop.
   */
  @Override
  void close();

  /** A task that is scheduled for a later time. */
  interface Timer {

    /**
     * Drops the task, unless it has already started. Repeated calls have no effect. Thread: any.
     */
    void cancel();
  }
}

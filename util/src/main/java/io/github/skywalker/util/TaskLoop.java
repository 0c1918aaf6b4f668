package io.github.skywalker.util;

/**
 * Runs tasks one after the other, in the order in which they were added. No lock is needed for
 * state that only the tasks of one loop use.
 */
public interface TaskLoop extends SerialExecutor, AutoCloseable {

  /**
   * Adds a task, which runs after all tasks that were added before. Never blocks. If a task throws,
   * the exception is logged and the loop continues. After {@link #close}, tasks are dropped.
   * Thread: any, including the tasks of this loop.
   */
  @Override
  void execute(Runnable task);

  /**
   * Like {@link #execute}, but the task runs before all tasks that wait and were not added by this
   * method. For short tasks that must not be delayed by much work.
   */
  default void executeFirst(Runnable task) {
    execute(task);
  }

  /**
   * Like {@link #execute}, but does not wake the thread of the loop. The caller must call {@link
   * #wake} after it has added all its tasks. Waking a thread takes longer than most tasks.
   */
  default void gather(Runnable task) {
    execute(task);
  }

  /**
   * Like {@link #execute}, for a task that is long because the load is high. If the caller is an
   * {@link InlineRunner}, it runs neither this task nor, for a while, those of other loops.
   */
  default void executeLong(Runnable task) {
    execute(task);
  }

  /** Makes the loop run the tasks that {@link #gather} has added. */
  default void wake() {}

  /**
   * Runs the tasks that were added before, and ends the loop. Waits for the end, unless it is
   * called from a task of this loop.
   */
  @Override
  void close();

  /**
   * Like {@link #close()}, but waits for a limited time. Can be called again.
   *
   * @return whether the loop has ended; also true if the method is called from a task of this loop
   */
  default boolean close(long timeoutNanos) {
    close();
    return true;
  }

  /**
   * Replaces the thread that runs this loop. Called if a task does not return, so that the waiting
   * tasks can run. The blocked task then runs concurrently with them until it returns. Does nothing
   * if the loop cannot replace its thread.
   */
  default void replaceThread() {}
}

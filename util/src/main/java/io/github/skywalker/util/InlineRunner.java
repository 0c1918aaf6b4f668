package io.github.skywalker.util;

/**
 * A thread that runs the tasks of other loops when its own loop has nothing to do. On a lightly
 * loaded node, waking a thread takes longer than the tasks for which it is woken.
 *
 * <p>A loop offers itself only if its {@link BusyTime} is short. The runner's own loop must
 * continue even if an offered task then blocks.
 */
public interface InlineRunner {
  /** A loop that has waiting tasks, and whose own thread was not woken for them. */
  interface Guest {
    /**
     * Runs the waiting tasks on the calling thread, for a short time. Wakes the loop's own thread
     * for all tasks that remain.
     */
    void runInline();

    /** Wakes the loop's own thread instead. Thread: any. */
    void wakeOwnThread();
  }

  /**
   * Offers a loop. Thread: this one.
   *
   * @return true if one method of the loop will be called soon; false if the caller must wake it
   */
  boolean offer(Guest loop);

  /** Refuses all offers for a while, because the load is high. Thread: this one. */
  void noteHighLoad();

  /** Offers a loop to the calling thread. Returns false if that thread does not take it. */
  static boolean offerToCallingThread(Guest loop) {
    return Thread.currentThread() instanceof InlineRunner runner && runner.offer(loop);
  }
}

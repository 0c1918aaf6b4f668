package io.github.skywalker.paxos.runtime;

import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.TaskLoop;
import java.util.concurrent.Executor;

/**
 * Passes tasks from one loop to another, and wakes the other loop as rarely as possible. The first
 * task wakes it at once. Further tasks only wake it when {@link #MAX_GATHERED} tasks were passed
 * on, and when the first loop has run the tasks that were already in its queue. If there are many
 * groups, one wake-up then serves many tasks.
 */
final class BatchingExecutor implements Executor {

  /** The number of tasks after which the other loop is woken early. */
  private static final int MAX_GATHERED = 16;

  private final TaskLoop from;
  private final TaskLoop to;

  /** The number of tasks that were passed on since {@link #end}. Thread: {@code from}. */
  private int gathered;

  BatchingExecutor(TaskLoop from, TaskLoop to) {
    this.from = from;
    this.to = to;
  }

  /**
   * Passes on a task. If the caller is not a task of {@code from}, it wakes the other loop at once.
   */
  @Override
  @NotInlined
  public void execute(Runnable task) {
    if (!from.inLoop()) {
      to.execute(task);
      return;
    }
    gathered++;
    if (gathered == 1) {
      to.execute(task);
      from.execute(this::end);
      return;
    }
    to.gather(task);
    if (gathered == MAX_GATHERED) {
      to.wake();
    }
  }

  private void end() {
    if (gathered > 1) {
      to.wake();
    }
    gathered = 0;
  }
}

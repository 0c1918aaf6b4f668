package io.github.skywalker.paxos.runtime;

import com.google.common.util.concurrent.MoreExecutors;
import io.github.skywalker.util.SerialExecutor;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs the callbacks of a group in order, on the executor of the application. Thread: any. */
final class GroupCallbacks implements SerialExecutor {
  private final Executor inOrder;

  /** The thread that is running a callback now, or null. */
  private volatile @Nullable Thread running;

  GroupCallbacks(Executor ofApplication) {
    this.inOrder = MoreExecutors.newSequentialExecutor(ofApplication);
  }

  @Override
  public void execute(Runnable task) {
    inOrder.execute(() -> {
      running = Thread.currentThread();
      try {
        task.run();
      } finally {
        running = null;
      }
    });
  }

  @Override
  public boolean inLoop() {
    return running == Thread.currentThread();
  }
}

package io.github.skywalker.paxos.runtime;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;

/**
 * Limits the bytes per second that are sent to nodes that lag, so that enough disk and network
 * bandwidth remains for other traffic. The tasks that send run in order, on one loop.
 *
 * <p>Thread: any.
 */
public final class TransferRate {

  private final RunLoop loop;
  private final Clock clock;
  private final long bytesPerSecond;

  /** The time at which the next task may run. Guarded by this object. */
  private long freeAt;

  /**
   * The tasks that have not ended. The first one is running or scheduled. Guarded by this object.
   */
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  public TransferRate(RunLoop loop, Clock clock, long bytesPerSecond) {
    this.loop = loop;
    this.clock = clock;
    this.bytesPerSecond = bytesPerSecond;
    this.freeAt = clock.nanos();
  }

  /** Runs a task when the rate allows it. */
  public synchronized void execute(Runnable task) {
    tasks.add(task);
    if (tasks.size() == 1) {
      schedule(task);
    }
  }

  private void schedule(Runnable task) {
    Runnable run =
        () -> {
          try {
            task.run();
          } finally {
            ended();
          }
        };
    if (freeAt - clock.nanos() <= 0) {
      loop.execute(run);
    } else {
      loop.at(freeAt, run);
    }
  }

  private synchronized void ended() {
    tasks.remove();
    if (!tasks.isEmpty()) {
      schedule(tasks.element());
    }
  }

  /** Called by a task with the number of bytes that it has sent. */
  public synchronized void sent(long bytes) {
    long now = clock.nanos();
    long from = freeAt - now > 0 ? freeAt : now;
    freeAt = from + (long) (bytes * 1e9 / bytesPerSecond);
  }
}

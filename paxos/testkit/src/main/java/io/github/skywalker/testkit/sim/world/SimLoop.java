package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * A simulated run loop. Each task runs as one event of the {@link Scheduler}, after a random delay.
 */
final class SimLoop implements RunLoop {

  private final SimProcess process;
  private final String name;
  private final LongSupplier delay;
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();
  private int waitingMessages;
  private long waitingBytes;
  private boolean scheduled;
  private boolean running;
  private boolean closing;

  /**
   * A task.
   *
   * @param messageBytes the size of the message that has caused it; 0 if none has
   */
  private record Task(Runnable task, int messageBytes) {}

  SimLoop(SimProcess process, String name, LongSupplier delay) {
    this.process = process;
    this.name = name;
    this.delay = delay;
  }

  @Override
  public void execute(Runnable task) {
    if (closing && !running) {
      return;
    }
    int bytes = process.receivingBytes();
    if (bytes != 0) {
      waitingBytes += bytes;
      waitingMessages++;
      process.checkWaiting(name, waitingMessages, waitingBytes);
    }
    tasks.add(new Task(task, bytes));
    schedule();
  }

  private void schedule() {
    if (!scheduled && !tasks.isEmpty()) {
      scheduled = true;
      process.after(delay.getAsLong(), this::runOne);
    }
  }

  private void runOne() {
    scheduled = false;
    Task next = tasks.remove();
    waitingBytes -= next.messageBytes();
    waitingMessages -= next.messageBytes() == 0 ? 0 : 1;
    running = true;
    try {
      process.run(name, next.task());
    } finally {
      running = false;
    }
    schedule();
  }

  @Override
  public Timer at(long nanos, Runnable task) {
    LoopTimer timer = new LoopTimer(nanos, task);
    timer.set();
    return timer;
  }

  @Override
  public boolean inLoop() {
    return running;
  }

  /**
   * Takes no more tasks. Tasks that are already queued still run, as the simulator cannot block
   * until they are done.
   */
  @Override
  public void close() {
    closing = true;
  }

  private final class LoopTimer implements Timer {
    private final long nanos;
    private Runnable task;

    LoopTimer(long nanos, Runnable task) {
      this.nanos = nanos;
      this.task = task;
    }

    void set() {
      process.at(process.host().clock().trueTime(nanos), this::due);
    }

    private void due() {
      if (task == null || closing) {
        return;
      }
      if (process.host().clock().nanos() - nanos < 0) {
        set(); // The clock was stopped in the meantime.
        return;
      }
      Runnable due = task;
      task = null;
      tasks.add(new Task(due, 0));
      schedule();
    }

    @Override
    public void cancel() {
      task = null;
    }
  }
}

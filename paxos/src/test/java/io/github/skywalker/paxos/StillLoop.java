package io.github.skywalker.paxos;

import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.Queue;

/** A loop that runs tasks only when the test calls {@link #run}, and counts its wake-ups. */
public final class StillLoop implements RunLoop {
  public final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean inLoop;
  public int woken;

  /** Runs the next task, as the loop would. */
  public void run() {
    inLoop = true;
    tasks.remove().run();
    inLoop = false;
  }

  /** Runs tasks until none is left. */
  public void runAll() {
    while (!tasks.isEmpty()) {
      run();
    }
  }

  /** Time stands still, so no timer fires. */
  @Override
  public Timer at(long nanos, Runnable task) {
    return () -> {};
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    woken++;
  }

  @Override
  public void gather(Runnable task) {
    tasks.add(task);
  }

  @Override
  public void wake() {
    woken++;
  }

  @Override
  public boolean inLoop() {
    return inLoop;
  }

  @Override
  public void close() {}
}

package io.github.skywalker.util;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A run loop with its own thread. While that thread is parked, an {@link InlineRunner} may run the
 * tasks.
 */
public final class ThreadLoop implements RunLoop, InlineRunner.Guest {

  private static final Logger log = LoggerFactory.getLogger(ThreadLoop.class);

  /** The number of tasks after which due timers run, and of timers after which tasks run. */
  private static final int MAX_TASKS_BETWEEN_TIMERS = 256;

  private final Clock clock;
  private final Thread thread;
  private final Queue<Runnable> tasks = new ThreadSafeQueue<>();

  /** The tasks that run before all others. */
  private final Queue<Runnable> firstTasks = new ThreadSafeQueue<>();

  private final AtomicBoolean parked = new AtomicBoolean();
  private final TimerQueue timers = new TimerQueue();
  private volatile boolean closing;

  /** Held by the thread that runs the tasks. The own thread releases it only to park. */
  private final ReentrantLock running = new ReentrantLock();

  private final BusyTime busyTime;

  /** When the own thread has ended its last pause. Used only by that thread. */
  private long busySince;

  /**
   * Starts the thread, which is a daemon.
   *
   * @param name the name of the thread
   * @param clock the clock for {@link #at}
   */
  public ThreadLoop(String name, Clock clock) {
    this(name, clock, Duration.ZERO);
  }

  /**
   * Starts a loop that offers itself to an {@link InlineRunner}.
   *
   * @param inlineLimit the {@link BusyTime} up to which the loop offers itself
   */
  public ThreadLoop(String name, Clock clock, Duration inlineLimit) {
    this.clock = clock;
    this.busyTime = new BusyTime(inlineLimit);
    this.thread = new Thread(this::run, name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  @NotInlined
  public void execute(Runnable task) {
    gather(task);
    wake();
  }

  @Override
  public void executeLong(Runnable task) {
    if (Thread.currentThread() instanceof InlineRunner caller) {
      caller.noteHighLoad();
    }
    gather(task);
    wakeOwnThread();
  }

  @Override
  public void executeFirst(Runnable task) {
    if (!closing || inLoop()) {
      firstTasks.add(task);
      wake();
    }
  }

  @Override
  public void gather(Runnable task) {
    if (!closing || inLoop()) {
      tasks.add(task);
    }
  }

  @Override
  public void wake() {
    if (parked.get()
        && !inLoop()
        && !(busyTime.isShort() && InlineRunner.offerToCallingThread(this))) {
      wakeOwnThread();
    }
  }

  @Override
  @NotInlined
  public void wakeOwnThread() {
    if (parked.get() && parked.compareAndSet(true, false)) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  @NotInlined
  public void runInline() {
    if (!running.tryLock()) {
      wakeOwnThread();
      return;
    }
    boolean hasNewTimer;
    try {
      TimerQueue.Entry awaited = timers.first();
      long start = clock.nanos();
      long took = 0;
      for (Runnable task = nextTask();
          task != null;
          task = busyTime.allows(took) ? nextTask() : null) {
        runSafely(task);
        took = clock.nanos() - start;
      }
      busyTime.add(took);
      hasNewTimer = timers.first() != awaited;
    } finally {
      running.unlock();
    }
    if (hasNewTimer || hasTasks() || closing) {
      wakeOwnThread();
    }
  }

  @Override
  @NotInlined
  public Timer at(long nanos, Runnable task) {
    return start(new TimerQueue.Entry(nanos, task));
  }

  @Override
  public Timer atFirst(long nanos, Runnable task) {
    return start(new TimerQueue.Entry(nanos, task, true));
  }

  private Timer start(TimerQueue.Entry timer) {
    if (inLoop()) {
      timers.add(timer);
    } else {
      execute(() -> timers.add(timer));
    }
    return timer;
  }

  @Override
  public boolean inLoop() {
    return running.isHeldByCurrentThread();
  }

  @Override
  public void close() {
    var _ = close(Long.MAX_VALUE);
  }

  @Override
  public boolean close(long timeoutNanos) {
    long start = System.nanoTime();
    closing = true;
    wakeOwnThread();
    if (inLoop()) {
      return true;
    }
    boolean interrupted = false;
    long left = timeoutNanos;
    while (thread.isAlive() && left > 0) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, left);
      } catch (InterruptedException e) {
        interrupted = true;
      }
      left = timeoutNanos - (System.nanoTime() - start);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }

  private void run() {
    running.lock();
    try {
      busySince = clock.nanos();
      while (true) {
        runDueTasks();
        if (!runTasks()) {
          if (closing) {
            return;
          }
          park();
        }
      }
    } finally {
      running.unlock();
    }
  }

  private boolean runTasks() {
    for (int i = 0; i < MAX_TASKS_BETWEEN_TIMERS; i++) {
      Runnable task = nextTask();
      if (task == null) {
        return i > 0;
      }
      runSafely(task);
    }
    return true;
  }

  private @Nullable Runnable nextTask() {
    Runnable task = firstTasks.poll();
    return task == null ? tasks.poll() : task;
  }

  private boolean hasTasks() {
    return !tasks.isEmpty() || !firstTasks.isEmpty();
  }

  private void runDueTasks() {
    long began = clock.nanos();
    for (int i = 0; i < MAX_TASKS_BETWEEN_TIMERS && !closing; i++) {
      Runnable due = timers.pollDue(began);
      if (due == null) {
        return;
      }
      runSafely(due);
    }
  }

  private void park() {
    parked.set(true);
    if (!hasTasks() && !closing) {
      TimerQueue.Entry first = timers.first();
      long now = clock.nanos();
      busyTime.add(now - busySince);
      running.unlock();
      if (first == null) {
        LockSupport.park(this);
      } else {
        LockSupport.parkNanos(this, first.nanos() - now);
      }
      running.lock();
      busySince = clock.nanos();
    }
    parked.set(false);
    clearInterrupt(); // An interrupted thread does not park.
  }

  @NotInlined
  private void runSafely(Runnable task) {
    try {
      task.run();
    } catch (Throwable fault) {
      FaultReport.report(log, fault);
    }
    clearInterrupt(); // An interrupt that one task has caused must not affect the next one.
  }

  private static void clearInterrupt() {
    var _ = Thread.interrupted();
  }
}

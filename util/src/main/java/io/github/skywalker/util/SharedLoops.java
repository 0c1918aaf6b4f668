package io.github.skywalker.util;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Several loops that share their threads. There are as many threads as loops. Any thread can run
 * any loop, but only one thread at a time runs a given loop.
 *
 * <p>This saves wake-ups, because a thread that has finished one loop continues with another. A
 * task that blocks delays only its own loop, because there is a thread for each of the other loops,
 * and a new thread can {@linkplain TaskLoop#replaceThread take the loop over}. A loop whose tasks
 * are short also offers itself to an {@link InlineRunner}.
 */
public final class SharedLoops {

  private static final Logger log = LoggerFactory.getLogger(SharedLoops.class);

  /** The {@link BusyTime} up to which a loop offers itself to an {@link InlineRunner}. */
  private static final Duration INLINE_LIMIT = Duration.ofNanos(100_000);

  private final SharedLoop[] loops;
  private final List<Worker> workers = new CopyOnWriteArrayList<>();

  private SharedLoops(int count) {
    this.loops = new SharedLoop[count];
  }

  /**
   * Starts the loops. Their threads are daemons, and end when all the loops are closed.
   *
   * @param name the name of the threads; a number is appended
   * @param count the number of loops
   * @return the loops, which the caller must close
   */
  public static List<TaskLoop> start(String name, int count) {
    SharedLoops shared = new SharedLoops(count);
    for (int i = 0; i < count; i++) {
      shared.loops[i] = shared.new SharedLoop(i);
      shared.workers.add(shared.new Worker(name + "-" + i));
    }
    shared.workers.forEach(Thread::start);
    return List.<TaskLoop>of(shared.loops);
  }

  /**
   * Wakes an idle thread. If there is none, a thread that is still running finds the new task
   * before it parks.
   */
  private void wakeOne() {
    for (Worker worker : workers) {
      if (worker.wake()) {
        return;
      }
    }
  }

  private boolean isWaiting() {
    for (SharedLoop loop : loops) {
      if (loop.isWaiting()) {
        return true;
      }
    }
    return false;
  }

  private boolean hasEnded() {
    for (SharedLoop loop : loops) {
      if (loop.ended.getCount() > 0) {
        return false;
      }
    }
    return true;
  }

  /** One loop. A thread that runs the loop holds it until the loop has no tasks left. */
  private final class SharedLoop implements TaskLoop, InlineRunner.Guest {
    private final int place;
    private final Queue<Runnable> tasks = new ThreadSafeQueue<>();
    private final AtomicReference<@Nullable Thread> holder = new AtomicReference<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final BusyTime busyTime = new BusyTime(INLINE_LIMIT);
    private volatile boolean closing;

    SharedLoop(int place) {
      this.place = place;
    }

    @Override
    public void gather(Runnable task) {
      if (!closing || inLoop()) {
        tasks.add(task);
      }
    }

    @Override
    public void wake() {
      if (isWaiting() && !leaveToInlineRunner()) {
        wakeOne();
      } // Otherwise, the thread that holds the loop checks for tasks after releasing the loop.
    }

    @Override
    @NotInlined
    public void execute(Runnable task) {
      if (closing && !inLoop()) {
        return;
      }

      tasks.add(task);
      if (holder.get() == null && !leaveToInlineRunner()) {

        wakeOne();
      } // Otherwise, the thread that holds the loop checks for tasks after releasing the loop.
    }

    private boolean leaveToInlineRunner() {
      return busyTime.isShort() && InlineRunner.offerToCallingThread(this);
    }

    @Override
    @NotInlined
    public void runInline() {
      Thread runner = Thread.currentThread();
      if (!holder.compareAndSet(null, runner)) {
        return; // The thread that holds the loop checks for tasks after releasing the loop.
      }
      long start = System.nanoTime();
      long took = 0;
      for (Runnable task = tasks.poll();
          task != null;
          task = busyTime.allows(took) ? tasks.poll() : null) {
        runSafely(task);
        if (!inLoop()) {
          return; // Another thread has replaced this one.
        }
        took = System.nanoTime() - start;
      }
      busyTime.add(took);
      release(runner);
      wakeOwnThread();
    }

    @Override
    public void wakeOwnThread() {
      if (isWaiting() || closing) { // The threads end when they find that all loops have ended.
        wakeOne();
      }
    }

    @Override
    public boolean inLoop() {
      return holder.get() == Thread.currentThread();
    }

    boolean isWaiting() {
      return !tasks.isEmpty() && holder.get() == null;
    }

    void release(Thread by) {
      boolean isLast = closing && tasks.isEmpty(); // Checked while no other thread can run tasks.
      if (holder.compareAndSet(by, null) && isLast) {
        ended.countDown();
      }
    }

    @Override
    public void replaceThread() {
      Thread stuck = holder.get();
      if (stuck == null || inLoop() || !holder.compareAndSet(stuck, null)) {
        return;
      }
      if (workers.remove(stuck)) {
        Worker next = new Worker(stuck.getName());
        workers.add(next);
        next.start();
      } else {
        wakeOne(); // An inline runner is stuck, so these loops still have all their threads.
      }
    }

    @Override
    public void close() {
      var _ = close(Long.MAX_VALUE);
    }

    @Override
    public boolean close(long timeoutNanos) {
      long start = System.nanoTime();
      closing = true;
      tasks.add(() -> {}); // Makes a thread run the loop once more and end it.
      wakeOne();
      if (inLoop()) {
        return true;
      }
      boolean interrupted = awaitFully(start, timeoutNanos, left -> ended.await(left, NANOSECONDS));
      if (hasEnded()) {
        for (Worker worker : workers) {
          worker.wake();
          interrupted |=
              worker != Thread.currentThread()
                  && awaitFully(start, timeoutNanos, left -> NANOSECONDS.timedJoin(worker, left));
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      return ended.getCount() == 0;
    }
  }

  @NotInlined
  private static void runSafely(Runnable task) {
    try {
      task.run();
    } catch (Throwable fault) {
      FaultReport.report(log, fault);
    }
    var _ =
        Thread.interrupted(); // An interrupt that one task has caused must not affect the next one.
  }

  private interface Waiting {
    void await(long nanos) throws InterruptedException;
  }

  /**
   * Waits until the awaited event or the timeout, even if the calling thread is interrupted.
   * Returns whether it was interrupted.
   */
  private static boolean awaitFully(long start, long timeoutNanos, Waiting waiting) {
    boolean interrupted = false;
    while (true) {
      try {
        waiting.await(timeoutNanos - (System.nanoTime() - start));
        return interrupted;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
  }

  private final class Worker extends Thread {
    private final AtomicBoolean idle = new AtomicBoolean();

    Worker(String name) {
      super(name);
      setDaemon(true);
    }

    /** Wakes this thread if it is idle. Returns whether it was. */
    boolean wake() {
      if (idle.get() && idle.compareAndSet(true, false)) {
        LockSupport.unpark(this);
        return true;
      }
      return false;
    }

    @Override
    public void run() {
      int next = 0;
      while (!hasEnded()) {
        SharedLoop loop = take(next);
        if (loop == null) {
          parkIfIdle();
        } else {

          long start = System.nanoTime();
          if (!runAll(loop)) {
            return;
          }
          loop.busyTime.add(System.nanoTime() - start);

          loop.release(this);
          next = loop.place + 1;
        }
      }
      workers.forEach(Worker::wake);
    }

    /**
     * Holds and returns a loop with waiting tasks; null if there is none. If there is another such
     * loop, wakes an idle thread for it.
     */
    private @Nullable SharedLoop take(int from) {
      SharedLoop taken = null;
      for (int i = 0; i < loops.length; i++) {
        SharedLoop loop = loops[(from + i) % loops.length];
        if (loop.isWaiting()) {
          if (taken != null) {
            wakeOne();
            break;
          }
          taken = loop.holder.compareAndSet(null, this) ? loop : null;
        }
      }
      return taken;
    }

    /**
     * Runs the tasks of a loop until there are none left. Returns false if another thread has
     * replaced this one.
     */
    private boolean runAll(SharedLoop loop) {
      Runnable task = loop.tasks.poll();
      while (task != null) {
        runSafely(task);
        if (!loop.inLoop()) {
          return false;
        }
        task = loop.tasks.poll();
      }
      return true;
    }

    /**
     * Parks this thread until there are tasks. First yields the processor, because a thread that
     * has added tasks often soon adds more. If they arrive before this thread parks, no wake-up is
     * needed.
     */
    @SuppressWarnings("ThreadPriorityCheck") // The yield only improves speed.
    private void parkIfIdle() {
      Thread.yield();
      if (isWaiting()) {
        return;
      }
      idle.set(true);
      if (!isWaiting() && !hasEnded()) {
        LockSupport.park(SharedLoops.this);
        interrupted(); // An interrupted thread does not park.
      }
      idle.set(false);
    }
  }
}

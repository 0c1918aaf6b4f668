package io.github.skywalker.network;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.FaultReport;
import io.github.skywalker.util.InlineRunner;
import io.github.skywalker.util.InlineRunner.Guest;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.ThreadSafeQueue;
import io.github.skywalker.util.TimerQueue;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A run loop whose thread also serves sockets. So a message that arrives for a task of this loop,
 * or that such a task sends, does not have to wake another thread.
 */
public final class SocketLoop implements RunLoop {

  private static final Logger log = LoggerFactory.getLogger(SocketLoop.class);

  private static final int CLOSE_SECONDS = 5;

  /** The number of tasks after which due timers run, even if more tasks are waiting. */
  private static final int MAX_TASKS_BETWEEN_TIMERS = 64;

  /** Thousands of groups can keep timers due all the time. After so long, the sockets follow. */
  private static final long MAX_TIMER_NANOS = 10_000_000;

  private final Clock clock;
  private final Predicate<Guest> guests;
  private final SingleThreadEventLoop events;
  private volatile @Nullable Thread thread;

  /** True when the thread has ended; false when the loop has ended without it. */
  private final Promise<Boolean> ended = ImmediateEventExecutor.INSTANCE.newPromise();

  private final InlineWork inline = new InlineWork(this::abandon);

  /** The tasks that run before all others. */
  private final Queue<Runnable> firstTasks = new ThreadSafeQueue<>();

  /* The fields below are used only by the loop. */

  private final TimerQueue timers = new TimerQueue();

  /** Fires when the first timer is due, in case that the loop is idle; null if there is none. */
  private @Nullable Future<?> alarm;

  private long alarmAt;
  private int tasksSinceTimers;

  /**
   * Starts the thread, which is a daemon.
   *
   * @param name the name of the thread
   * @param clock the clock for {@link #at}
   */
  public SocketLoop(String name, Clock clock) {
    this(name, clock, Duration.ZERO, guest -> true);
  }

  /**
   * Starts a thread that polls for some time after its last work, before it sleeps.
   *
   * @param guests selects the loops whose tasks the thread may run
   */
  public SocketLoop(String name, Clock clock, Duration polling, Predicate<Guest> guests) {
    this.clock = clock;
    this.guests = guests;
    ThreadFactory threads =
        task -> {
          Thread made = new LoopThread(name, task);
          thread = made;
          return made;
        };
    this.events = EventLoops.create(threads, polling.toNanos(), inline);
  }

  /** The thread of the loop. It has Netty's own type, which caches buffers. */
  private final class LoopThread extends FastThreadLocalThread implements InlineRunner {
    LoopThread(String name, Runnable task) {
      super(task, name);
      setDaemon(true);
    }

    @Override
    public void run() {
      try {
        super.run();
      } finally {
        ended.trySuccess(true);
      }
    }

    @Override
    public void noteHighLoad() {
      inline.noteHighLoad();
    }

    @Override
    public boolean offer(Guest loop) {
      return guests.test(loop) && inline.offer(loop);
    }
  }

  private void abandon() {
    ended.trySuccess(false);
  }

  /** The event loop to which the sockets belong. */
  EventLoop events() {
    return events;
  }

  /** Runs a task after those that must not wait for it: the first tasks, and due timers. */
  @NotInlined
  private void runInTurn(Runnable task) {
    runFirstTasks();
    if (++tasksSinceTimers >= MAX_TASKS_BETWEEN_TIMERS) {
      runDueTimers();
    }
    runSafely(task);
  }

  private void runFirstTasks() {
    for (Runnable task = firstTasks.poll(); task != null; task = firstTasks.poll()) {
      runSafely(task);
    }
  }

  private void runDueTimers() {
    tasksSinceTimers = 0;
    long began = clock.nanos();
    while (!events.isShuttingDown()) {
      Runnable due = timers.pollDue(began);
      if (due == null) {
        return;
      }
      runSafely(due);
      if (clock.nanos() - began > MAX_TIMER_NANOS) {
        return; // The alarm continues after the sockets.
      }
    }
  }

  /** Runs a task and reports its exception. Netty would only log it. */
  private static void runSafely(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error fault) {
      FaultReport.report(log, fault);
    }
  }

  @Override
  @NotInlined
  public void execute(Runnable task) {
    try {
      events.execute(() -> runInTurn(task));
    } catch (RejectedExecutionException closed) {
      // A closed loop drops its tasks.
    }
  }

  @Override
  public void executeFirst(Runnable task) {
    firstTasks.add(task);
    wake(); // For the case that no other task is waiting.
  }

  @Override
  public void gather(Runnable task) {
    try {
      events.lazyExecute(() -> runInTurn(task));
    } catch (RejectedExecutionException closed) {
      // A closed loop drops its tasks.
    }
  }

  @Override
  public void wake() {
    execute(() -> {});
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
      add(timer);
    } else {
      execute(() -> add(timer));
    }
    return timer;
  }

  private void add(TimerQueue.Entry timer) {
    timers.add(timer);
    if (alarm == null || timer.nanos() - alarmAt < 0) {
      setAlarm(timer.nanos());
    }
  }

  private void setAlarm(long nanos) {
    if (alarm != null) {
      alarm.cancel(false);
    }
    alarmAt = nanos;
    long left = Math.max(0, nanos - clock.nanos());
    try {
      alarm = events.schedule(this::alarmFired, left, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      alarm = null; // A closed loop drops its timers.
    }
  }

  private void alarmFired() {
    alarm = null;
    runFirstTasks();
    runDueTimers();
    TimerQueue.Entry next = timers.first();
    if (next != null && (alarm == null || next.nanos() - alarmAt < 0)) {
      setAlarm(next.nanos());
    }
  }

  @Override
  public boolean inLoop() {
    return events.inEventLoop();
  }

  @Override
  public void close() {
    var _ = close(TimeUnit.SECONDS.toNanos(3 * CLOSE_SECONDS));
  }

  @Override
  public boolean close(long timeoutNanos) {
    long start = System.nanoTime();
    var _ = events.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
    if (inLoop()) {
      return true;
    }
    return ended.awaitUninterruptibly(timeoutNanos, TimeUnit.NANOSECONDS)
        && (!ended.getNow() || hasEndedWithin(timeoutNanos - (System.nanoTime() - start)));
  }

  /** Waits for the thread, which ends shortly after the event loop has reported its own end. */
  private boolean hasEndedWithin(long nanos) {
    Thread last = thread;
    if (last == null) {
      return true;
    }
    try {
      TimeUnit.NANOSECONDS.timedJoin(last, nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !last.isAlive();
  }
}

package io.github.skywalker.util;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an action after an {@code OutOfMemoryError} in any part of the library. The thread for the
 * action, and some reserved memory, are allocated in advance.
 *
 * <p>The first thread that fails is often not the one that fills the memory, and that one would use
 * up the reserve too. So a failed thread waits for a moment, in which the other one fails as well,
 * and only then releases a piece of the reserve. A second piece remains for a later error.
 */
public final class MemoryAlarm implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(MemoryAlarm.class);

  private static final int PIECES = 2;

  /** G1 needs whole free regions, each of which has 1 to 32 MiB, or up to 1/1024 of the heap. */
  private static final long PIECE_BYTES =
      Math.max(4 << 20, Math.min(Runtime.getRuntime().maxMemory() / 512, 64 << 20));

  /** The blocks of a piece are small, so that no collector needs a large contiguous area. */
  private static final int BLOCK_BYTES = 16 << 10;

  /**
   * The maximum number of causes of an exception that are checked. It is limited because the causes
   * may form a cycle.
   */
  private static final int MAX_CAUSES = 10;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * The classes that threads need to catch an error and to raise the alarm. The first use of a
   * class needs memory, also for a class of the JDK in a catch clause, so this list uses them
   * early.
   */
  @SuppressWarnings("UnusedVariable")
  private static final List<Class<?>> LOADED_EARLY =
      List.of(
          Throwable.class,
          Error.class,
          OutOfMemoryError.class,
          Exception.class,
          RuntimeException.class,
          InterruptedException.class,
          IOException.class,
          LockSupport.class);

  /** The wait for a release has many parts, so that one long collection does not end it. */
  private static final int PARTS_OF_PAUSE = 25;

  /** The pieces of the reserve, for all nodes of the process. Guarded by the lock of the class. */
  private static final @Nullable Object[] reserve = new Object[PIECES];

  /** The number of pieces that are still reserved. Written under the lock of the class. */
  private static volatile int pieces;

  /** The alarms that are not closed. Written under the lock of the class, and read without it. */
  private static volatile MemoryAlarm[] open = {};

  private final Runnable action;
  private final Thread thread;

  /** The latest error; null until the alarm is raised. */
  private volatile @Nullable OutOfMemoryError cause;

  private volatile boolean closed;

  private MemoryAlarm(String threadName, Runnable action) {
    this.action = action;
    this.thread = new Thread(this::run, threadName);
    thread.setDaemon(true);
  }

  /**
   * Reserves the memory and starts the thread, which is a daemon.
   *
   * @param action the action; repeated until it returns without an exception
   */
  public static synchronized MemoryAlarm start(String threadName, Runnable action) {
    FaultReport.load();
    for (int i = pieces; i < PIECES; i++) {
      reserve[i] = new byte[(int) (PIECE_BYTES / BLOCK_BYTES)][BLOCK_BYTES];
    }
    pieces = PIECES;
    MemoryAlarm alarm = new MemoryAlarm(threadName, action);
    List<MemoryAlarm> alarms = new ArrayList<>(List.of(open));
    alarms.add(alarm);
    open = alarms.toArray(new MemoryAlarm[0]);
    alarm.thread.start();
    return alarm;
  }

  /**
   * Raises all alarms if an exception was caused by a lack of memory. Can then block for a quarter
   * of a second. Allocates no memory. Thread: any.
   */
  public static void check(Throwable fault) {
    Throwable cause = fault;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      if (cause instanceof OutOfMemoryError error) {
        release();
        for (MemoryAlarm alarm : open) {
          alarm.cause = error;
          LockSupport.unpark(alarm.thread);
        }
        return;
      }
      cause = ExceptionText.causeOf(cause);
    }
  }

  /** Returns the latest error that has raised this alarm; null if there is none. Thread: any. */
  public @Nullable OutOfMemoryError cause() {
    return cause;
  }

  /** Threads that fail at the same time release one piece together. */
  private static void release() {
    int left = pieces;
    for (int i = 0; i < PARTS_OF_PAUSE && left > 0 && left == pieces; i++) {
      LockSupport.parkNanos(PAUSE_NANOS / PARTS_OF_PAUSE);
    }
    synchronized (MemoryAlarm.class) {
      if (left > 0 && left == pieces) {
        reserve[left - 1] = null;
        pieces = left - 1;
      }
    }
  }

  private void run() {
    while (cause == null && !closed) {
      LockSupport.park(this);
    }
    while (cause != null && !isDone()) {
      LockSupport.parkNanos(PAUSE_NANOS); // Other threads may release memory meanwhile.
    }
  }

  private boolean isDone() {
    try {
      action.run();
      return true;
    } catch (Throwable failed) {
      FaultReport.report(log, failed);
      return false;
    }
  }

  /** Ends the thread, unless the alarm was raised. */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    synchronized (MemoryAlarm.class) {
      List<MemoryAlarm> others = new ArrayList<>(List.of(open));
      others.remove(this);
      open = others.toArray(new MemoryAlarm[0]);
    }
  }
}

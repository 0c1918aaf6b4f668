package io.github.skywalker.util;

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
 * <p>The first thread that fails is often not the one that fills the memory. The thread that fills
 * it can also use up the released memory, until it fails itself. So the reserve is released in
 * pieces: one at each error, and one before each attempt to run the action.
 */
public final class MemoryAlarm implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(MemoryAlarm.class);

  private static final int PIECES = 8;

  /**
   * The number of blocks in a piece. The blocks are small, so that no garbage collector needs a
   * large contiguous area for them.
   */
  private static final int BLOCKS_OF_PIECE = 32;

  private static final int BLOCK_BYTES = 16 << 10;

  /**
   * The maximum number of causes of an exception that are checked. It is limited because the causes
   * may form a cycle.
   */
  private static final int MAX_CAUSES = 10;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private record Piece(byte[][] blocks, @Nullable Piece next) {}

  /** The memory that is still reserved. It is shared by all nodes of the process. */
  private static volatile @Nullable Piece reserve;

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
    Piece all = null;
    for (int i = 0; i < PIECES; i++) {
      all = new Piece(new byte[BLOCKS_OF_PIECE][BLOCK_BYTES], all);
    }
    reserve = all;
    MemoryAlarm alarm = new MemoryAlarm(threadName, action);
    List<MemoryAlarm> alarms = new ArrayList<>(List.of(open));
    alarms.add(alarm);
    open = alarms.toArray(new MemoryAlarm[0]);
    alarm.thread.start();
    return alarm;
  }

  /**
   * Raises all alarms if an exception was caused by a lack of memory. Allocates no memory. Thread:
   * any.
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

  private static void release() {
    Piece first = reserve;
    if (first != null) {
      reserve = first.next;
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
    release();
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

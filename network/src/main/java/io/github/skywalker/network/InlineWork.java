package io.github.skywalker.network;

import io.github.skywalker.util.BusyTime;
import io.github.skywalker.util.FaultReport;
import io.github.skywalker.util.InlineRunner.Guest;
import io.github.skywalker.util.NotInlined;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the thread of a socket loop run the tasks of other loops while its own loop is idle. A
 * lightly loaded node then takes a proposal from the socket to the disk and back on one thread.
 *
 * <p>The thread leaves its loop for each guest, between two passes over sockets and tasks. If it
 * does not return in time, a standby thread runs the loop until it does. So a slow sync, machine or
 * callback delays heartbeats by two periods of {@link #CHECK_NANOS} at most. The standby thread
 * sleeps while there are no guests.
 *
 * <p>Thread: that of the socket loop, unless a method says otherwise.
 */
final class InlineWork {
  /** The socket loop, as the standby thread runs it. */
  interface Loop {
    /**
     * Waits for sockets or tasks, and serves them once. Returns false if the loop has shut down.
     */
    boolean serve();

    /** Ends the wait of {@link #serve}. Thread: any. */
    void wake();
  }

  /** The period in which the standby thread checks whether a guest is still running. */
  static final long CHECK_NANOS = 2_000_000;

  /** After this time with one guest, closing the loop does not wait for its thread any more. */
  private static final long ABANDON_NANOS = 1_000_000_000;

  /** The pause after a failed attempt to wake the standby thread. */
  private static final long RETRY_MILLIS = 10;

  /** A loop that needs longer for one pass over its own tasks is busy, and takes no guests. */
  private static final Duration MAX_OWN_WORK = Duration.ofNanos(200_000);

  /**
   * The time without guests after a sign of high load. Single tasks can be short under such a load
   * too, but they would delay the messages behind them.
   */
  static final long HIGH_LOAD_NANOS = 20_000_000;

  private static final Logger log = LoggerFactory.getLogger(InlineWork.class);

  private enum State {
    /** No guests are taken: the loop has not started, has ended, or has no standby thread. */
    OFF,
    /** The loop's own thread runs the loop. */
    AT_LOOP,
    /** The loop's own thread runs a guest, and no thread runs the loop. */
    AT_GUEST,
    /** The standby thread runs the loop. */
    REPLACED,
    /** The loop's own thread waits until the standby thread has left the loop. */
    RETURNING
  }

  private final BusyTime ownWork = new BusyTime(MAX_OWN_WORK);

  private final Runnable abandoned;

  /** The thread that runs the loop now; null if there is none. */
  private volatile @Nullable Thread runner;

  /** The time from which the load counts as light again. */
  private long lightFrom = System.nanoTime();

  // Guarded by `this`.
  private final Queue<Guest> guests = new ArrayDeque<>();

  /** The guests that are offered meanwhile wait here, until all of {@link #guests} have run. */
  private final List<Guest> offered = new ArrayList<>();

  private State state = State.OFF;
  private long visits;
  private boolean standbySleeps;

  // Set once, before the standby thread starts.
  private @Nullable Thread standby;
  private @Nullable Loop loop;

  /**
   * Creates the inline work of a loop that has not started.
   *
   * @param abandoned called if the standby thread has shut the loop down, because a guest does not
   *     return
   */
  InlineWork(Runnable abandoned) {
    this.abandoned = abandoned;
  }

  /** Whether a thread runs the loop now. Thread: any. */
  boolean isRunner(@Nullable Thread thread) {
    return thread != null && thread == runner;
  }

  /** Makes the calling thread the loop's own, and starts the standby thread. */
  void start(Loop served) {
    Thread own = Thread.currentThread();
    runner = own;
    loop = served;
    Thread made = new FastThreadLocalThread(() -> standBy(served), own.getName() + "-standby");
    made.setDaemon(true);
    standby = made;
    synchronized (this) {
      made.start();
      state = State.AT_LOOP;
    }
  }

  /** Wakes the waiting guests, ends the standby thread, and waits for its end. */
  void end() {
    synchronized (this) {
      state = State.OFF;
    }
    wakeGuests();
    LockSupport.unpark(standby);
    while (standby != null && standby.isAlive()) {
      try {
        standby.join();
      } catch (InterruptedException e) {
        log.debug("An interrupt of a loop that is ending is ignored.");
      }
    }
  }

  /** See {@link io.github.skywalker.util.InlineRunner#offer}. */
  @NotInlined
  boolean offer(Guest guest) {
    return ownWork.isShort() && System.nanoTime() - lightFrom >= 0 && take(guest);
  }

  /** See {@link io.github.skywalker.util.InlineRunner#noteHighLoad}. */
  void noteHighLoad() {
    lightFrom = System.nanoTime() + HIGH_LOAD_NANOS;
  }

  private synchronized boolean take(Guest guest) {
    boolean takes = state == State.AT_LOOP || state == State.AT_GUEST;
    if (takes && !guests.contains(guest) && !offered.contains(guest)) {
      offered.add(guest);
    }
    return takes;
  }

  /** Notes the time for one pass over the loop's own tasks. */
  void worked(long nanos) {
    ownWork.add(nanos);
  }

  /** Leaves all waiting guests to their own threads. Thread: any. */
  void wakeGuests() {
    for (Guest guest = nextGuest(); guest != null; guest = nextGuest()) {
      try {
        guest.wakeOwnThread();
      } catch (RuntimeException | Error fault) {
        FaultReport.report(log, fault); // The standby thread must not end while it has the loop.
      }
    }
  }

  /**
   * The last offer of a round comes first. After an {@code Accept} that is the log, whose vote the
   * master awaits, and not the machine that executes the value before.
   */
  private synchronized @Nullable Guest nextGuest() {
    if (guests.isEmpty()) {
      while (!offered.isEmpty()) {
        guests.add(offered.removeLast());
      }
    }
    return guests.poll();
  }

  /**
   * Runs the first waiting guest, if there is one.
   *
   * @return whether further guests wait
   */
  @NotInlined
  boolean runGuest() {
    Guest guest = leave();
    if (guest == null) {
      return false;
    }
    var _ = Thread.interrupted(); // A late interrupt was meant for an earlier guest.
    try {
      guest.runInline();
    } finally {
      comeBack();
    }
    return hasGuests();
  }

  synchronized boolean hasGuests() {
    return !guests.isEmpty() || !offered.isEmpty();
  }

  /** Leaves the loop for the next guest, and returns it; null if none waits. */
  private synchronized @Nullable Guest leave() {
    Guest guest = nextGuest();
    if (guest != null) {
      state = State.AT_GUEST;
      runner = null;
      visits++;
      if (standbySleeps) {
        standbySleeps = false;
        LockSupport.unpark(standby);
      }
    }
    return guest;
  }

  private synchronized void comeBack() {
    if (state == State.REPLACED) {
      state = State.RETURNING;
      while (runner != null) {
        awaitChange(wakeStandby() ? 0 : RETRY_MILLIS);
      }
      notifyAll();
    }
    state = State.AT_LOOP;
    runner = Thread.currentThread();
  }

  /** Returns false if that has failed, which it does without memory. */
  private boolean wakeStandby() {
    try {
      Objects.requireNonNull(loop).wake();
      return true;
    } catch (RuntimeException | Error fault) {
      FaultReport.report(log, fault); // If it were thrown, two threads would run the loop.
      return false;
    }
  }

  @SuppressWarnings("WaitNotInLoop") // The callers have the loops.
  private void awaitChange(long millis) {
    try {
      wait(millis);
    } catch (InterruptedException e) {
      log.debug("An interrupt of the thread {} is ignored.", Thread.currentThread().getName());
    }
  }

  /* The standby thread. */

  private void standBy(Loop served) {
    long seenVisits = 0;
    while (true) {
      boolean replaces;
      boolean sleeps;
      synchronized (this) {
        if (state == State.OFF) {
          return;
        }
        replaces = visits == seenVisits && state == State.AT_GUEST;
        sleeps = visits == seenVisits && !replaces;
        seenVisits = visits;
        standbySleeps = sleeps;
        if (replaces) {
          state = State.REPLACED;
          runner = Thread.currentThread();
        }
      }
      if (replaces && !replace(served)) {
        return;
      } else if (sleeps) {
        LockSupport.park(this);
      } else {
        LockSupport.parkNanos(this, CHECK_NANOS);
      }
      var _ = Thread.interrupted(); // An interrupted thread does not park.
    }
  }

  /** Runs the loop until its own thread returns. Returns false if the loop has shut down. */
  private boolean replace(Loop served) {
    long since = System.nanoTime();
    wakeGuests();
    boolean isOpen = true;
    while (isOpen && isReplaced()) {
      isOpen = served.serve();
    }
    synchronized (this) {
      runner = null;
      notifyAll();
      while (state == State.REPLACED) { // The loop has shut down.
        long left = ABANDON_NANOS - (System.nanoTime() - since);
        if (left <= 0) {
          abandoned.run();
          break;
        }
        awaitChange(1 + TimeUnit.NANOSECONDS.toMillis(left));
      }
    }
    return isOpen;
  }

  private synchronized boolean isReplaced() {
    return state == State.REPLACED;
  }
}

package io.github.skywalker.paxos.virtual;

import io.github.skywalker.simulation.Draws;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.function.Executable;

/** The virtual time of one test, with its events and its random numbers. */
public final class Timeline implements Clock {
  /** The origin of the monotonic clock is arbitrary, so it is not zero. */
  private static final long FIRST_NANOS = 1_000 * Scheduler.SECONDS;

  private static final long FIRST_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
  private static final int BLOCK_CHECKS = 20;

  private final long seed;
  private final Scheduler scheduler = new Scheduler();
  private final Draws draws;
  private final Queue<Throwable> faults = new ConcurrentLinkedQueue<>();
  private long sequences;
  private long hash;
  private long skippedMillis;
  private long workNanos;
  private boolean isInEvent;
  private volatile Thread owner;

  Timeline(long seed) {
    this.seed = seed;
    this.draws = new Draws(seed);
  }

  @Override
  public long nanos() {
    return FIRST_NANOS + scheduler.now();
  }

  @Override
  public long wallMillis() {
    return FIRST_MILLIS + skippedMillis + scheduler.now() / Scheduler.MILLIS;
  }

  /** Moves the time of day of all nodes and clients forwards. Timers are not affected. */
  public void skipTimeOfDay(Duration time) {
    skippedMillis += time.toMillis();
  }

  /** Returns a new sequence of random numbers. */
  public SplittableRandom random() {
    return draws.of("test", sequences++);
  }

  /** Starts a loop whose tasks take some microseconds each. */
  public RunLoop loop(String name) {
    return new TimelineLoop(this, name, 20 * Scheduler.MICROS);
  }

  /** Schedules an event at a time of this clock. */
  void at(long nanos, Runnable event) {
    if (isOwner()) {
      scheduler.at(nanos - FIRST_NANOS, event);
    }
  }

  /** Returns whether the test calls. If another thread does, the test fails. Thread: any. */
  boolean isOwner() {
    boolean isOwner = Thread.currentThread().equals(owner);
    if (!isOwner) {
      String thread = Thread.currentThread().getName();
      fail(new AssertionError("The real thread " + thread + " calls a node in virtual time"));
    }
    return isOwner;
  }

  /** See {@link VirtualBed#work}. */
  void addWork(long nanos) {
    workNanos += nanos;
  }

  /** Returns the work that was added since the last call. */
  long takeWork() {
    long nanos = workNanos;
    workNanos = 0;
    return nanos;
  }

  /** Adds a detail of the present event to the hash of the run. */
  public void note(long detail) {
    hash = 31 * (31 * hash + scheduler.now()) + detail;
  }

  /** Fails the test, even if the code of a node catches exceptions. Thread: any. */
  void fail(Throwable fault) {
    faults.add(fault);
  }

  /** Runs events until a cheap condition holds. Returns false if the time is over before. */
  boolean runUntil(BooleanSupplier condition, long limitNanos) {
    if (condition.getAsBoolean()) {
      return true;
    }
    if (!isOwner() || isInEvent) {
      AssertionError blocks =
          new AssertionError("Only the test can wait in virtual time, and no machine or callback");
      fail(blocks);
      throw blocks;
    }
    long end = scheduler.now() + limitNanos;
    while (scheduler.next() <= end) {
      step();
      if (condition.getAsBoolean()) {
        return true;
      }
    }
    scheduler.at(end, () -> {});
    step();
    return false;
  }

  /** Runs the events of a span of time. */
  void advance(long nanos) {
    runUntil(() -> false, nanos);
  }

  /** Runs the next event. */
  void runOneEvent() {
    long before = scheduler.events();
    runUntil(() -> scheduler.events() > before, Scheduler.SECONDS);
  }

  private void step() {
    isInEvent = true;
    try {
      scheduler.step();
    } finally {
      isInEvent = false;
    }
  }

  /**
   * Runs a method of the test on a thread of its own, which may use the nodes. The calling thread
   * only watches, because no interrupt ends {@link CompletableFuture#join}.
   *
   * @param patience the real time for which the method may be parked while no event runs
   */
  void runAlone(Executable method, Duration patience) throws Throwable {
    AtomicReference<Throwable> thrown = new AtomicReference<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                method.execute();
              } catch (Throwable failure) {
                thrown.set(failure);
              }
            },
            "virtual time");
    thread.setDaemon(true);
    owner = thread;
    thread.start();
    watch(thread, patience);
    if (thrown.get() != null) {
      faults.add(thrown.get());
    }
    Throwable first = faults.poll();
    if (first != null) {
      faults.stream().filter(other -> !other.equals(first)).forEach(first::addSuppressed);
      faults.clear();
      first.addSuppressed(new AssertionError("In virtual time, with " + this));
      throw first;
    }
  }

  private void watch(Thread thread, Duration patience) throws InterruptedException {
    long events = -1;
    int parked = 0;
    while (thread.isAlive() && parked < BLOCK_CHECKS) {
      thread.join(patience.toMillis() / BLOCK_CHECKS);
      boolean isParked = thread.getState() != Thread.State.RUNNABLE;
      parked = isParked && events == scheduler.events() ? parked + 1 : 0;
      events = scheduler.events();
    }
    if (thread.isAlive()) {
      AssertionError blocked =
          new AssertionError("This call blocks the only thread of a test in virtual time");
      blocked.setStackTrace(thread.getStackTrace());
      fail(blocked);
    }
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "seed %d, %.3f s, %d events, hash %016x",
        seed,
        scheduler.now() / 1e9,
        scheduler.events(),
        hash);
  }
}

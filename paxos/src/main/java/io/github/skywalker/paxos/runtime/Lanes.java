package io.github.skywalker.paxos.runtime;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.TaskLoop;
import io.github.skywalker.util.ThreadSafeQueue;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Shares one loop between groups whose tasks call the application, and so can block. Each group has
 * a {@link Lane}, whose tasks run one after the other. The lanes take turns. A lane may begin
 * further tasks until its turn has lasted 2 ms, so that many short tasks do not fall behind a few
 * long ones.
 *
 * <p>Normally the home loop runs all tasks. If lanes wait too long behind a task, a spare loop
 * takes over, until the home loop is free again. A lane without tasks costs no thread.
 *
 * <p>Thread: any.
 */
public final class Lanes {
  /** The pause between two checks whether a spare loop is still needed. */
  static final Duration SPARE_TIME = Duration.ofSeconds(10);

  private static final long TURN_NANOS = 2_000_000;

  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

  private static final AtomicIntegerFieldUpdater<Lane> SIZE =
      AtomicIntegerFieldUpdater.newUpdater(Lane.class, "size");

  /**
   * When a spare loop takes over.
   *
   * @param waiting the least time for which the next lane has waited
   * @param running the least time for which the present task has run
   * @param spares the most spare loops
   */
  record Limits(Duration waiting, Duration running, int spares) {}

  /**
   * The parts of a node that all its lanes use.
   *
   * @param timers a loop that never blocks
   * @param loops starts a loop with a name
   */
  record Surroundings(Clock clock, RunLoop timers, Function<String, TaskLoop> loops) {}

  private final String name;
  private final Limits limits;
  private final Surroundings node;
  private final Clock clock;
  private final Worker home;

  /** The home loop, and then the spare ones. Changed under the lock of this object. */
  private final List<Worker> workers = new CopyOnWriteArrayList<>();

  /** The lanes whose next task may run. {@link #current} has a turn in its queue for each. */
  private final Queue<Lane> ready = new ThreadSafeQueue<>();

  /** The number of lanes that have tasks. */
  private final AtomicInteger active = new AtomicInteger();

  private final AtomicBoolean isWatching = new AtomicBoolean();
  private final Queue<CompletableFuture<Void>> awaitingIdle = new ThreadSafeQueue<>();
  private volatile Worker current;
  private volatile boolean isClosing;

  Lanes(String name, TaskLoop home, Limits limits, Surroundings node) {
    this.name = name;
    this.limits = limits;
    this.node = node;
    this.clock = node.clock();
    this.home = new Worker(home);
    this.current = this.home;
    workers.add(this.home);
  }

  Lane newLane() {
    return newLane(home.loop);
  }

  /** Creates a lane that passes its turns to the home loop through an executor. */
  Lane newLane(Executor toHome) {
    return new Lane(toHome);
  }

  /** The tasks of one group. Each task sees the effects of the earlier ones. */
  public final class Lane implements Executor {
    private final Executor toHome;
    private final Queue<Runnable> tasks = new ThreadSafeQueue<>();

    /** The number of tasks, including the one that runs. */
    volatile int size;

    private volatile long readySince;
    private volatile CompletableFuture<?> overtaken = DONE;

    private Lane(Executor toHome) {
      this.toHome = toHome;
    }

    @Override
    @NotInlined
    public void execute(Runnable task) {
      tasks.add(task);
      if (SIZE.getAndIncrement(this) == 0) {
        active.incrementAndGet();
        enqueue();
        Worker worker = current;
        (worker == home ? toHome : worker.loop).execute(worker);
      }
    }

    /** Completes when the tasks have returned that {@link Lanes#overtake} has passed. */
    public CompletableFuture<?> overtaken() {
      return overtaken;
    }

    private void enqueue() {
      readySince = clock.nanos();
      ready.add(this);
      if (active.get() > 1) {
        watchIn(limits.waiting().toNanos());
      }
    }

    /** Ends the turn of a task. Returns whether the lane needs another turn. */
    private boolean endTurn() {
      if (SIZE.decrementAndGet(this) > 0) {
        enqueue();
        return true;
      }
      if (active.decrementAndGet() == 0) {
        tellIdle();
      }
      return false;
    }
  }

  /** A task that runs. It ends once: when it returns, or when it is overtaken. */
  private static final class Call {
    final Lane lane;
    final long since;

    /** Null until it ends. Then a future that completes when the task has returned. */
    final AtomicReference<@Nullable CompletableFuture<?>> end = new AtomicReference<>();

    Call(Lane lane, long since) {
      this.lane = lane;
      this.since = since;
    }
  }

  /** A loop. As a task of that loop, it gives the next lane a turn. */
  private final class Worker implements Runnable {
    final TaskLoop loop;
    final AtomicReference<@Nullable Call> call = new AtomicReference<>();

    /** Guarded by the lock of {@link Lanes}. */
    boolean isRetired;

    /** The last task, if its lane has further ones and is not in the queue. Thread: the loop. */
    private @Nullable Call unfinished;

    private long turnSince;

    Worker(TaskLoop loop) {
      this.loop = loop;
    }

    @Override
    @NotInlined
    public void run() {
      long now = clock.nanos();
      Lane lane = nextLane(now);
      if (lane == null) {
        return;
      }
      Call mine = new Call(lane, now);
      call.set(mine);
      try {
        lane.tasks.remove().run();
      } finally {
        call.compareAndSet(mine, null);
        returned(mine);
      }
    }

    @NotInlined
    private void returned(Call mine) {
      if (this == home && this != current) {
        switchTo(home);
      }
      CompletableFuture<?> overtaken = mine.end.compareAndExchange(null, DONE);
      if (overtaken != null) {
        overtaken.complete(null);
      } else if (this == home && mine.lane.size > 1) {
        SIZE.decrementAndGet(mine.lane);
        unfinished = mine;
        loop.execute(this);
      } else if (mine.lane.endTurn()) {
        Worker next = isClosing ? this : current; // A closed loop takes only its own tasks.
        next.loop.execute(next);
      }
    }

    private @Nullable Lane nextLane(long now) {
      Call last = unfinished;
      unfinished = null;
      // A clock that stands still ends the turn, which could otherwise last for ever.
      if (last != null && now != last.since && now - turnSince < TURN_NANOS) {
        return last.lane;
      }
      turnSince = now;
      if (last != null) {
        last.lane.enqueue();
      }
      Worker present = current;
      if (this == present || isClosing) {
        return ready.poll();
      } else if (last != null) {
        present.loop.execute(present);
      }
      return null;
    }

    /** Returns the present task if it has run for a time; otherwise null. */
    @Nullable Call blockedFor(long nanos) {
      Call present = call.get();
      return (present != null && clock.nanos() - present.since >= nanos) ? present : null;
    }
  }

  private void watchIn(long nanos) {
    if (!isWatching.get() && isWatching.compareAndSet(false, true)) {
      node.timers().at(clock.nanos() + nanos, this::watch);
    }
  }

  /** Runs repeatedly while lanes wait. Thread: the loop of the timers. */
  private void watch() {
    isWatching.set(false);
    Lane next = ready.peek();
    if (next == null) {
      return;
    }
    long left = limits.waiting().toNanos() - (clock.nanos() - next.readySince);
    long running = limits.running().toNanos();
    if (left <= 0 && current.blockedFor(running) != null && !relieve(limits.spares())) {
      left = limits.waiting().toNanos();
    }
    watchIn(Math.max(left, running / 2));
  }

  /** Lets a free loop take over. Returns false if all are busy, and no further one is allowed. */
  private synchronized boolean relieve(int maxSpares) {
    for (Worker worker : workers) {
      if (!worker.isRetired && worker.call.get() == null) {
        switchTo(worker);
        return true;
      }
    }
    if (isClosing || workers.size() > maxSpares) {
      return false;
    }
    Worker spare = new Worker(node.loops().apply(name + "-spare"));
    workers.add(spare);
    switchTo(spare);
    retireLater(spare);
    return true;
  }

  private synchronized void switchTo(Worker worker) {
    current = worker;
    for (int turns = ready.size(); turns > 0; turns--) {
      worker.loop.execute(worker);
    }
  }

  private void retireLater(Worker spare) {
    node.timers().at(clock.nanos() + SPARE_TIME.toNanos(), () -> retire(spare));
  }

  private synchronized void retire(Worker spare) {
    spare.isRetired |= spare != current && spare.call.get() == null;
    if (spare.isRetired && spare.loop.close(0)) {
      workers.remove(spare);
    } else {
      retireLater(spare);
    }
  }

  /** Returns a future that completes when no lane has a task. */
  CompletableFuture<Void> idle() {
    CompletableFuture<Void> idle = new CompletableFuture<>();
    awaitingIdle.add(idle);
    if (active.get() == 0) {
      tellIdle();
    }
    return idle;
  }

  private void tellIdle() {
    while (!awaitingIdle.isEmpty() && active.get() == 0) {
      CompletableFuture<Void> idle = awaitingIdle.poll();
      if (idle != null) {
        idle.complete(null);
      }
    }
  }

  /**
   * Lets the lanes continue whose task has run for a time. Such a task then runs concurrently with
   * the later ones of its lane. Only for a node that closes, and no longer waits for the
   * application.
   */
  synchronized void overtake(long nanos) {
    for (Worker worker : workers) {
      Call blocked = worker.blockedFor(nanos);
      CompletableFuture<Void> returned = new CompletableFuture<>();
      if (blocked != null && blocked.end.compareAndSet(null, returned)) {
        blocked.lane.overtaken = CompletableFuture.allOf(blocked.lane.overtaken, returned);
        boolean unused = blocked.lane.endTurn();
      }
    }
    passBlocked(nanos);
  }

  /** Lets another loop take over at once if lanes wait behind a task that has run for a time. */
  synchronized void passBlocked(long nanos) {
    if (current.blockedFor(nanos) == null || ready.isEmpty()) {
      switchTo(current);
    } else {
      boolean unused = relieve(Integer.MAX_VALUE);
    }
  }

  /** Starts no further spare loop. Call it before the loops are closed. */
  synchronized void prepareToClose() {
    isClosing = true;
  }

  /** Returns the home loop and the spare ones. */
  List<TaskLoop> loops() {
    return workers.stream().map(worker -> worker.loop).toList();
  }
}

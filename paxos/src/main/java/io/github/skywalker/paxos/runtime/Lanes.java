package io.github.skywalker.paxos.runtime;

import com.google.common.collect.MapMaker;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.TaskLoop;
import io.github.skywalker.util.ThreadSafeQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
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

  /** The next task of each lane that may run. {@link #current} has a turn in its queue for each. */
  private final Queue<Call> ready = new ThreadSafeQueue<>();

  /** The number of lanes that have tasks. */
  private final AtomicInteger active = new AtomicInteger();

  private final AtomicBoolean isWatching = new AtomicBoolean();
  private final Queue<CompletableFuture<Void>> awaitingIdle = new ThreadSafeQueue<>();

  /** A lane with tasks is referenced by its {@link Call}. */
  private final Map<Integer, Lane> byGroup = new MapMaker().weakValues().makeMap();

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
    return new Lane();
  }

  /** Returns the one lane of a group, in which a replica also waits for an earlier replica. */
  Executor of(int group) {
    return byGroup.computeIfAbsent(group, _ -> new Lane());
  }

  /**
   * The tasks of one group. Each task sees the effects of the earlier ones. An idle lane does not
   * store its next task, which would be work for the garbage collector.
   */
  public final class Lane implements Executor {

    /** Whether a task runs, or waits for its turn. Guarded by this lane. */
    private boolean isBusy;

    /** The tasks behind that one; null if there are none. Guarded by this lane. */
    private @Nullable Queue<Runnable> later;

    private volatile CompletableFuture<?> overtaken = DONE;

    private Lane() {}

    @Override
    @NotInlined
    public void execute(Runnable task) {
      if (!addIfBusy(task)) {
        active.incrementAndGet();
        enqueue(new Call(this, task));
        Worker worker = current;
        worker.loop.execute(worker);
      }
    }

    private synchronized boolean addIfBusy(Runnable task) {
      if (!isBusy) {
        isBusy = true;
        return false;
      }
      if (later == null) {
        later = new ArrayDeque<>(2);
      }
      later.add(task);
      return true;
    }

    /**
     * Runs a task in another lane, while this idle lane runs none. The task is dropped if this lane
     * is busy, or if the other one does not begin it in time.
     */
    void runWith(Lane other, Duration patience, Runnable task) {
      synchronized (this) {
        if (isBusy) {
          return;
        }
        isBusy = true;
      }
      active.incrementAndGet();
      AtomicBoolean isTaken = new AtomicBoolean();
      node.timers().at(clock.nanos() + patience.toNanos(), () -> resumeAfter(isTaken, () -> {}));
      other.execute(() -> resumeAfter(isTaken, task));
    }

    private void resumeAfter(AtomicBoolean isTaken, Runnable task) {
      if (!isTaken.getAndSet(true)) {
        try {
          task.run();
        } finally {
          enqueue(new Call(this, () -> {})); // Its end begins the tasks that have waited.
          Worker worker = current;
          worker.loop.execute(worker);
        }
      }
    }

    /** Completes when the tasks have returned that {@link Lanes#overtake} has passed. */
    public CompletableFuture<?> overtaken() {
      return overtaken;
    }

    /** Ends the present task, and returns the next one; null if there is none. */
    private @Nullable Call next() {
      Runnable task = poll();
      if (task == null && active.decrementAndGet() == 0) {
        tellIdle();
      }
      return task == null ? null : new Call(this, task);
    }

    private synchronized @Nullable Runnable poll() {
      Runnable task = later == null ? null : later.poll();
      if (task == null) {
        later = null;
        isBusy = false;
      }
      return task;
    }
  }

  /** A task that may run, or runs. It ends once: when it returns, or when it is overtaken. */
  private static final class Call {
    final Lane lane;
    final Runnable task;

    /** When it began to wait for its turn, and later when it began to run. */
    volatile long since;

    /** Null until it ends. Then a future that completes when the task has returned. */
    final AtomicReference<@Nullable CompletableFuture<?>> end = new AtomicReference<>();

    Call(Lane lane, Runnable task) {
      this.lane = lane;
      this.task = task;
    }
  }

  private void enqueue(Call next) {
    next.since = clock.nanos();
    ready.add(next);
    if (active.get() > 1) {
      watchIn(limits.waiting().toNanos());
    }
  }

  /** A loop. As a task of that loop, it gives the next lane a turn. */
  private final class Worker implements Runnable {
    final TaskLoop loop;
    final AtomicReference<@Nullable Call> call = new AtomicReference<>();

    /** Guarded by the lock of {@link Lanes}. */
    boolean isRetired;

    /** The next task of the last lane, if it is not in the queue. Thread: the loop. */
    private @Nullable Call following;

    private long lastSince;
    private long turnSince;

    Worker(TaskLoop loop) {
      this.loop = loop;
    }

    @Override
    @NotInlined
    public void run() {
      long now = clock.nanos();
      Call mine = nextCall(now);
      if (mine == null) {
        return;
      }
      mine.since = now;
      lastSince = now;
      call.set(mine);
      try {
        mine.task.run();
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
        return;
      }
      Call next = mine.lane.next();
      if (next != null && this == home) {
        following = next;
        loop.execute(this);
      } else if (next != null) {
        enqueue(next);
        Worker worker = isClosing ? this : current; // A closed loop takes only its own tasks.
        worker.loop.execute(worker);
      }
    }

    private @Nullable Call nextCall(long now) {
      Call next = following;
      following = null;
      // A clock that stands still ends the turn, which could otherwise last for ever.
      if (next != null && now != lastSince && now - turnSince < TURN_NANOS) {
        return next;
      }
      turnSince = now;
      if (next != null) {
        enqueue(next);
      }
      Worker present = current;
      if (this == present || isClosing) {
        return ready.poll();
      } else if (next != null) {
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
    Call next = ready.peek();
    if (next == null) {
      return;
    }
    long left = limits.waiting().toNanos() - (clock.nanos() - next.since);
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
        Call next = blocked.lane.next();
        if (next != null) {
          enqueue(next);
        }
      }
    }
    passBlocked(nanos);
  }

  /** Lets another loop take over at once if lanes wait behind a task that has run for a time. */
  synchronized void passBlocked(long nanos) {
    if (current.blockedFor(nanos) == null || ready.isEmpty()) {
      switchTo(current);
    } else {
      var _ = relieve(Integer.MAX_VALUE);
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

package io.github.skywalker.examples.benchmark.load;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Generates load for a {@link Target}. The closed loop starts an operation whenever another one
 * ends. The open loop starts operations at a fixed rate. It measures the latency from the scheduled
 * start, even if the actual start was later.
 */
public final class Generator {

  /** The pause after a refused operation. Without it, refusals would become most of the load. */
  private static final long REST_NANOS = 1_000_000;

  private static final long POLL_NANOS = 1_000_000;
  private static final int ID_BYTES = 8;
  private static final double NANOS_PER_SECOND = 1e9;

  /** With this system property, a thread of the application starts all operations. */
  public static final String OWN_THREAD = "benchmark.ownThread";

  /** Null if an operation starts on the thread that has ended the one before. */
  private final @Nullable ExecutorService own =
      Boolean.getBoolean(OWN_THREAD)
          ? Executors.newSingleThreadExecutor(task -> daemon(task, "application"))
          : null;

  private final Target target;
  private final Load load;
  private final Tally tally;
  private final byte[] sample;
  private final AtomicLong values = new AtomicLong(ThreadLocalRandom.current().nextLong());
  private final AtomicInteger inFlight = new AtomicInteger();
  private final ExecutorService retries =
      Executors.newSingleThreadExecutor(task -> daemon(task, "retries"));

  /** Whether an operation has failed since the last pause. */
  private final AtomicBoolean mustRest = new AtomicBoolean();

  private volatile boolean ending;
  private @Nullable Thread pacer;

  public Generator(Target target, Load load) {
    this.target = target;
    this.load = load;
    this.tally = new Tally(load.groups());
    this.sample = new byte[load.valueBytes()];
    ThreadLocalRandom.current().nextBytes(sample);
  }

  /** Starts the load. */
  public void begin() {
    if (load.rate() > 0) {
      pacer = daemon(this::pace, "pacer");
      pacer.start();
    } else {
      inFlight.set(load.lanes().size());
      load.lanes().forEach(lane -> new Lane(lane).go());
    }
  }

  private static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns the measurements since the last call. */
  public Sample take() {
    return tally.take();
  }

  /** Ends the load, and waits until all operations are answered. */
  public LoadTotals finish() {
    ending = true;
    Thread pacing = pacer;
    while (inFlight.get() > 0 || (pacing != null && pacing.isAlive())) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    retries.shutdown();
    if (own != null) {
      own.shutdown();
    }
    return tally.answers();
  }

  private byte[] value() {
    byte[] value = sample.clone();
    long id = values.getAndIncrement();
    for (int i = 0; i < Math.min(ID_BYTES, value.length); i++) {
      value[i] = (byte) (id >>> (i * Byte.SIZE));
    }
    return value;
  }

  private boolean reads() {
    return load.reads() > 0 && ThreadLocalRandom.current().nextDouble() < load.reads();
  }

  private void send(int group, boolean read, Target.Done done) {
    if (read) {
      target.read(group, done);
    } else {
      target.propose(group, value(), done);
    }
  }

  /**
   * Continues a lane whose operation has failed. The pause is on another thread, because it would
   * delay all other answers, and the system would refuse ever more operations.
   */
  private void retry(Lane lane) {
    mustRest.set(true);
    retries.execute(() -> {
      if (mustRest.getAndSet(false)) {
        LockSupport.parkNanos(REST_NANOS);
      }
      lane.go();
    });
  }

  private void pace() {
    long begun = System.nanoTime();
    int lanes = load.lanes().size();
    for (long i = 0; !ending; i++) {
      long due = begun + (long) (i * (NANOS_PER_SECOND / load.rate()));
      long left = due - System.nanoTime();
      while (left > 0 && !ending) {
        LockSupport.parkNanos(left);
        left = due - System.nanoTime();
      }
      List<Integer> lane = load.lanes().get((int) (i % lanes));
      int group = lane.get((int) (i / lanes % lane.size()));
      boolean read = reads();
      inFlight.incrementAndGet();
      send(
          group,
          read,
          fate -> {
            tally.count(group, read, fate, System.nanoTime() - due);
            inFlight.decrementAndGet();
          });
    }
  }

  /** Keeps one operation in flight: starts the next one when it ends. */
  private final class Lane {
    private final List<Integer> groups;
    private int turn;

    Lane(List<Integer> groups) {
      this.groups = groups;
    }

    /**
     * Starts operations. If an answer arrives before the call returns, the loop starts the next
     * operation, so that calls are not nested.
     */
    void go() {
      boolean again = true;
      while (again) {
        if (ending) {
          inFlight.decrementAndGet();
          return;
        }
        int group = groups.get(turn);
        turn = turn + 1 == groups.size() ? 0 : turn + 1;
        Operation operation = new Operation(this, group, reads());
        send(group, operation.read, operation);
        again = operation.sent();
      }
    }
  }

  private final class Operation implements Target.Done {
    private final Lane lane;
    private final int group;
    private final boolean read;
    private final Thread sender = Thread.currentThread();
    private final long begun = System.nanoTime();

    // Used by the sending thread only.
    private boolean sending = true;
    private boolean answeredAtOnce;

    Operation(Lane lane, int group, boolean read) {
      this.lane = lane;
      this.group = group;
      this.read = read;
    }

    /** Called after the call of the target has returned. Returns whether the answer came before. */
    boolean sent() {
      sending = false;
      return answeredAtOnce;
    }

    @Override
    public void done(Target.Fate fate) {
      tally.count(group, read, fate, System.nanoTime() - begun);
      if (fate != Target.Fate.DONE) {
        retry(lane);
      } else if (Thread.currentThread() == sender && sending) {
        answeredAtOnce = true;
      } else if (own != null) {
        own.execute(lane::go);
      } else {
        lane.go();
      }
    }
  }
}

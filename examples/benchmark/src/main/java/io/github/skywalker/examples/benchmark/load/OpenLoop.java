package io.github.skywalker.examples.benchmark.load;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Offers proposals at a fixed rate, however many of them are answered. One thread does this. The
 * thread spins to use the same share of a processor at each rate. So the same processor time always
 * remains for the target.
 */
public final class OpenLoop {

  /** The measurements of some period. */
  public record Measured(long offered, Histogram answered, Histogram refused) {

    /** Returns the sum of two measurements. */
    public Measured plus(Measured other) {
      Histogram allAnswered = answered.copy();
      allAnswered.add(other.answered);
      Histogram allRefused = refused.copy();
      allRefused.add(other.refused);
      return new Measured(offered + other.offered, allAnswered, allRefused);
    }
  }

  /** The number of proposals between two readings of the clocks. */
  private static final int BATCH = 32;

  /** The pause when the share of the processor is used up. */
  private static final long PAUSE_NANOS = 500_000;

  /** Proposals that are this late are left out, because the thread cannot offer the rate. */
  private static final double LATEST_SECONDS = 0.1;

  private static final double NANOS_PER_SECOND = 1e9;
  private static final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  private final Target target;
  private final List<Integer> groups;
  private final double rate;
  private final double share;
  private final byte[] value;
  private final Tally tally;
  private final Recorder refused = new Recorder(Tally.LONGEST_NANOS, Sample.DIGITS);
  private final LongAdder offered = new LongAdder();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final Thread thread = new Thread(this::run, "open-loop");
  private volatile boolean ending;

  /**
   * Creates a load that has not begun.
   *
   * @param groups the groups that are used in turn
   * @param allGroups the number of groups in the system
   * @param rate the proposals per second
   * @param share the share of one processor that the thread uses
   */
  public OpenLoop(
      Target target,
      List<Integer> groups,
      int allGroups,
      int valueBytes,
      double rate,
      double share) {
    this.target = target;
    this.groups = groups;
    this.rate = rate;
    this.share = share;
    this.value = new byte[valueBytes];
    this.tally = new Tally(allGroups);
    ThreadLocalRandom.current().nextBytes(value);
    thread.setDaemon(true);
  }

  /** Starts the load. */
  public void begin() {
    thread.start();
  }

  /** Returns the measurements since the last call. */
  public Measured take() {
    return new Measured(
        offered.sumThenReset(), tally.take().proposals(), refused.getIntervalHistogram());
  }

  /** Returns the processor time of the thread. */
  long usedNanos() {
    return threads.getThreadCpuTime(thread.threadId());
  }

  /** Ends the load, and waits until all proposals are answered. */
  public LoadTotals finish() {
    ending = true;
    while (thread.isAlive() || inFlight.get() > 0) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return tally.answers();
  }

  private void run() {
    long begun = System.nanoTime();
    long usedBefore = threads.getCurrentThreadCpuTime();
    double sent = 0;
    int turn = 0;
    while (!ending) {
      long elapsed = System.nanoTime() - begun;
      if (threads.getCurrentThreadCpuTime() - usedBefore > share * elapsed) {
        LockSupport.parkNanos(PAUSE_NANOS);
        continue;
      }
      double due = rate * elapsed / NANOS_PER_SECOND;
      sent = Math.max(sent, due - rate * LATEST_SECONDS);
      for (int i = 0; i < BATCH; i++) {
        if (sent + 1 <= due) {
          sent++;
          offer(groups.get(turn));
          turn = turn + 1 == groups.size() ? 0 : turn + 1;
        } else {
          Thread.onSpinWait();
        }
      }
    }
  }

  private void offer(int group) {
    offered.increment();
    inFlight.incrementAndGet();
    long begun = System.nanoTime();
    target.propose(
        group,
        value,
        fate -> {
          long nanos = System.nanoTime() - begun;
          tally.count(group, false, fate, nanos);
          if (fate == Target.Fate.NEVER) {
            refused.recordValue(Math.min(nanos, Tally.LONGEST_NANOS));
          }
          inFlight.decrementAndGet();
        });
  }
}

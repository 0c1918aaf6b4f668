package io.github.skywalker.paxos.virtual;

import io.github.skywalker.simulation.Scheduler;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** One direction of a connection. It delivers in order, with the delays of a local network. */
public final class Wire {
  private static final long MIN_DELAY_NANOS = 50 * Scheduler.MICROS;
  private static final long MAX_DELAY_NANOS = 250 * Scheduler.MICROS;

  private final Timeline timeline;
  private final Executor receiver;
  private final SplittableRandom delays;
  private final LongSupplier distanceNanos;
  private long lastArrival;

  /**
   * Creates a wire that ends at the loop of a receiver.
   *
   * @param distanceNanos gives a delay in addition to that of a local network
   */
  public Wire(Timeline timeline, Executor receiver, LongSupplier distanceNanos) {
    this.distanceNanos = distanceNanos;
    this.timeline = timeline;
    this.receiver = receiver;
    this.delays = timeline.random();
  }

  /** Runs a task of the receiver after a delay, and after those that were carried before. */
  public void carry(Runnable arrival) {
    long delay = distanceNanos.getAsLong() + delays.nextLong(MIN_DELAY_NANOS, MAX_DELAY_NANOS);
    lastArrival = Math.max(lastArrival, timeline.nanos() + delay);
    timeline.at(lastArrival, () -> receiver.execute(arrival));
  }
}

package io.github.skywalker.simulation;

import java.util.PriorityQueue;

/**
 * The simulated true time and the queue of events. One thread runs the events, in the order of
 * their times. Events of the same time run in the order in which they were scheduled.
 */
public final class Scheduler {

  public static final long MICROS = 1_000;
  public static final long MILLIS = 1_000_000;
  public static final long SECONDS = 1_000_000_000;

  private record Entry(long time, long order, Runnable task) implements Comparable<Entry> {

    @Override
    public int compareTo(Entry other) {
      int byTime = Long.compare(time, other.time);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Entry> heap = new PriorityQueue<>();
  private long now;
  private long order;
  private long events;

  /** Nanoseconds since the beginning of the run. */
  public long now() {
    return now;
  }

  /** The number of events that have run. */
  public long events() {
    return events;
  }

  public void at(long time, Runnable task) {
    heap.add(new Entry(Math.max(time, now), order++, task));
  }

  public void after(long delay, Runnable task) {
    at(now + delay, task);
  }

  /** The time of the next event; {@code Long.MAX_VALUE} if there is none. */
  public long next() {
    Entry first = heap.peek();
    return first == null ? Long.MAX_VALUE : first.time;
  }

  /** Runs the next event. */
  public void step() {
    Entry first = heap.remove();
    now = first.time;
    events++;
    first.task.run();
  }
}

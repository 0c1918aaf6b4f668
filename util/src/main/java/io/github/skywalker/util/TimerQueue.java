package io.github.skywalker.util;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** The timers of a loop, in the order of their times. Thread: that loop. */
public final class TimerQueue {

  /** A task for a later time. */
  public static final class Entry implements RunLoop.Timer, Comparable<Entry> {
    private final long nanos;
    private final Runnable task;
    private final boolean isFirst;
    private long order;
    private volatile boolean cancelled;

    /** Creates a timer that is not in a queue. Thread: any. */
    public Entry(long nanos, Runnable task) {
      this(nanos, task, false);
    }

    /** Creates a timer that overtakes the other due ones if {@code isFirst} is true. */
    public Entry(long nanos, Runnable task, boolean isFirst) {
      this.nanos = nanos;
      this.task = task;
      this.isFirst = isFirst;
    }

    /** Returns the time at which the task is due. */
    public long nanos() {
      return nanos;
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    @Override
    public int compareTo(Entry other) {
      int byTime = Long.signum(nanos - other.nanos);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Entry> entries = new PriorityQueue<>();
  private final PriorityQueue<Entry> firstEntries = new PriorityQueue<>();
  private long nextOrder;

  /** Adds a timer. Timers for the same time keep the order in which they were added. */
  public void add(Entry timer) {
    timer.order = nextOrder++;
    (timer.isFirst ? firstEntries : entries).add(timer);
  }

  /** Removes and returns the next task that is due; null if there is none. */
  public @Nullable Runnable pollDue(long now) {
    Runnable first = pollDue(firstEntries, now);
    return first != null ? first : pollDue(entries, now);
  }

  private static @Nullable Runnable pollDue(PriorityQueue<Entry> entries, long now) {
    for (Entry first = entries.peek(); first != null; first = entries.peek()) {
      if (first.cancelled) {
        entries.remove();
      } else if (first.nanos - now > 0) {
        return null;
      } else {
        entries.remove();
        return first.task;
      }
    }
    return null;
  }

  /** Returns the first timer; null if there is none. It may have been cancelled. */
  public @Nullable Entry first() {
    Entry usual = entries.peek();
    Entry first = firstEntries.peek();
    return usual == null || (first != null && first.compareTo(usual) < 0) ? first : usual;
  }
}

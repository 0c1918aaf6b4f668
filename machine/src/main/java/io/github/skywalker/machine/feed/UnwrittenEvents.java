package io.github.skywalker.machine.feed;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * The sizes of the events that wait in memory because the disk refuses them, for all groups of a
 * node. Thread: any.
 */
final class UnwrittenEvents {
  private static final long MAX_BYTES = 64 << 20;

  /** A log counts for as long as it takes memory, also after its group has ended. */
  private record Part(WeakReference<EventLog> log, long bytes) {}

  private final List<Part> parts = new ArrayList<>();

  /** Notes the size that a log holds now. Returns whether all logs together keep the bound. */
  synchronized boolean hold(EventLog log, long bytes) {
    release(log);
    parts.add(new Part(new WeakReference<>(log), bytes));
    return parts.stream().mapToLong(Part::bytes).sum() <= MAX_BYTES;
  }

  /** Notes that a log holds no such events any more. */
  synchronized void release(EventLog log) {
    parts.removeIf(part -> part.log.refersTo(log) || part.log.refersTo(null));
  }
}

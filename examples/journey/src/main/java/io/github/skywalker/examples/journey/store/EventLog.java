package io.github.skywalker.examples.journey.store;

import com.google.common.primitives.Longs;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The recent events of one replica that are not in the feed, in memory. Servers get them with the
 * {@link ReplicaStatus}. These are the statistics, which differ between replicas, and all events of
 * a group below {@link ManagedReplica#FEED_VERSION}. Thread: any.
 */
final class EventLog {

  /** Longer than an election and the timeout of a question together. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** An answer ends with the instance that reaches this size. */
  static final int ANSWER_BYTES = 1 << 20;

  /** The memory of a batch besides its events. */
  private static final int BATCH_BYTES = 120;

  private static final long SHARED_BYTES = MemoryBudget.share(32, 4 << 20, 64 << 20);

  /** The events of one instance. */
  private record Batch(long position, long nanos, long bytes, List<GroupEvents.Event> events) {}

  /** The sizes of the events that all replicas of a server keep. */
  record Totals(AtomicLong messages, AtomicLong keys, AtomicLong statistics) {
    Totals() {
      this(new AtomicLong(), new AtomicLong(), new AtomicLong());
    }
  }

  private final class Track {
    final Deque<Batch> batches = new ArrayDeque<>();
    final AtomicLong total;
    long bytes;

    /** The track is complete for all later positions. */
    long after;

    Track(AtomicLong total) {
      this.total = total;
    }

    void add(InstanceEvents.Sort sort) {
      long now = System.nanoTime();
      if (!sort.isComplete()) {
        clear(upTo + 1);
      } else if (sort.bytes() > 0) {
        Batch batch = new Batch(upTo + 1, now, BATCH_BYTES + sort.bytes(), sort.events());
        batches.add(batch);
        bytes += batch.bytes();
        total.addAndGet(batch.bytes());
      }
      trim(now);
    }

    void trim(long now) {
      while (!batches.isEmpty()
          && (now - batches.element().nanos() > KEPT_NANOS
              || (total.get() > SHARED_BYTES && bytes > reservedBytes && batches.size() > 1))) {
        removeFirst();
      }
    }

    private void removeFirst() {
      Batch oldest = batches.remove();
      bytes -= oldest.bytes();
      total.addAndGet(-oldest.bytes());
      after = oldest.position();
    }

    void clear(long position) {
      while (!batches.isEmpty()) {
        removeFirst();
      }
      after = position;
    }

    void addSince(long position, List<Batch> to) {
      Iterator<Batch> newest = batches.descendingIterator();
      while (newest.hasNext()) {
        Batch batch = newest.next();
        if (batch.position() <= position) {
          return;
        }
        to.add(batch);
      }
    }
  }

  private final Track messages;
  private final Track keys;
  private final Track statistics;
  private final List<Track> tracks;
  private long upTo;
  private long lastMessage;

  /** A track keeps this much even if busier groups have filled the shared memory. */
  private long reservedBytes;

  EventLog(Totals totals) {
    messages = new Track(totals.messages());
    keys = new Track(totals.keys());
    statistics = new Track(totals.statistics());
    tracks = List.of(messages, keys, statistics);
  }

  /** Forgets all events, because the database continues at a position, or closes. */
  synchronized void reset(long position) {
    tracks.forEach(track -> track.clear(position));
    lastMessage = position;
    upTo = position;
  }

  synchronized long position() {
    return upTo;
  }

  /** See {@link ReplicaStatus#lastMessage}. */
  synchronized long lastMessage() {
    return lastMessage;
  }

  /** Keeps the messages and the events of keys of an instance. Call it before {@link #end}. */
  synchronized void keepForPolling(InstanceEvents.Sorted events) {
    messages.add(events.messages());
    keys.add(events.keys());
  }

  /** Keeps the statistics of an instance that has reached a position. */
  synchronized void end(InstanceEvents.Sorted events, long position) {
    statistics.add(events.statistics());
    if (events.messages().bytes() > 0) {
      lastMessage = position;
    }
    upTo = position;
  }

  /** Frees old events of one of some replicas on this server. Call it periodically. */
  synchronized void trim(int replicas) {
    reservedBytes = SHARED_BYTES / 4 / replicas;
    tracks.forEach(track -> track.trim(System.nanoTime()));
  }

  private Track trackOf(GroupEvents.Kind kind) {
    return kind.isMessage() ? messages : kind.isStatistics() ? statistics : keys;
  }

  /**
   * Returns the first events after a position: those of some kinds, and the statistics for a
   * server.
   */
  synchronized GroupEvents since(long position, Set<GroupEvents.Kind> kinds, long server) {
    List<Batch> batches = new ArrayList<>();
    for (Track track : tracks) {
      if (track == statistics || kinds.stream().anyMatch(kind -> trackOf(kind) == track)) {
        track.addSince(position, batches);
      }
    }
    batches.sort(Comparator.comparingLong(Batch::position));
    List<GroupEvents.Event> events = new ArrayList<>();
    long bytes = 0;
    long last = position;
    for (Batch batch : batches) {
      if (bytes > ANSWER_BYTES && batch.position() > last) {
        return new GroupEvents(events, last, messages.after, keys.after);
      }
      last = batch.position();
      for (GroupEvents.Event event : batch.events()) {
        if (event.kind() == GroupEvents.Kind.REPORT
            ? Longs.fromByteArray(event.name()) == server
            : event.kind().isStatistics() || kinds.contains(event.kind())) {
          events.add(event);
          bytes += event.bytes();
        }
      }
    }
    return new GroupEvents(events, upTo, messages.after, keys.after);
  }
}

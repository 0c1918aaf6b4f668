package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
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
 * The recent events of one replica, in memory. Servers read them for their subscribers and blocked
 * clients, also servers without a replica. Messages are kept apart from the events of keys, so that
 * many writes do not displace them. Thread: any.
 */
final class EventLog implements KeyspaceListener {

  /** Longer than an election and the timeout of a question together. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** An answer ends with the instance that reaches this size. */
  private static final int ANSWER_BYTES = 1 << 20;

  private static final long SHARED_BYTES = MemoryBudget.share(32, 4 << 20, 64 << 20);

  /** The events of one instance. */
  private record Batch(long position, long nanos, long bytes, List<GroupEvents.Event> events) {}

  /** The sizes of the events that all replicas of a server keep. */
  record Totals(AtomicLong messages, AtomicLong keys) {
    Totals() {
      this(new AtomicLong(), new AtomicLong());
    }
  }

  private static final class Track {
    final Deque<Batch> batches = new ArrayDeque<>();
    final AtomicLong total;
    List<GroupEvents.Event> open = new ArrayList<>();
    long openBytes;

    /** The track is complete for all later positions. */
    long after;

    Track(AtomicLong total) {
      this.total = total;
    }

    void add(GroupEvents.Event event) {
      openBytes += event.bytes();
      if (openBytes <= RoutedProposal.REPLY_BYTES) {
        open.add(event);
      }
    }

    void close(long position, long now) {
      if (openBytes > RoutedProposal.REPLY_BYTES) {
        clear(position);
      } else if (openBytes > 0) {
        batches.add(new Batch(position, now, openBytes, open));
        total.addAndGet(openBytes);
      }
      open = openBytes > 0 ? new ArrayList<>() : open;
      openBytes = 0;
      trim(now);
    }

    void trim(long now) {
      while (!batches.isEmpty()
          && (now - batches.element().nanos() > KEPT_NANOS
              || (total.get() > SHARED_BYTES && batches.size() > 1))) {
        removeFirst();
      }
    }

    private void removeFirst() {
      Batch oldest = batches.remove();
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

  private long upTo;

  EventLog(Totals totals) {
    messages = new Track(totals.messages());
    keys = new Track(totals.keys());
  }

  /** Forgets all events, because the database continues at a position, or closes. */
  synchronized void reset(long position) {
    messages.clear(position);
    keys.clear(position);
    upTo = position;
  }

  /** Ends the events of an instance that has reached a position. */
  synchronized void end(long position) {
    long now = System.nanoTime();
    messages.close(upTo + 1, now);
    keys.close(upTo + 1, now);
    upTo = position;
  }

  /** Frees old events. Call it periodically. */
  synchronized void trim() {
    messages.trim(System.nanoTime());
    keys.trim(System.nanoTime());
  }

  private synchronized void add(GroupEvents.Kind kind, byte[] name, byte[] message) {
    (kind.isMessage() ? messages : keys).add(new GroupEvents.Event(upTo + 1, kind, name, message));
  }

  @Override
  public int published(byte[] channel, byte[] message, boolean sharded, long timeMillis) {
    add(sharded ? GroupEvents.Kind.SHARD_MESSAGE : GroupEvents.Kind.MESSAGE, channel, message);
    return 0;
  }

  @Override
  public void keyReady(byte[] key) {
    add(GroupEvents.Kind.READY, key, Bytes.EMPTY);
  }

  @Override
  public void flushed() {
    add(GroupEvents.Kind.FLUSHED, Bytes.EMPTY, Bytes.EMPTY);
  }

  /** Returns the first events of some kinds after a position. */
  synchronized GroupEvents since(long position, Set<GroupEvents.Kind> kinds) {
    List<Batch> batches = new ArrayList<>();
    if (kinds.stream().anyMatch(GroupEvents.Kind::isMessage)) {
      messages.addSince(position, batches);
    }
    if (!kinds.stream().allMatch(GroupEvents.Kind::isMessage)) {
      keys.addSince(position, batches);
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
        if (kinds.contains(event.kind())) {
          events.add(event);
          bytes += event.bytes();
        }
      }
    }
    return new GroupEvents(events, upTo, messages.after, keys.after);
  }
}

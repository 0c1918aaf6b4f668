package io.github.skywalker.examples.journey.store;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.keyspace.Settings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The recent events of one replica, in memory. Servers read them for their subscribers, their
 * blocked and tracking clients and their statistics, also servers without a replica. Messages, the
 * events of keys and statistics are kept apart, so that one sort does not displace another. Thread:
 * any.
 */
final class EventLog implements KeyspaceListener {

  /** Longer than an election and the timeout of a question together. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** An answer ends with the instance that reaches this size. */
  static final int ANSWER_BYTES = 1 << 20;

  /** More changes in one instance are reported as a change of all keys. */
  private static final int CHANGES_BYTES = 4 << 20;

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
    List<GroupEvents.Event> open = new ArrayList<>();
    long openBytes;
    long bytes;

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
        Batch batch = new Batch(position, now, BATCH_BYTES + openBytes, open);
        batches.add(batch);
        bytes += batch.bytes();
        total.addAndGet(batch.bytes());
      }
      open = openBytes > 0 ? new ArrayList<>() : open;
      openBytes = 0;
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
  private final Supplier<Settings> settings;

  /** The reports of the running instance, by their servers. Only the apply loop writes to them. */
  private final Map<Long, CommandReport> reports = new HashMap<>();

  private KeyChanges changes = new KeyChanges();
  private long expiredKeys;
  private long upTo;

  /** A track keeps this much even if busier groups have filled the shared memory. */
  private long reservedBytes;

  EventLog(Totals totals, Supplier<Settings> settings) {
    messages = new Track(totals.messages());
    keys = new Track(totals.keys());
    statistics = new Track(totals.statistics());
    tracks = List.of(messages, keys, statistics);
    this.settings = settings;
  }

  /** Forgets all events, because the database continues at a position, or closes. */
  synchronized void reset(long position) {
    tracks.forEach(track -> track.clear(position));
    upTo = position;
  }

  synchronized long position() {
    return upTo;
  }

  /** Ends the events of an instance that has reached a position. */
  synchronized void end(long position) {
    if (changes.size() > CHANGES_BYTES) {
      flushed();
    }
    endChanges();
    reports.forEach(
        (server, report) ->
            add(GroupEvents.Kind.REPORT, Longs.toByteArray(server), report.encode()));
    reports.clear();
    if (expiredKeys > 0) {
      add(GroupEvents.Kind.EXPIRED, Bytes.EMPTY, Longs.toByteArray(expiredKeys));
      expiredKeys = 0;
    }

    long now = System.nanoTime();
    tracks.forEach(track -> track.close(upTo + 1, now));
    upTo = position;
  }

  private void endChanges() {
    if (changes.size() > 0) {
      add(GroupEvents.Kind.CHANGES, Bytes.EMPTY, changes.encode());
      changes = new KeyChanges();
    }
  }

  /** Frees old events of one of some replicas on this server. Call it periodically. */
  synchronized void trim(int replicas) {
    reservedBytes = SHARED_BYTES / 4 / replicas;
    tracks.forEach(track -> track.trim(System.nanoTime()));
  }

  private synchronized void add(GroupEvents.Kind kind, byte[] name, byte[] message) {
    trackOf(kind).add(new GroupEvents.Event(upTo + 1, kind, name, message));
  }

  private Track trackOf(GroupEvents.Kind kind) {
    return kind.isMessage() ? messages : kind.isStatistics() ? statistics : keys;
  }

  @Override
  public synchronized @Nullable CommandClient caller(long marked) {
    long id = marked & ~CommandReport.TRACKED;
    if (id == Proposal.ANONYMOUS) {
      return null;
    }
    return reports
        .computeIfAbsent(CommandReport.serverOf(id), server -> new CommandReport(settings.get()))
        .caller(id, id == marked ? names -> {} : names -> names.forEach(key -> read(key, id)));
  }

  private synchronized void read(byte[] key, long reader) {
    if (changes.size() <= CHANGES_BYTES) {
      changes.read(key, reader);
    }
  }

  @Override
  public synchronized void changed(byte[] key, @Nullable CommandClient writer) {
    if (changes.size() <= CHANGES_BYTES) {
      changes.changed(key, writer == null ? Proposal.ANONYMOUS : writer.id());
    }
  }

  @Override
  public synchronized void expired() {
    expiredKeys++;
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
  public synchronized void flushed() {
    changes = new KeyChanges(); // The earlier changes and reads no longer matter.
    add(GroupEvents.Kind.FLUSHED, Bytes.EMPTY, Bytes.EMPTY);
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

package io.github.skywalker.examples.journey.store;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.store.GroupEvents.Event;
import io.github.skywalker.examples.journey.store.GroupEvents.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Collects the events of the instance that a managed group executes. Messages and the events of
 * keys are the same on all replicas. Statistics contain measured times. Thread: apply loop.
 */
final class InstanceEvents implements KeyspaceListener {

  /** More changes in one instance are reported as a change of all keys. */
  private static final int CHANGES_BYTES = 4 << 20;

  /** The events of one sort. Each sort has its own limit, so that it does not displace another. */
  static final class Sort {
    private final List<Event> events = new ArrayList<>();
    private long bytes;

    private void add(Event event) {
      bytes += event.bytes();
      if (isComplete()) {
        events.add(event);
      } else {
        events.clear();
      }
    }

    /** If false, the events have exceeded the limit, and all of them are dropped. */
    boolean isComplete() {
      return bytes <= RoutedProposal.REPLY_BYTES;
    }

    List<Event> events() {
      return events;
    }

    long bytes() {
      return bytes;
    }
  }

  /** The events of an instance. */
  record Sorted(Sort messages, Sort keys, Sort statistics) {
    private Sorted() {
      this(new Sort(), new Sort(), new Sort());
    }
  }

  private final Supplier<Settings> settings;
  private final LongFunction<CommandClient> ownClients;

  /** The reports by their servers. */
  private final Map<Long, CommandReport> reports = new HashMap<>();

  private Sorted open = new Sorted();
  private KeyChanges changes = new KeyChanges();
  private long expiredKeys;
  private long position;

  InstanceEvents(Supplier<Settings> settings, LongFunction<CommandClient> ownClients) {
    this.ownClients = ownClients;
    this.settings = settings;
  }

  /** Begins an instance whose first proposal has a position. */
  void begin(long first) {
    position = first;
  }

  /** Ends the instance, and returns its events. */
  Sorted end() {
    if (changes.size() > CHANGES_BYTES) {
      flushed();
    } else if (changes.size() > 0) {
      add(open.keys(), Kind.CHANGES, Bytes.EMPTY, changes.encode());
      changes = new KeyChanges();
    }
    reports.forEach((server, report) ->
        add(open.statistics(), Kind.REPORT, Longs.toByteArray(server), report.encode()));
    reports.clear();
    if (expiredKeys > 0) {
      add(open.statistics(), Kind.EXPIRED, Bytes.EMPTY, Longs.toByteArray(expiredKeys));
      expiredKeys = 0;
    }

    Sorted ended = open;
    open = new Sorted();
    return ended;
  }

  private void add(Sort sort, Kind kind, byte[] name, byte[] message) {
    sort.add(new Event(position, kind, name, message));
  }

  @Override
  public CommandClient caller(long marked) {
    long id = marked & ~(CommandReport.TRACKED | CommandReport.DIRECT);
    if (id == Proposal.ANONYMOUS) {
      return CommandClient.NONE;
    }
    CommandClient statistics =
        (marked & CommandReport.DIRECT) != 0
            ? ownClients.apply(id)
            : reports
                .computeIfAbsent(
                    CommandReport.serverOf(id), server -> new CommandReport(settings.get()))
                .caller(id);
    boolean isTracked = (marked & CommandReport.TRACKED) != 0;
    return new RelayedClient(
        id, statistics, isTracked ? names -> names.forEach(key -> read(key, id)) : names -> {});
  }

  private void read(byte[] key, long reader) {
    if (changes.size() <= CHANGES_BYTES) {
      changes.read(key, reader);
    }
  }

  @Override
  public void changed(byte[] key, CommandClient writer) {
    if (changes.size() <= CHANGES_BYTES) {
      changes.changed(key, writer.id());
    }
  }

  @Override
  public void expired() {
    expiredKeys++;
  }

  @Override
  public int published(byte[] channel, byte[] message, boolean sharded, long timeMillis) {
    add(open.messages(), sharded ? Kind.SHARD_MESSAGE : Kind.MESSAGE, channel, message);
    return 0;
  }

  @Override
  public void keyReady(byte[] key) {
    add(open.keys(), Kind.READY, key, Bytes.EMPTY);
  }

  @Override
  public void flushed() {
    changes = new KeyChanges(); // The earlier changes and reads no longer matter.
    add(open.keys(), Kind.FLUSHED, Bytes.EMPTY, Bytes.EMPTY);
  }
}

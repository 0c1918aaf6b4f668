package io.github.skywalker.paxos.group.log;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.github.skywalker.api.Health;
import io.github.skywalker.paxos.group.checkpoint.CheckpointPins;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/**
 * The replicas of other nodes that learn from the log of this node. The log stays for each one
 * while it advances, and the health names those that advance too slowly. Rule C22.
 *
 * <p>Thread: any. Guarded by {@code this}.
 */
public final class LogReaders {
  /** The time after which a replica that has not advanced keeps no log. */
  private static final long PATIENCE_NANOS = CheckpointPins.SENDING_NANOS;

  /** The least time over which the rates are measured. */
  private static final long MEASURE_NANOS = 30_000_000_000L;

  private static final class Reader {
    /** The first instance that the replica lacks. */
    long from;

    long askedAt;

    /** The end of its patience. The time in the queue of this node is added. */
    long keptUntil;

    int queuedReads;
    long queuedSince;

    /* The beginning of the present measurement. */
    long measuredAt;
    long measuredFrom;
    long measuredChosen;

    /* The result of the last one, in instances per second; 0 before the first one. */
    double learnedRate;
    double chosenRate;

    Reader(long from, long chosenUpTo, long now) {
      this.from = from;
      this.keptUntil = now + PATIENCE_NANOS;
      beginMeasurement(chosenUpTo, now);
    }

    boolean advances(long now) {
      return keptUntil - (queuedReads > 0 ? queuedSince : now) > 0;
    }

    void advance(long to, long chosenUpTo, long now) {
      from = to;
      keptUntil = now + PATIENCE_NANOS;
      queuedSince = now;
      if (now - measuredAt >= MEASURE_NANOS) {
        double seconds = (now - measuredAt) / 1e9;
        learnedRate = (from - measuredFrom) / seconds;
        chosenRate = (chosenUpTo - measuredChosen) / seconds;
        beginMeasurement(chosenUpTo, now);
      }
    }

    private void beginMeasurement(long chosenUpTo, long now) {
      measuredAt = now;
      measuredFrom = from;
      measuredChosen = chosenUpTo;
    }
  }

  private final Clock clock;
  private final Labels labels;

  /** The readers by group and node. Guarded by this object. */
  private final Table<Integer, Integer, Reader> readers = TreeBasedTable.create();

  private long sweptAt;

  LogReaders(Clock clock, Labels labels) {
    this.clock = clock;
    this.labels = labels;
    this.sweptAt = clock.nanos();
  }

  /** Notes a request. One for an earlier instance only compares a value, or is a repetition. */
  synchronized void asked(int group, int node, long from, long chosenUpTo) {
    long now = clock.nanos();
    Reader reader = readers.get(group, node);
    if (reader == null || (from > reader.from && !reader.advances(now))) {
      reader = new Reader(from, chosenUpTo, now);
      readers.put(group, node, reader);
    } else if (from > reader.from) {
      reader.advance(from, chosenUpTo, now);
    }
    reader.askedAt = now;
  }

  /** Notes that a replica waits for a read of this node, until the returned task has run. */
  synchronized Runnable queued(int group, int node) {
    Reader reader = readers.get(group, node);
    if (reader == null) {
      return () -> {};
    }
    if (reader.queuedReads++ == 0) {
      reader.queuedSince = clock.nanos();
    }
    return () -> dequeued(reader);
  }

  private synchronized void dequeued(Reader reader) {
    if (--reader.queuedReads == 0) {
      reader.keptUntil += clock.nanos() - reader.queuedSince;
    }
  }

  /** Notes that the newest value was sent to a replica. */
  synchronized void caughtUp(int group, int node) {
    readers.remove(group, node);
  }

  /** Returns the last instance of a group that no advancing replica needs. */
  public synchronized long unneededUpTo(int group) {
    long now = clock.nanos();
    return readers.row(group).values().stream()
        .filter(reader -> reader.advances(now))
        .mapToLong(reader -> reader.from - 1)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Forgets the replicas that have stopped asking. Called periodically. One that repeats its
   * request stays known, because it would count as advancing if it were new.
   */
  public synchronized void sweep() {
    long now = clock.nanos();
    if (now - sweptAt >= PATIENCE_NANOS) {
      sweptAt = now;
      readers.values().removeIf(each -> !each.advances(now) && now - each.askedAt > PATIENCE_NANOS);
    }
  }

  /** Returns one warning for each node whose replicas do not gain on their groups. */
  public synchronized List<Health.Problem> warnings() {
    long now = clock.nanos();
    Table<Integer, Integer, Reader> slow = TreeBasedTable.create(); // By node and group.

    for (var each : readers.cellSet()) {
      Reader reader = each.getValue();
      if (reader.advances(now)
          && reader.chosenRate > 0
          && reader.learnedRate <= reader.chosenRate) {
        slow.put(each.getColumnKey(), each.getRowKey(), reader);
      }
    }
    List<Health.Problem> warnings = new ArrayList<>();
    slow.rowMap().forEach((node, byGroup) -> warnings.add(warning(node, byGroup)));
    return warnings;
  }

  private Health.Problem warning(int node, Map<Integer, Reader> byGroup) {
    return Health.Problem.of(
        new TreeSet<>(byGroup.keySet()),
        String.format(
            Locale.ROOT,
            "node %s cannot catch up: it learns %.2f instances per second, while %.2f are chosen."
                + " The log stays for it while this node has room. Write less, raise"
                + " NodeOptions.catchUpBytesPerSecond, or check the link and the disk of that node",
            labels.ofNode(node),
            byGroup.values().stream().mapToDouble(each -> each.learnedRate).sum(),
            byGroup.values().stream().mapToDouble(each -> each.chosenRate).sum()));
  }
}

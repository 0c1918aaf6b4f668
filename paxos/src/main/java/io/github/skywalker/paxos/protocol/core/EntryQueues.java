package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.OriginTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries that a prepared proposer has to propose: those of its own node, and those that others
 * have forwarded. It puts them into batches. From each origin it takes only the next entry, because
 * any other would be skipped when it is executed: Rule E1.
 */
final class EntryQueues {

  /**
   * The most bytes of forwarded entries that wait here. Further ones are dropped, and their nodes
   * send them again.
   */
  static final long MAX_FORWARDED_BYTES = 64L << 20;

  private static final class Queue {
    int boot;
    long last;
    final ArrayDeque<Entry> entries = new ArrayDeque<>();
  }

  private final OwnEntries own;
  private final OriginTable executed;
  private final int maxValueBytes;
  private Map<Integer, Queue> queues = Collections.emptyMap();
  private long forwardedBytes;

  EntryQueues(OwnEntries own, OriginTable executed, int maxValueBytes) {
    this.own = own;
    this.executed = executed;
    this.maxValueBytes = maxValueBytes;
  }

  /** A ballot begins or ends. Entries that were proposed in the former one may be lost. */
  void clear() {
    queues = Collections.emptyMap();
    forwardedBytes = 0;
    own.rewind();
  }

  /**
   * Takes the forwarded entries that are next in the order of their origin, as long as there is
   * room.
   *
   * @return whether one of them was executed before: the node then lacks chosen values
   */
  boolean forward(int from, List<Entry> entries) {
    if (queues.isEmpty()) {
      queues = new TreeMap<>();
    }
    boolean late = false;
    for (Entry entry : entries) {
      if (entry.node() != from) {
        continue; // A node forwards only its own entries.
      }
      Queue queue = queues.computeIfAbsent(entry.node(), node -> new Queue());
      OriginTable.Row row = executed.row(entry.node());
      if (row.boot() > queue.boot || (row.boot() == queue.boot && row.sequence() > queue.last)) {
        queue.boot = row.boot();
        queue.last = row.sequence();
      }
      late |= entry.boot() == row.boot() && entry.sequence() <= row.sequence();
      boolean next =
          new OriginTable.Row(queue.boot, queue.last).isFollowedBy(entry.boot(), entry.sequence());
      if (next && forwardedBytes + entry.bytesInValue() <= MAX_FORWARDED_BYTES) {
        queue.boot = entry.boot();
        queue.last = entry.sequence();
        queue.entries.add(entry);
        forwardedBytes += entry.bytesInValue();
      }
    }
    return late;
  }

  /** Whether any entry waits. */
  boolean hasMore() {
    return own.hasMore() || forwardedBytes > 0;
  }

  /** Whether the waiting entries fill a value. */
  boolean hasFullBatch() {
    return forwardedBytes + own.waitingBytes() >= maxValueBytes;
  }

  /**
   * Returns the next batch. It has entries of every origin with waiting entries, up to the size of
   * a value.
   */
  List<Entry> next() {
    List<Entry> batch = new ArrayList<>(own.size() == 1 ? 1 : 16);
    if (forwardedBytes == 0) {
      own.handOut(batch, maxValueBytes);
      return batch;
    }
    long room = maxValueBytes;
    int waiting = own.hasMore() ? 1 : 0;
    for (Queue queue : queues.values()) {
      waiting += queue.entries.isEmpty() ? 0 : 1;
    }
    if (own.hasMore()) {
      room -= own.handOut(batch, room / waiting);
      waiting--;
    }
    for (Queue queue : queues.values()) {
      if (!queue.entries.isEmpty() && (batch.isEmpty() || room > 0)) {
        room -= take(queue, batch, room / waiting);
        waiting--;
      }
    }
    return batch;
  }

  private long take(Queue queue, List<Entry> batch, long maxBytes) {
    long bytes = 0;
    while (!queue.entries.isEmpty()) {
      Entry entry = queue.entries.element();
      int more = entry.bytesInValue();
      if (bytes > 0 && bytes + more > maxBytes) {
        break;
      }
      queue.entries.remove();
      bytes += more;
      forwardedBytes -= more;
      batch.add(entry);
    }
    return bytes;
  }
}

package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group of a {@link StreamValue}. After a change, store the stream with {@link
 * Keyspace#update}. The views that it returns are valid until the next change of the stream.
 */
public final class ConsumerGroup {
  /** The value of {@link #entriesRead} if the number is not known. */
  public static final long UNKNOWN = -1;

  /** An entry that was delivered and not acknowledged. The stream may have removed the entry. */
  public record Pending(StreamId id, Member consumer, long deliveryTime, long deliveryCount) {}

  /** A consumer of the group. */
  public final class Member {
    private final long own;

    private Member(long own) {
      this.own = own;
    }

    public byte[] name() {
      return rows.name(own);
    }

    /** Returns the time at which the consumer has last read or claimed entries. */
    public long seenTime() {
      return rows.value(own);
    }

    public void setSeenTime(long time) {
      rows.set(own, StreamId.ZERO, time);
    }

    /** Like {@link ConsumerGroup#pending}, for the entries of this consumer. */
    public List<Pending> pending(StreamId first, StreamId last) {
      return pendingOf(own, first, last);
    }

    public List<Pending> pending() {
      return pending(StreamId.ZERO, StreamId.MAX);
    }

    /** Removes the consumer and its pending entries. */
    public void remove() {
      int first = rows.rankOf(own, StreamId.ZERO);
      // The rows of the group come earlier. So each removal moves the next row to the same rank.
      for (int left = pending().size(); left > 0; left--) {
        rows.remove(number, rows.idAt(first));
      }
      removeOwnRows();
    }

    private void removeOwnRows() {
      rows.removeAll(own);
      rows.removeNamed(own);
    }
  }

  private final GroupRows rows;
  private final long number;

  ConsumerGroup(GroupRows rows, long number) {
    this.rows = rows;
    this.number = number;
  }

  public byte[] name() {
    return rows.name(number);
  }

  /** Returns the ID after which the entries are new to this group. */
  public StreamId lastDelivered() {
    return rows.id(number);
  }

  /** Returns how many entries the stream has ever had up to {@link #lastDelivered}. */
  public long entriesRead() {
    return rows.value(number);
  }

  public void setPosition(StreamId lastDelivered, long entriesRead) {
    rows.set(number, lastDelivered, entriesRead);
  }

  /** Returns a view of the consumers, in the order of their names. */
  public List<Member> consumers() {
    return rows.children(number, Member::new);
  }

  public @Nullable Member consumer(byte[] name) {
    long found = rows.numberOf(number, name);
    return found == 0 ? null : new Member(found);
  }

  /** Adds a consumer, whose name must be new. */
  public Member addConsumer(byte[] name, long seenTime) {
    return new Member(rows.add(number, name, StreamId.ZERO, seenTime));
  }

  /** Returns a view of the pending entries between two inclusive IDs, in their order. */
  public List<Pending> pending(StreamId first, StreamId last) {
    return pendingOf(number, first, last);
  }

  public List<Pending> pending() {
    return pending(StreamId.ZERO, StreamId.MAX);
  }

  private List<Pending> pendingOf(long owner, StreamId first, StreamId last) {
    int from = rows.rankOf(owner, first);
    int to = rows.rankOf(last.equals(StreamId.MAX) ? owner + 1 : owner, last.next());
    return Views.of(
        Math.max(0, to - from),
        i ->
            owner == number
                ? decode(rows.rowAt(from + i))
                : requireNonNull(findPending(rows.idAt(from + i))));
  }

  public @Nullable Pending findPending(StreamId id) {
    byte[] row = rows.find(number, id);
    return row == null ? null : decode(row);
  }

  private Pending decode(byte[] row) {
    return new Pending(
        StreamId.at(row, Long.BYTES),
        new Member(Bytes.getLong(row, GroupRows.CONTENT)),
        Bytes.getLong(row, GroupRows.CONTENT + Long.BYTES),
        Bytes.getLong(row, GroupRows.CONTENT + 2 * Long.BYTES));
  }

  /** Makes an entry pending for a consumer of this group, and for no other one. */
  public void assign(StreamId id, Member consumer, long deliveryTime, long deliveryCount) {
    Pending old = findPending(id);
    rows.put(number, id, consumer.own, deliveryTime, deliveryCount);
    if (old == null || old.consumer().own != consumer.own) {
      if (old != null) {
        rows.remove(old.consumer().own, id);
      }
      rows.put(consumer.own, id);
    }
  }

  /** Removes a pending entry. Returns whether it existed. */
  public boolean acknowledge(StreamId id) {
    Pending old = findPending(id);
    if (old != null) {
      rows.remove(old.consumer().own, id);
      rows.remove(number, id);
    }
    return old != null;
  }

  /** Removes the group with its consumers and pending entries. */
  public void remove() {
    for (int left = consumers().size(); left > 0; left--) {
      consumers().get(0).removeOwnRows();
    }
    rows.removeAll(number);
    rows.removeNamed(number);
  }
}

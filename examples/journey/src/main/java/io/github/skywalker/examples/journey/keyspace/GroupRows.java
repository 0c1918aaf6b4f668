package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Stores the groups, consumers and pending entries of a stream. Each group and each consumer has a
 * number, which is the same on all replicas. One tree has rows under a number and an ID:
 *
 * <ul>
 *   <li>0 and the ID 0-N: the group or consumer N, with its parent, an ID, a value and its name. A
 *       long name has a part of its own.
 *   <li>a group and the ID of an entry: the consumer, time and count of a pending entry.
 *   <li>a consumer and the ID of an entry: an empty row for each of its pending entries.
 * </ul>
 *
 * <p>A second tree has the numbers in the order of their parents and names.
 */
final class GroupRows {
  /** The parent of the groups. */
  static final long STREAM = 0;

  /** The offset of the content of a row. */
  static final int CONTENT = Long.BYTES + StreamId.BYTES;

  private static final long NAMED = 0;
  private static final int ROW_OVERHEAD = 48;

  private static final int PARENT = CONTENT;
  private static final int ID = PARENT + Long.BYTES;
  private static final int VALUE = ID + StreamId.BYTES;
  private static final int NAME_LENGTH = VALUE + Long.BYTES;
  private static final int NAME = NAME_LENGTH + Integer.BYTES;

  /** The highest number that was given out. */
  long lastNumber;

  private final Container stream;
  private final Tree rows;
  private final ScoreOrder names;

  GroupRows(Container stream, Page rowsRoot, Page namesRoot) {
    this.stream = stream;
    this.rows = new Tree(stream, CONTENT, rowsRoot);
    this.names =
        new ScoreOrder(stream, namesRoot, (number, length) -> longName(stream, number, length));
  }

  int size() {
    return rows.size();
  }

  /** Counts the rows before a number and an ID. */
  int rankOf(long owner, StreamId id) {
    return rows.countWhile((data, offset) -> {
      long other = Bytes.getLong(data, offset);
      return other == owner ? id.isAfter(StreamId.at(data, offset + Long.BYTES)) : other < owner;
    });
  }

  byte[] rowAt(int rank) {
    return rows.get(rank);
  }

  StreamId idAt(int rank) {
    return StreamId.at(rows.get(rank), Long.BYTES);
  }

  byte @Nullable [] find(long owner, StreamId id) {
    int rank = rankOf(owner, id);
    return has(rank, owner, id) ? rows.get(rank) : null;
  }

  private boolean has(int rank, long owner, StreamId id) {
    return rank < size() && Bytes.getLong(rows.get(rank), 0) == owner && idAt(rank).equals(id);
  }

  /** Adds or replaces a row. */
  void put(long owner, StreamId id, long... content) {
    byte[] row = new byte[CONTENT + content.length * Long.BYTES];
    id.writeTo(ByteBuffer.wrap(row).putLong(owner)).asLongBuffer().put(content);
    int rank = rankOf(owner, id);
    if (has(rank, owner, id)) {
      rows.set(rank, row);
    } else {
      insert(rank, row);
    }
  }

  /** Removes a row that exists. */
  void remove(long owner, StreamId id) {
    rows.remove(rankOf(owner, id));
    stream.grow(-ROW_OVERHEAD);
  }

  /** Removes the pending entries of a group, or the rows for those of a consumer. */
  void removeAll(long owner) {
    int from = rankOf(owner, StreamId.ZERO);
    int to = rankOf(owner + 1, StreamId.ZERO);
    rows.remove(from, to);
    stream.grow((long) -ROW_OVERHEAD * (to - from));
  }

  private void insert(int rank, byte[] row) {
    rows.insert(rank, row);
    stream.grow(ROW_OVERHEAD);
  }

  /** Adds a group or a consumer, and returns its number. */
  long add(long parent, byte[] name, StreamId id, long value) {
    ByteBuffer row = ByteBuffer.allocate(NAME + name.length).putLong(NAMED);
    keyOf(++lastNumber).writeTo(row).putLong(parent);
    load(id.writeTo(row).putLong(value).putInt(name.length).put(name).array());
    return lastNumber;
  }

  /** Removes a group or a consumer that has neither children nor pending entries. */
  void removeNamed(long number) {
    byte[] name = name(number);
    names.tree.remove(names.rankOf((double) Bytes.getLong(named(number), PARENT), name, number));
    remove(NAMED, keyOf(number));
    if (name.length > ScoreOrder.NAME_BYTES) {
      stream.parts.delete(stream.partKey(Layout.NAME, number));
    }
    stream.grow(-name.length);
  }

  /** Returns the number of a group or a consumer; 0 if it does not exist. */
  long numberOf(long parent, byte[] name) {
    int rank = names.rankOf((double) parent, name, 0);
    if (rank == names.tree.size()) {
      return 0;
    }
    ScoreOrder.Entry next = names.get(rank);
    return (long) next.score() == parent && Arrays.equals(name(next.number()), name)
        ? next.number()
        : 0;
  }

  /** Returns a view of the groups, or of the consumers of a group, in the order of their names. */
  <T> List<T> children(long parent, LongFunction<T> ofNumber) {
    int first = names.countWhile(score -> (long) score < parent);
    int end = names.countWhile(score -> (long) score <= parent);
    return Views.of(end - first, i -> ofNumber.apply(names.numberAt(first + i)));
  }

  byte[] name(long number) {
    byte[] row = named(number);
    int length = Bytes.getInt(row, NAME_LENGTH);
    return length <= ScoreOrder.NAME_BYTES
        ? Arrays.copyOfRange(row, NAME, row.length)
        : longName(stream, number, length);
  }

  private static byte[] longName(Container stream, long number, int length) {
    return stream.parts.get(stream.partKey(Layout.NAME, number), length);
  }

  StreamId id(long number) {
    return StreamId.at(named(number), ID);
  }

  long value(long number) {
    return Bytes.getLong(named(number), VALUE);
  }

  void set(long number, StreamId id, long value) {
    int rank = rankOf(NAMED, keyOf(number));
    byte[] row = rows.get(rank);
    id.writeTo(ByteBuffer.wrap(row).position(ID)).putLong(value);
    rows.set(rank, row);
  }

  private byte[] named(long number) {
    return rows.get(rankOf(NAMED, keyOf(number)));
  }

  private static StreamId keyOf(long number) {
    return new StreamId(0, number);
  }

  /** Returns a row with its whole name, if it has one. */
  byte[] export(int rank) {
    byte[] row = rows.get(rank);
    if (Bytes.getLong(row, 0) != NAMED) {
      return row;
    }
    byte[] name = name(idAt(rank).sequence());
    return ByteBuffer.allocate(NAME + name.length).put(row, 0, NAME).put(name).array();
  }

  /** Adds a result of {@link #export}. */
  void load(byte[] row) {
    long owner = Bytes.getLong(row, 0);
    StreamId key = StreamId.at(row, Long.BYTES);
    if (owner != NAMED) {
      insert(rankOf(owner, key), row);
      return;
    }
    byte[] name = Arrays.copyOfRange(row, NAME, row.length);
    boolean isLong = name.length > ScoreOrder.NAME_BYTES;
    if (isLong) {
      stream.parts.put(stream.partKey(Layout.NAME, key.sequence()), name);
    }
    insert(rankOf(NAMED, key), isLong ? Arrays.copyOf(row, NAME) : row);
    names.add((double) Bytes.getLong(row, PARENT), name, key.sequence());
    stream.grow(name.length);
  }

  int encodedBytes() {
    return rows.root().encodedBytes() + names.tree.root().encodedBytes();
  }

  ByteBuffer encode(ByteBuffer to) {
    return names.tree.root().encode(rows.root().encode(to));
  }

  int heapBytes() {
    return rows.heapBytes() + names.tree.heapBytes();
  }
}

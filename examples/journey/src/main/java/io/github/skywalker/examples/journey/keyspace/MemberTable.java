package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.DoublePredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A hash, set or sorted set. Its members are in the order of their insertion, which is the same on
 * all replicas. The members of a sorted set are also ranked by score.
 *
 * <p>An entry of the tree has the position of the member, the lengths of name and value, the name
 * and the value. A long name is replaced by its SHA-256, and a long value is omitted; both have a
 * part of their own. The value in a sorted set is the score. A large table also has a part for each
 * name, with its position.
 */
public final class MemberTable extends Container {
  private static final int MEMBER_OVERHEAD = 128;

  /** The steps of a script for a change of a member; twice as many in a sorted set. */
  private static final int CHANGE_STEPS = 100;

  private static final int NAME_BYTES = ScoreOrder.NAME_BYTES;
  private static final int VALUE_BYTES = 512;

  /** A larger table has an index of its names. */
  private static final int UNINDEXED_SIZE = 128;

  private static final int NAME_LENGTH = Long.BYTES;
  private static final int VALUE_LENGTH = NAME_LENGTH + Integer.BYTES;
  private static final int NAME = VALUE_LENGTH + Integer.BYTES;
  private static final int HASH_BYTES = 32;

  /** A member of a set, a field with its value, or a member with its score. */
  public final class Item {
    private final long position;
    private final int nameLength;
    private final byte[] shortName;
    private final int valueLength;
    private final byte[] shortValue;

    private Item(
        long position, int nameLength, byte[] shortName, int valueLength, byte[] shortValue) {
      this.position = position;
      this.nameLength = nameLength;
      this.shortName = shortName;
      this.valueLength = valueLength;
      this.shortValue = shortValue;
    }

    /** Returns the name. A long one is read at each call, and only until the member is removed. */
    public byte[] name() {
      return nameLength <= NAME_BYTES ? shortName : longName(position, nameLength);
    }

    /** A positive number that rises with each insertion, and serves as a cursor. */
    public long position() {
      return position;
    }

    /** Like {@link #name}, for the value of a field. */
    public byte[] value() {
      return valueLength <= VALUE_BYTES
          ? shortValue
          : parts.get(partKey(Layout.VALUE, position), valueLength);
    }

    public int valueLength() {
      return valueLength;
    }

    public double score() {
      return Double.longBitsToDouble(Bytes.getLong(shortValue, 0));
    }
  }

  private final ValueType type;
  private final Tree inserted;

  /** The order by score; null unless this is a sorted set. */
  private final @Nullable ScoreOrder ranked;

  private long nextPosition;
  private boolean isIndexed;

  MemberTable(Parts parts, ValueType type, long nextPosition) {
    super(parts);
    this.type = type;
    this.nextPosition = nextPosition;
    this.inserted = new Tree(this, Long.BYTES, new Page(0));
    this.ranked = type == ValueType.ZSET ? new ScoreOrder(this, new Page(0), this::longName) : null;
  }

  /** Decodes the result of {@link #encodeContent}. */
  MemberTable(Parts parts, ValueType type, long nextPosition, ByteBuffer content) {
    super(parts);
    this.type = type;
    this.nextPosition = nextPosition;
    this.isIndexed = content.get() != 0;
    this.inserted = new Tree(this, Long.BYTES, Page.decode(content));
    this.ranked =
        type == ValueType.ZSET ? new ScoreOrder(this, Page.decode(content), this::longName) : null;
  }

  @Override
  public ValueType type() {
    return type;
  }

  @Override
  public int size() {
    return inserted.size();
  }

  public boolean contains(byte[] name) {
    return positionOf(shorten(name), name.length) > 0;
  }

  public @Nullable Item find(byte[] name) {
    long position = positionOf(shorten(name), name.length);
    return position == 0 ? null : inserted(indexOfPosition(position));
  }

  /** Returns a member by its index in the order of insertion. */
  public Item inserted(int index) {
    byte[] entry = inserted.get(index);
    int nameLength = Bytes.getInt(entry, NAME_LENGTH);
    int nameEnd = NAME + (nameLength <= NAME_BYTES ? nameLength : HASH_BYTES);
    return new Item(
        Bytes.getLong(entry, 0),
        nameLength,
        Arrays.copyOfRange(entry, NAME, nameEnd),
        Bytes.getInt(entry, VALUE_LENGTH),
        Arrays.copyOfRange(entry, nameEnd, entry.length));
  }

  /** Returns the index of the first member at or after a position, in the order of insertion. */
  public int indexOfPosition(long position) {
    return inserted.countWhile((data, offset) -> Bytes.getLong(data, offset) < position);
  }

  /** Returns a member by its rank. In a hash or set, this is the order of insertion. */
  public Item at(int rank) {
    if (ranked == null) {
      return inserted(rank);
    }
    ScoreOrder.Entry entry = ranked.get(rank);
    return new Item(
        entry.number(), entry.nameLength(), entry.shortName(), Double.BYTES, encode(entry.score()));
  }

  /** Returns the rank of a member of a sorted set. */
  public int rankOf(Item item) {
    return requireNonNull(ranked).rankOf(item.score(), item.name(), item.position);
  }

  /** Counts the members whose scores match a condition, which must hold for the lower scores. */
  public int countScores(DoublePredicate condition) {
    return requireNonNull(ranked).countWhile(condition);
  }

  /**
   * Counts the members whose names match a condition, which must hold for a prefix of the ranks.
   */
  public int countNames(Predicate<byte[]> condition) {
    // A lexical range over members with different scores violates that requirement. The result must
    // still be the same on all replicas, so the search uses ranks instead of the shape of the tree.
    return Tree.prefix(size(), rank -> condition.test(at(rank).name()));
  }

  /** Adds a member to a set. Returns whether it is new. */
  public boolean add(byte[] name) {
    boolean isNew = !contains(name);
    if (isNew) {
      append(nextPosition++, name, Bytes.EMPTY);
    }
    return isNew;
  }

  /** Sets a field of a hash. Returns whether it is new. */
  public boolean put(byte[] name, byte[] value) {
    Item old = find(name);
    if (old == null) {
      append(nextPosition++, name, value);
      return true;
    }
    if (ranked != null) {
      ranked.tree.remove(rankOf(old));
    } else if (old.valueLength > VALUE_BYTES) {
      parts.delete(partKey(Layout.VALUE, old.position));
    }
    grow((long) value.length - old.valueLength);
    inserted.set(
        indexOfPosition(old.position), storeValue(old.position, name, old.shortName, value));
    return false;
  }

  /** Adds a member to a sorted set, or changes its score. */
  public void score(byte[] name, double score) {
    put(name, encode(score));
  }

  /** Removes a member. Returns whether it existed. */
  public boolean remove(byte[] name) {
    Item item = find(name);
    if (item != null) {
      remove(item, ranked == null ? 0 : rankOf(item));
    }
    return item != null;
  }

  /** Removes the member of a rank. */
  public void removeAt(int rank) {
    Item item = at(rank);
    remove(ranked == null ? item : inserted(indexOfPosition(item.position)), rank);
  }

  private void countChange() {
    parts.elementSteps += ranked == null ? CHANGE_STEPS : 2 * CHANGE_STEPS;
  }

  private void remove(Item item, int rankByScore) {
    countChange();
    if (ranked != null) {
      ranked.tree.remove(rankByScore);
    }
    inserted.remove(indexOfPosition(item.position));
    if (isIndexed) {
      parts.delete(indexKey(item.shortName, item.nameLength));
    }
    if (item.nameLength > NAME_BYTES) {
      parts.delete(partKey(Layout.NAME, item.position));
    }
    if (item.valueLength > VALUE_BYTES) {
      parts.delete(partKey(Layout.VALUE, item.position));
    }
    grow(-countedBytes(item.nameLength, item.valueLength));
  }

  private void append(long position, byte[] name, byte[] value) {
    parts.elementSteps += Parts.NEW_RECORD_STEPS;
    if (name.length > NAME_BYTES) {
      parts.put(partKey(Layout.NAME, position), name);
    }
    byte[] shortName = shorten(name);
    inserted.insert(size(), storeValue(position, name, shortName, value));
    grow(countedBytes(name.length, value.length));
    if (isIndexed) {
      parts.put(indexKey(shortName, name.length), Longs.toByteArray(position));
    } else {
      indexIfLarge();
    }
  }

  /** Stores a long value or a score, and returns the entry of the member. */
  private byte[] storeValue(long position, byte[] name, byte[] shortName, byte[] value) {
    countChange();
    if (ranked != null) {
      ranked.add(Double.longBitsToDouble(Bytes.getLong(value, 0)), name, position);
    } else if (value.length > VALUE_BYTES) {
      parts.put(partKey(Layout.VALUE, position), value);
    }
    byte[] shortValue = value.length > VALUE_BYTES ? Bytes.EMPTY : value;
    return ByteBuffer.allocate(NAME + shortName.length + shortValue.length)
        .putLong(position)
        .putInt(name.length)
        .putInt(value.length)
        .put(shortName)
        .put(shortValue)
        .array();
  }

  private void indexIfLarge() {
    Page root = inserted.root();
    isIndexed = size() > UNINDEXED_SIZE || (root.level > 0 && root.size() > 4);
    for (int i = 0; isIndexed && i < size(); i++) {
      Item item = inserted(i);
      parts.put(indexKey(item.shortName, item.nameLength), Longs.toByteArray(item.position));
    }
  }

  /** Returns the position of a member; 0 if it does not exist. */
  private long positionOf(byte[] shortName, int length) {
    if (isIndexed) {
      byte[] position = parts.get(indexKey(shortName, length));
      return position == null ? 0 : Longs.fromByteArray(position);
    }
    byte[] entry =
        inserted.find((data, offset) ->
            Bytes.getInt(data, offset + NAME_LENGTH) == length
                && Arrays.equals(
                    data,
                    offset + NAME,
                    offset + NAME + shortName.length,
                    shortName,
                    0,
                    shortName.length));
    return entry == null ? 0 : Bytes.getLong(entry, 0);
  }

  private byte[] indexKey(byte[] shortName, int length) {
    return partKey(length > NAME_BYTES ? Layout.HASH_INDEX : Layout.NAME_INDEX, shortName);
  }

  private byte[] longName(long position, int length) {
    return parts.get(partKey(Layout.NAME, position), length);
  }

  private long countedBytes(int nameLength, int valueLength) {
    return (long) MEMBER_OVERHEAD + nameLength + (ranked == null ? valueLength : 0);
  }

  private static byte[] shorten(byte[] name) {
    return name.length <= NAME_BYTES ? name : Hashing.sha256().hashBytes(name).asBytes();
  }

  private static byte[] encode(double score) {
    return Longs.toByteArray(Double.doubleToLongBits(score));
  }

  @Override
  long endPosition() {
    return nextPosition;
  }

  @Override
  int contentBytes() {
    return 1
        + inserted.root().encodedBytes()
        + (ranked == null ? 0 : ranked.tree.root().encodedBytes());
  }

  @Override
  void encodeContent(ByteBuffer to) {
    inserted.root().encode(to.put((byte) (isIndexed ? 1 : 0)));
    if (ranked != null) {
      ranked.tree.root().encode(to);
    }
  }

  @Override
  int heapBytes() {
    return inserted.heapBytes() + (ranked == null ? 0 : ranked.tree.heapBytes());
  }

  @Override
  boolean visit(long from, ElementVisitor visitor) {
    for (int i = indexOfPosition(from); i < size(); i++) {
      Item item = inserted(i);
      ByteBuffer record = ByteBuffer.allocate(Integer.BYTES + item.nameLength + item.valueLength);
      record.putInt(item.nameLength).put(item.name()).put(item.value());
      if (!visitor.visit(item.position, record.array())) {
        return false;
      }
    }
    return true;
  }

  @Override
  void load(long position, byte[] record) {
    int nameEnd = Integer.BYTES + Bytes.getInt(record, 0);
    append(
        position,
        Arrays.copyOfRange(record, Integer.BYTES, nameEnd),
        Arrays.copyOfRange(record, nameEnd, record.length));
  }
}

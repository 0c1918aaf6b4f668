package io.github.skywalker.examples.journey.keyspace;

import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A hash, set or sorted set. Its members are in the order of their insertion, which is the same on
 * all replicas. The members of a sorted set are also ranked by score.
 */
public final class MemberTable extends Container {

  private static final int MEMBER_OVERHEAD = 128;
  private static final Comparator<Item> BY_POSITION =
      (a, b) -> Long.compare(a.position, b.position);
  private static final Comparator<Item> BY_SCORE =
      (a, b) ->
          a.score == b.score
              ? Arrays.compareUnsigned(a.name, b.name)
              : Double.compare(a.score, b.score);

  /** A member of a set, a field with its value, or a member with its score. */
  public static final class Item {
    private final byte[] name;
    private final long position;
    private byte[] value;
    private double score;

    private Item(byte[] name, long position, byte[] value, double score) {
      this.name = name;
      this.position = position;
      this.value = value;
      this.score = score;
    }

    public byte[] name() {
      return name;
    }

    /** A positive number that rises with each insertion, and serves as a cursor. */
    public long position() {
      return position;
    }

    public byte[] value() {
      return value;
    }

    public double score() {
      return score;
    }

    private int bytes() {
      return MEMBER_OVERHEAD + name.length + value.length;
    }
  }

  private final ValueType type;
  private final Map<Bytes, Item> byName = new HashMap<>(4);
  private final RankedList<Item> inserted = new RankedList<>(BY_POSITION);

  /** The order by score in a sorted set, otherwise the same object as {@link #inserted}. */
  private final RankedList<Item> ranked;

  private long nextPosition;

  public MemberTable(ValueType type) {
    this(type, 1);
  }

  MemberTable(ValueType type, long nextPosition) {
    this.type = type;
    this.nextPosition = nextPosition;
    this.ranked = type == ValueType.ZSET ? new RankedList<>(BY_SCORE) : inserted;
  }

  @Override
  public ValueType type() {
    return type;
  }

  @Override
  public int size() {
    return byName.size();
  }

  public @Nullable Item find(byte[] name) {
    return byName.get(new Bytes(name));
  }

  /** Returns a member by its index in the order of insertion. */
  public Item inserted(int index) {
    return inserted.get(index);
  }

  /** Returns a member by its rank. In a hash or set, this is the order of insertion. */
  public Item at(int rank) {
    return ranked.get(rank);
  }

  public int rankOf(Item item) {
    return ranked.indexOf(item);
  }

  /** Counts the members that match a condition, which must hold for a prefix of the ranks. */
  public int countWhile(Predicate<Item> condition) {
    // A lexical range over members with different scores violates that requirement. The result must
    // still be the same on all replicas, so the search uses ranks: the blocks of the list can
    // differ between replicas.
    return RankedList.prefix(size(), rank -> condition.test(at(rank)));
  }

  /** Adds a member to a set. Returns whether it is new. */
  public boolean add(byte[] name) {
    return find(name) == null && put(name, Bytes.EMPTY);
  }

  /** Sets a field of a hash. Returns whether it is new. */
  public boolean put(byte[] name, byte[] value) {
    Item item = find(name);
    if (item == null) {
      insert(new Item(name, nextPosition++, value, 0));
      return true;
    }
    grow((long) value.length - item.value.length);
    item.value = value;
    touch(item.position, item.bytes());
    return false;
  }

  /** Adds a member to a sorted set, or changes its score. */
  public void score(byte[] name, double score) {

    Item item = find(name);
    if (item == null) {
      insert(new Item(name, nextPosition++, Bytes.EMPTY, score));
      return;
    }
    ranked.remove(item);
    item.score = score;
    ranked.add(item);
    touch(item.position, item.bytes());
  }

  /** Removes a member. Returns whether it existed. */
  public boolean remove(byte[] name) {
    Item item = byName.remove(new Bytes(name));
    if (item == null) {
      return false;
    }
    inserted.remove(item);
    if (type == ValueType.ZSET) {
      ranked.remove(item);
    }
    grow(-item.bytes());
    touch(item.position, 0);
    return true;
  }

  private void insert(Item item) {
    byName.put(new Bytes(item.name), item);
    inserted.add(item);
    if (type == ValueType.ZSET) {
      ranked.add(item);
    }
    grow(item.bytes());
    touch(item.position, item.bytes());
  }

  @Override
  Container copy() {
    MemberTable copy = new MemberTable(type, nextPosition);
    for (int i = 0; i < size(); i++) {
      Item item = inserted(i);
      copy.insert(new Item(item.name, item.position, item.value, item.score));
    }
    return copy;
  }

  @Override
  long endPosition() {
    return nextPosition;
  }

  @Override
  long positionAt(int index) {
    return inserted(index).position;
  }

  @Override
  public int indexOfPosition(long position) {
    return inserted.countWhile(item -> item.position < position);
  }

  @Override
  byte[] encode(int index) {
    Item item = inserted(index);
    byte[] rest =
        type == ValueType.ZSET
            ? Longs.toByteArray(Double.doubleToLongBits(item.score))
            : item.value;
    return ByteBuffer.allocate(Integer.BYTES + item.name.length + rest.length)
        .putInt(item.name.length)
        .put(item.name)
        .put(rest)
        .array();
  }

  @Override
  void load(long position, byte[] record) {
    ByteBuffer from = ByteBuffer.wrap(record);
    byte[] name = new byte[from.getInt()];
    from.get(name);
    double score = type == ValueType.ZSET ? from.getDouble() : 0;
    byte[] value = from.hasRemaining() ? new byte[from.remaining()] : Bytes.EMPTY;
    from.get(value);
    insert(new Item(name, position, value, score));
  }
}

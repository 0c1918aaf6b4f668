package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The sets or sorted sets that a command combines. There can be a million, so each one is looked up
 * again whenever it is needed.
 */
final class Operands {
  private final Call call;
  private final List<byte[]> keys;
  private final boolean allowsScores;
  private final int[] sizes;

  /** The indexes of the keys, in the order in which they are combined. */
  private int[] order;

  /** Checks the types of the keys. Sorted sets are an error, unless {@code allowsScores}. */
  Operands(Call call, List<byte[]> keys, boolean allowsScores) {
    this.call = call;
    this.keys = keys;
    this.allowsScores = allowsScores;
    this.order = IntStream.range(0, keys.size()).toArray();
    this.sizes = new int[keys.size()];
    Arrays.setAll(sizes, index -> table(index).size());
  }

  /** Returns the indexes of the keys, in the order in which they are combined. */
  int[] order() {
    return order;
  }

  MemberTable table(int index) {
    byte[] key = keys.get(index);
    boolean hasScores = allowsScores && call.keys.type(key) != ValueType.SET;
    return call.keys.table(key, hasScores ? ValueType.ZSET : ValueType.SET);
  }

  /** Puts the smaller operands first. */
  void sortBySize() {
    order =
        Arrays.stream(order)
            .mapToLong(index -> ((long) sizes[index] << 32) | index)
            .sorted()
            .mapToInt(pair -> (int) pair)
            .toArray();
  }

  /** Throws the error reply if these operands are too large to be read completely. */
  void checkSize(int... indexes) {
    call.keys
        .limits()
        .checkProcessed(Arrays.stream(indexes).mapToLong(index -> table(index).bytes()).sum());
  }

  /**
   * Returns the operands from a place in the order on, without the repetitions of existing keys.
   */
  int[] distinct(int from) {
    // Sorting finds the repetitions with a fraction of the memory of a hash set.
    Integer[] places = IntStream.range(from, order.length).boxed().toArray(Integer[]::new);
    Comparator<Integer> byKey = (a, b) -> Arrays.compare(keys.get(order[a]), keys.get(order[b]));
    Arrays.sort(places, byKey);
    BitSet repeated = new BitSet();
    for (int i = 1; i < places.length; i++) {
      repeated.set(
          places[i], sizes[order[places[i]]] > 0 && byKey.compare(places[i - 1], places[i]) == 0);
    }
    return IntStream.range(from, order.length)
        .filter(place -> !repeated.get(place))
        .map(place -> order[place])
        .toArray();
  }

  /** Passes the members that all operands have to a visitor, until it returns false. */
  void intersect(Predicate<Item> visitor) {
    int smallest = order[0];
    for (int index : order) {
      smallest = sizes[index] < sizes[smallest] ? index : smallest;
    }
    filter(smallest, distinct(0), true, visitor);
  }

  /** Like {@link #intersect}, for the members of the first operand that no other one has. */
  void subtract(Predicate<Item> visitor) {
    filter(order[0], distinct(1), false, visitor);
  }

  private void filter(int source, int[] others, boolean ifPresent, Predicate<Item> visitor) {
    checkSize(source);
    call.keys
        .limits()
        .checkProcessed((long) sizes[source] * others.length * Keyspace.BYTES_PER_STEP);
    for (Item item : Members.all(call, table(source))) {
      byte[] name = item.name();
      boolean passes = true;
      for (int i = 0; passes && i < others.length; i++) {
        call.keys.countWork(1);
        passes = (others[i] == source || table(others[i]).contains(name)) == ifPresent;
      }
      if (passes && !visitor.test(item)) {
        return;
      }
    }
  }

  /** Counts the members that all operands have, up to a limit. */
  long countCommon(long limit) {
    // In format 2, the steps of a script include those after the limit.
    boolean stopsEarly = call.keys.limits() != DataLimits.FORMAT_2;
    long[] count = {0};
    intersect(item -> ++count[0] < limit || !stopsEarly);
    return Math.min(limit, count[0]);
  }
}

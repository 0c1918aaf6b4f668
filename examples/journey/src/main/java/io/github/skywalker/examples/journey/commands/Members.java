package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.Views;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** The operations that hashes, sets and sorted sets have in common. */
final class Members {

  private Members() {}

  /** Removes the members that follow the key, and replies with their number. */
  static void remove(Call call, ValueType type) {
    MemberTable table = call.keys.table(call.key(), type);
    int before = table.size();
    call.from(2).forEach(table::remove);
    if (table.size() < before) {
      call.keys.update(call.key(), table);
      EventClass events =
          type == ValueType.HASH
              ? EventClass.HASH
              : type == ValueType.SET ? EventClass.SET : EventClass.ZSET;
      call.reportRemoval(events, call.command.name(), call.key());
    }
    call.out.integer((long) before - table.size());
  }

  /**
   * Removes the members of a sorted set from rank {@code from} up to rank {@code to}, which is
   * excluded.
   */
  static void remove(Call call, String event, byte[] key, MemberTable table, int from, int to) {
    if (from == to) {
      return;
    }
    if (to - from == table.size()) {
      call.keys.remove(key);
    } else {
      for (int rank = to - 1; rank >= from; rank--) {
        table.removeAt(rank);
      }
      call.keys.update(key, table);
    }
    call.reportRemoval(EventClass.ZSET, event, key);
  }

  /**
   * Returns a view of the members from rank {@code from} up to rank {@code to}, which is excluded,
   * and counts the work of reading them.
   */
  static List<Item> slice(Call call, MemberTable table, int from, int to) {
    call.keys.countWork(bytesOf(table, to - from) / Keyspace.BYTES_PER_STEP);
    return Views.of(to - from, index -> table.at(from + index));
  }

  /** Returns the size of a number of average members. */
  static long bytesOf(MemberTable table, int count) {
    return table.size() == 0 ? 0 : table.bytes() / table.size() * count;
  }

  static List<Item> all(Call call, MemberTable table) {
    return slice(call, table, 0, table.size());
  }

  /** Writes an array of members. With their values or scores, RESP3 has an array for each pair. */
  static void write(Replies out, List<Item> items, ValueType type, boolean withValues) {
    boolean nests = withValues && out.isResp3();
    out.arrayOf(withValues && !nests ? 2L * items.size() : items.size());
    for (Item item : items) {
      if (nests) {
        out.arrayOf(2);
      }
      out.bulk(item.name());
      if (withValues && type == ValueType.HASH) {
        out.bulk(item.value());
      } else if (withValues) {
        out.decimal(item.score());
      }
    }
  }

  /** Executes HRANDFIELD, SRANDMEMBER or ZRANDMEMBER. */
  static void random(Call call, ValueType type) {
    call.syntax(type != ValueType.SET || call.size() <= 3);
    long count = call.size() == 2 ? 1 : call.signed(2);
    boolean withValues = call.size() > 3;
    if (withValues) {
      call.syntax(
          call.size() == 4 && call.has(3, type == ValueType.HASH ? "withvalues" : "withscores"));
      call.require(Math.abs(count) <= Long.MAX_VALUE / 2, "ERR value is out of range");
    }
    MemberTable table = call.keys.table(call.key(), type);
    List<Item> items =
        drawsAll(table, count) ? all(call, table) : at(table, draw(call, table, count));
    if (call.size() == 2) {
      call.out.bulk(items.isEmpty() ? null : items.get(0).name());
    } else {
      write(call.out, items, type, withValues);
    }
  }

  static boolean drawsAll(MemberTable table, long count) {
    return count >= table.size() || table.size() == 0;
  }

  /** Returns a view of the members of some ranks. */
  static List<Item> at(MemberTable table, int[] ranks) {
    return Views.of(ranks.length, index -> table.at(ranks[index]));
  }

  /** Picks the ranks of random members. They are distinct, unless the count is negative. */
  static int[] draw(Call call, MemberTable table, long count) {
    int size = table.size();
    int wanted = (int) Math.min(Math.abs(count), Integer.MAX_VALUE);
    call.out.checkLimit(16L * wanted);
    call.keys.countWork(wanted);
    Random random = call.runner.random();
    if (count >= 0) {
      return PartialShuffle.first(wanted, size, random);
    }
    int[] ranks = new int[wanted];
    Arrays.setAll(ranks, index -> random.nextInt(size));
    return ranks;
  }
}

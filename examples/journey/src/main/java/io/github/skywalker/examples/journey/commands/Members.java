package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    }
    call.out.integer((long) before - table.size());
  }

  static void remove(Call call, byte[] key, MemberTable table, List<Item> items) {
    items.forEach(item -> table.remove(item.name()));
    if (!items.isEmpty()) {
      call.keys.update(key, table);
    }
  }

  /** Returns the members from rank {@code from} up to rank {@code to}, which is excluded. */
  static List<Item> slice(Call call, MemberTable table, int from, int to) {
    List<Item> items = new ArrayList<>(to - from);
    for (int rank = from; rank < to; rank++) {
      items.add(table.at(rank));
    }
    call.keys.countWork(
        table.size() == 0
            ? 0
            : table.bytes() / table.size() * items.size() / Keyspace.BYTES_PER_STEP);
    return items;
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
    List<Item> items = draw(call, call.keys.table(call.key(), type), count);
    if (call.size() == 2) {
      call.out.bulk(items.isEmpty() ? null : items.get(0).name());
    } else {
      write(call.out, items, type, withValues);
    }
  }

  /** Picks random members. They are distinct, unless the count is negative. */
  static List<Item> draw(Call call, MemberTable table, long count) {
    int size = table.size();
    if (count >= size || size == 0) {
      return all(call, table);
    }
    long wanted = Math.min(Math.abs(count), Integer.MAX_VALUE);
    call.out.checkLimit(16 * wanted);
    call.keys.countWork(wanted);
    Random random = call.runner.random();
    List<Item> items = new ArrayList<>();
    // A partial Fisher-Yates shuffle, which stores only the exchanged ranks.
    Map<Integer, Integer> exchanged = new HashMap<>();
    for (int i = 0; i < wanted; i++) {
      int rank = count < 0 ? random.nextInt(size) : i + random.nextInt(size - i);
      items.add(table.at(exchanged.getOrDefault(rank, rank)));
      if (count > 0) {
        exchanged.put(rank, exchanged.getOrDefault(i, i));
      }
    }
    return items;
  }
}

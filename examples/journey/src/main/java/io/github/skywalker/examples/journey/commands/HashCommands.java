package io.github.skywalker.examples.journey.commands;

import com.google.common.collect.Lists;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The commands for hashes. */
final class HashCommands {

  private HashCommands() {}

  static void define(DataCommands table) {
    table.write("hset", -4, call -> call.out.integer(set(call)));
    table.write("hmset", -4, HashCommands::setAll);
    table.write("hsetnx", 4, call -> call.out.integer(exists(call) ? 0 : set(call)));
    table.read("hget", 3, call -> call.out.bulk(field(call, 2)));
    table.read("hmget", -3, HashCommands::getSome);
    table.read("hgetall", 2, HashCommands::getAll);
    table.read("hkeys", 2, call -> list(call, Item::name));
    table.read("hvals", 2, call -> list(call, Item::value));
    table.read("hlen", 2, call -> call.out.integer(hash(call).size()));
    table.read("hexists", 3, call -> call.out.flag(exists(call)));
    table.read("hstrlen", 3, HashCommands::length);
    table.write("hdel", -3, call -> Members.remove(call, ValueType.HASH));
    table.write("hincrby", 4, HashCommands::increment);
    table.write("hincrbyfloat", 4, HashCommands::incrementFloat);
    table.read("hrandfield", -2, call -> Members.random(call, ValueType.HASH));
    table.read("hscan", -3, call -> Scans.members(call, ValueType.HASH));
  }

  private static MemberTable hash(Call call) {
    return call.keys.table(call.key(), ValueType.HASH);
  }

  private static byte @Nullable [] field(Call call, int index) {
    Item item = hash(call).find(call.words[index]);
    return item == null ? null : item.value();
  }

  private static boolean exists(Call call) {
    return hash(call).contains(call.words[2]);
  }

  private static int set(Call call) {
    call.arity(call.size() % 2 == 0);
    return put(call, "hset", call.from(2));
  }

  private static int put(Call call, String event, List<byte[]> pairs) {
    MemberTable hash = hash(call);
    call.requireRoom(hash, call.key(), pairs.size() / 2);
    for (int i = 0; i < pairs.size(); i += 2) {
      long bytes = (long) pairs.get(i).length + pairs.get(i + 1).length;
      DataLimits.check("field with its value", bytes, call.keys.limits().fieldBytes());
    }
    int added = 0;
    for (int i = 0; i < pairs.size(); i += 2) {
      added += hash.put(pairs.get(i), pairs.get(i + 1)) ? 1 : 0;
    }
    call.keys.update(call.key(), hash);
    call.report(EventClass.HASH, event, call.key());
    return added;
  }

  private static void setAll(Call call) {
    set(call);
    call.out.ok();
  }

  private static void getSome(Call call) {
    call.out.arrayOf(call.size() - 2L);
    for (int i = 2; i < call.size(); i++) {
      call.out.bulk(field(call, i));
    }
  }

  private static void getAll(Call call) {
    List<Item> items = Members.all(call, hash(call));
    call.out.mapOf(items.size());
    for (Item item : items) {
      call.out.bulk(item.name());
      call.out.bulk(item.value());
    }
  }

  private static void list(Call call, Function<Item, byte[]> part) {
    call.out.bulks(Lists.transform(Members.all(call, hash(call)), part::apply));
  }

  private static void length(Call call) {
    Item item = hash(call).find(call.words[2]);
    call.out.integer(item == null ? 0 : item.valueLength());
  }

  private static void increment(Call call) {
    long amount = call.integer(3);
    byte[] old = field(call, 2);
    long sum =
        Numbers.add(
            old == null ? 0 : Numbers.integer(old, "ERR hash value is not an integer"), amount);
    put(call, "hincrby", List.of(call.words[2], Numbers.bytes(sum)));
    call.out.integer(sum);
  }

  private static void incrementFloat(Call call) {
    BigDecimal amount = Numbers.longDouble(call.keys, call.words[3], Numbers.NOT_FLOAT);
    call.require(amount != null, "ERR value is NaN or Infinity");
    byte[] old = field(call, 2);
    byte[] sum =
        Numbers.addLongDoubles(
            old == null
                ? BigDecimal.ZERO
                : Numbers.longDouble(call.keys, old, "ERR hash value is not a float"),
            amount);
    call.out.bulk(sum);
    call.keys.countWork(10L * sum.length);
    put(call, "hincrbyfloat", List.of(call.words[2], sum));
  }
}

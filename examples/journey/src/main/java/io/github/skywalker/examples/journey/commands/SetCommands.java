package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.Views;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The commands for sets. */
final class SetCommands {

  /** Redis returns a set of up to this many integers in ascending order. */
  private static final int SORTED_INTEGERS = 512;

  private enum Operator {
    INTER,
    UNION,
    DIFF
  }

  private SetCommands() {}

  static void define(DataCommands table) {
    table.write("sadd", -3, call -> call.out.integer(add(call, 1, call.from(2))));
    table.write("srem", -3, call -> Members.remove(call, ValueType.SET));
    table.write("smove", 4, SetCommands::move).keysAt(1, 2, 1);
    table.write("spop", -2, SetCommands::pop);
    table.read("scard", 2, call -> call.out.integer(set(call, 1).size()));
    table.read("sismember", 3, SetCommands::contains);
    table.read("smismember", -3, SetCommands::containsEach);
    table.read("smembers", 2, call -> write(call, names(Members.all(call, set(call, 1)))));
    table.read("srandmember", -2, call -> Members.random(call, ValueType.SET));
    table.read("sscan", -3, call -> Scans.members(call, ValueType.SET));
    for (Operator operator : Operator.values()) {
      String name = "s" + operator.name().toLowerCase(Locale.ROOT);
      table.read(name, -2, call -> reply(call, operator)).keysAt(1, -1, 1);
      table.write(name + "store", -3, call -> store(call, operator)).keysAt(1, -1, 1).readsFrom(1);
    }
    table.read("sintercard", -3, SetCommands::countCommon).noKeys().countedKeys(1);
  }

  private static MemberTable set(Call call, int index) {
    return call.keys.table(call.words[index], ValueType.SET);
  }

  private static List<byte[]> names(List<Item> items) {
    return Views.of(items.size(), index -> items.get(index).name());
  }

  private static int add(Call call, int index, List<byte[]> members) {
    MemberTable set = set(call, index);
    call.requireRoom(set, call.words[index], members.size());
    int before = set.size();
    members.forEach(set::add);
    if (set.size() > before) {
      call.keys.update(call.words[index], set);
      call.report(EventClass.SET, "sadd", call.words[index]);
    }
    return set.size() - before;
  }

  private static void move(Call call) {
    if (set(call, 1).size() > 0) {
      call.requireRoom(set(call, 2), call.words[2], 1);
    }
    MemberTable source = set(call, 1);
    boolean exists = source.contains(call.words[3]);
    if (exists && !Arrays.equals(call.words[1], call.words[2])) {
      source.remove(call.words[3]);
      call.keys.update(call.key(), source);
      call.reportRemoval(EventClass.SET, "srem", call.key());
      add(call, 2, call.from(3));
    }
    call.out.flag(exists);
  }

  private static void pop(Call call) {
    call.syntax(call.size() <= 3);
    long count = call.size() == 3 ? call.count(2) : 1;
    MemberTable set = set(call, 1);
    int[] ranks = Members.drawsAll(set, count) ? null : Members.draw(call, set, count);
    List<byte[]> members = names(ranks == null ? Members.all(call, set) : Members.at(set, ranks));
    if (call.size() == 3) {
      write(call, members);
    } else {
      call.out.bulk(members.isEmpty() ? null : members.get(0));
    }
    boolean isEmpty = members.isEmpty();
    if (ranks == null) {
      call.keys.remove(call.key());
    } else if (ranks.length > 0) {
      Arrays.sort(ranks);
      for (int i = ranks.length - 1; i >= 0; i--) {
        set.removeAt(ranks[i]);
      }
      call.keys.update(call.key(), set);
    }
    if (!isEmpty) {
      call.reportRemoval(EventClass.SET, "spop", call.key());
    }
  }

  private static void contains(Call call) {
    MemberTable set = set(call, 1);
    call.from(2).forEach(member -> call.out.flag(set.contains(member)));
  }

  private static void containsEach(Call call) {
    call.out.arrayOf(call.size() - 2L);
    contains(call);
  }

  /** Passes the result to an action. In a union, members can be repeated. */
  private static void combine(Call call, Operator operator, int firstKey, Consumer<byte[]> action) {
    Operands sets = new Operands(call, call.from(firstKey), false);
    Predicate<Item> visitor =
        item -> {
          action.accept(item.name());
          return true;
        };
    switch (operator) {
      case INTER -> sets.intersect(visitor);
      case DIFF -> sets.subtract(visitor);
      case UNION -> {
        int[] distinct = sets.distinct(0);
        sets.checkSize(distinct);
        for (int index : distinct) {
          names(Members.all(call, sets.table(index))).forEach(action);
        }
      }
    }
  }

  private static void reply(Call call, Operator operator) {
    MemberTable result = call.keys.newTable(ValueType.SET);
    ListValue members = call.keys.newList();
    combine(
        call,
        operator,
        1,
        name -> {
          if (operator != Operator.UNION || result.add(name)) {
            members.push(false, name);
            call.checkCollected(members);
          }
        });
    write(call, members.view());
  }

  private static void countCommon(Call call) {
    long keys = call.atLeast(1, 1, "ERR numkeys should be greater than 0");
    call.require(
        keys <= call.size() - 2, "ERR Number of keys can't be greater than number of args");
    long limit = limit(call, 2 + (int) keys);
    call.out.integer(new Operands(call, call.command.keys(call.words), false).countCommon(limit));
  }

  /** Parses the options of SINTERCARD and ZINTERCARD. */
  static long limit(Call call, int first) {
    long limit = 0;
    for (int i = first; i < call.size(); i += 2) {
      call.syntax(call.has(i, "limit", 1));
      limit = call.atLeast(i + 1, 0, "ERR LIMIT can't be negative");
    }
    return limit == 0 ? Long.MAX_VALUE : limit;
  }

  private static void write(Call call, List<byte[]> members) {
    List<byte[]> ordered = members;
    if (members.size() <= SORTED_INTEGERS
        && members.stream().allMatch(member -> Numbers.tryInteger(member) != null)) {
      ordered = new ArrayList<>(members);
      ordered.sort(
          Comparator.comparingLong(member -> Numbers.integer(member, Numbers.NOT_INTEGER)));
    }
    call.out.setOf(ordered.size());
    ordered.forEach(call.out::bulk);
  }

  private static void store(Call call, Operator operator) {
    MemberTable result = call.keys.newTable(ValueType.SET);
    long[] beforeLast = {0};
    combine(
        call,
        operator,
        2,
        name -> {
          long before = result.bytes();
          beforeLast[0] = result.add(name) ? before : beforeLast[0];
        });
    call.keys.limits().checkCollection(beforeLast[0]);
    call.store(EventClass.SET, call.command.name(), call.key(), result);
    call.out.integer(result.size());
  }
}

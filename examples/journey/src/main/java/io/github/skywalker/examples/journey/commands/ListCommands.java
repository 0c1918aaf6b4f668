package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import java.util.Arrays;

/** The commands for lists. A blocking command makes one attempt; the server does the waiting. */
final class ListCommands {

  private static final boolean LEFT = true;
  private static final boolean RIGHT = false;

  private ListCommands() {}

  static void define(DataCommands table) {
    table.write("lpush", -3, call -> push(call, LEFT));
    table.write("rpush", -3, call -> push(call, RIGHT));
    table.write("lpushx", -3, call -> pushIfPresent(call, LEFT));
    table.write("rpushx", -3, call -> pushIfPresent(call, RIGHT));
    table.write("lpop", -2, call -> pop(call, LEFT));
    table.write("rpop", -2, call -> pop(call, RIGHT));
    table.write("blpop", -3, call -> popAny(call, LEFT)).keysAt(1, -2, 1).blocking(-1);
    table.write("brpop", -3, call -> popAny(call, RIGHT)).keysAt(1, -2, 1).blocking(-1);
    table.write("lmpop", -4, ListCommands::popMany).noKeys().countedKeys(1);
    table.write("blmpop", -5, ListCommands::popMany).noKeys().blocking(1).countedKeys(2);
    table.write("lmove", 5, ListCommands::move).keysAt(1, 2, 1);
    table.write("blmove", 6, ListCommands::move).keysAt(1, 2, 1).blocking(-1);
    table.write("rpoplpush", 3, call -> move(call, RIGHT, LEFT)).keysAt(1, 2, 1);
    table.write("brpoplpush", 4, call -> move(call, RIGHT, LEFT)).keysAt(1, 2, 1).blocking(-1);
    table.read("llen", 2, call -> call.out.integer(list(call).size()));
    table.read("lindex", 3, ListCommands::get);
    table.read("lrange", 4, ListCommands::getRange);
    table.read("lpos", -3, ListCommands::positions);
    table.write("lset", 4, ListCommands::set);
    table.write("linsert", 5, ListCommands::insert);
    table.write("lrem", 4, ListCommands::remove);
    table.write("ltrim", 4, ListCommands::trim);
  }

  private static ListValue list(Call call) {
    return call.keys.list(call.key());
  }

  private static int indexFrom(boolean left, int distance, ListValue list) {
    return left ? distance : list.size() - 1 - distance;
  }

  private static void push(Call call, boolean left) {
    ListValue list = list(call);
    call.requireRoom(list, call.key(), call.size() - 2);
    call.from(2).forEach(element -> list.push(left, element));
    call.keys.update(call.key(), list);
    call.report(EventClass.LIST, left ? "lpush" : "rpush", call.key());
    call.out.integer(list.size());
  }

  private static void pushIfPresent(Call call, boolean left) {
    if (list(call).size() == 0) {
      call.out.integer(0);
    } else {
      push(call, left);
    }
  }

  private static void pop(Call call, boolean left) {
    call.arity(call.size() <= 3);
    boolean hasCount = call.size() == 3;
    long count = hasCount ? call.count(2) : 1;
    if (list(call).size() > 0) {
      take(call, call.key(), left, count, hasCount);
    } else if (hasCount) {
      call.out.nilArray();
    } else {
      call.out.nil();
    }
  }

  private static void popAny(Call call, boolean left) {
    popFirst(call, new Call.MultiPop(call.command.keys(call.words), left, 1), false);
  }

  private static void popMany(Call call) {
    popFirst(call, call.multiPop("left", "right"), true);
  }

  private static void popFirst(Call call, Call.MultiPop pop, boolean asArray) {
    call.checkTimeout();
    for (byte[] key : pop.keys()) {
      if (call.keys.list(key).size() > 0) {
        call.out.arrayOf(2);
        call.out.bulk(key);
        take(call, key, pop.isFirstEnd(), pop.count(), asArray);
        return;
      }
    }
    call.foundNothing();
    call.out.nilArray();
  }

  private static void take(Call call, byte[] key, boolean left, long wanted, boolean asArray) {
    ListValue list = call.keys.list(key);
    int count = (int) Math.min(wanted, list.size());
    if (asArray) {
      call.out.arrayOf(count);
    }
    for (int i = 0; i < count; i++) {
      call.out.bulk(list.get(indexFrom(left, i, list)));
    }
    list.drop(left, count);
    if (count > 0) {
      call.keys.update(key, list);
      call.reportRemoval(EventClass.LIST, left ? "lpop" : "rpop", key);
    }
  }

  private static void move(Call call) {
    move(call, call.either(3, "left", "right"), call.either(4, "left", "right"));
  }

  private static void move(Call call, boolean fromLeft, boolean toLeft) {
    call.checkTimeout();
    ListValue source = list(call);
    if (source.size() == 0) {
      call.foundNothing();
      call.out.nil();
      return;
    }
    boolean isRotation = Arrays.equals(call.key(), call.words[2]);
    ListValue target = isRotation ? source : call.keys.list(call.words[2]);
    call.requireRoom(target, call.words[2], isRotation ? 0 : 1);
    byte[] element = source.get(indexFrom(fromLeft, 0, source));
    call.out.bulk(element);
    source.drop(fromLeft, 1);
    target.push(toLeft, element);
    call.keys.update(call.words[2], target);
    call.keys.update(call.key(), source);
    call.report(EventClass.LIST, toLeft ? "lpush" : "rpush", call.words[2]);
    call.reportRemoval(EventClass.LIST, fromLeft ? "lpop" : "rpop", call.key());
  }

  /** Returns the index that the second argument names; -1 if the list does not have it. */
  private static int index(Call call, ListValue list) {
    long index = call.integer(2);
    return index < -list.size() || index >= list.size() ? -1 : Math.floorMod(index, list.size());
  }

  private static void get(Call call) {
    ListValue list = list(call);
    int index = list.size() == 0 ? -1 : index(call, list);
    call.out.bulk(index < 0 ? null : list.get(index));
  }

  private static void set(Call call) {
    ListValue list = list(call);
    call.require(list.size() > 0, "ERR no such key");
    int index = index(call, list);
    call.require(index >= 0, "ERR index out of range");
    call.keys.limits().requireRoom(list);
    list.set(index, call.words[3]);
    call.keys.update(call.key(), list);
    call.report(EventClass.LIST, "lset", call.key());
    call.out.ok();
  }

  private static Call.Range range(Call call) {
    return Call.Range.of(call.integer(2), call.integer(3), list(call).size());
  }

  private static void getRange(Call call) {
    Call.Range range = range(call);
    ListValue list = list(call);
    call.out.arrayOf(range.size());
    for (int i = range.from(); i < range.to(); i++) {
      call.out.bulk(list.get(i));
    }
  }

  private static void trim(Call call) {
    Call.Range range = range(call);
    ListValue list = list(call);
    boolean exists = list.size() > 0;
    if (range.size() == 0) {
      call.keys.remove(call.key());
    } else {
      list.drop(RIGHT, list.size() - range.to());
      list.drop(LEFT, range.from());
      call.keys.update(call.key(), list);
    }
    if (exists) {
      call.reportRemoval(EventClass.LIST, "ltrim", call.key());
    }
    call.out.ok();
  }

  /** The number of found occurrences of an element, and the lowest and highest of their indexes. */
  private record Found(int count, int first, int last) {}

  /**
   * Finds up to {@code count} occurrences of an element, among the first {@code distance} elements
   * from one end. For both limits, 0 or less means no limit.
   */
  private static Found find(Call call, byte[] element, boolean left, long count, long distance) {
    ListValue list = list(call);
    int found = 0;
    int first = Integer.MAX_VALUE;
    int last = -1;
    long end = distance <= 0 ? list.size() : Math.min(distance, list.size());
    for (int i = 0; i < end && (count <= 0 || found < count); i++) {
      call.keys.countWork(1 + element.length / 256);
      int index = indexFrom(left, i, list);
      if (list.has(index, element)) {
        found++;
        first = Math.min(first, index);
        last = Math.max(last, index);
      }
    }
    return new Found(found, first, last);
  }

  private static void insert(Call call) {
    boolean after = call.either(2, "after", "before");
    Found pivot = find(call, call.words[3], LEFT, 1, 0);
    ListValue list = list(call);
    if (pivot.count() == 0) {
      call.out.integer(list.size() == 0 ? 0 : -1);
      return;
    }
    call.requireRoom(list, call.key(), 1);
    list.insert(pivot.first() + (after ? 1 : 0), call.words[4]);
    call.keys.update(call.key(), list);
    call.report(EventClass.LIST, "linsert", call.key());
    call.out.integer(list.size());
  }

  private static void remove(Call call) {
    long count = call.integer(2);
    Found found = find(call, call.words[3], count >= 0, Math.abs(count), 0);
    if (found.count() > 0) {
      ListValue list = list(call);
      list.remove(call.words[3], found.first(), found.last());
      call.keys.update(call.key(), list);
      call.reportRemoval(EventClass.LIST, "lrem", call.key());
    }
    call.out.integer(found.count());
  }

  private static void positions(Call call) {
    long rank = 1;
    long count = -1;
    long distance = 0;
    for (int i = 3; i < call.size(); i += 2) {
      if (call.has(i, "rank", 1)) {
        rank = Math.max(call.integer(i + 1), -Long.MAX_VALUE);
        call.require(
            rank != 0,
            "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or"
                + " use negative to start from the end of the list");
      } else if (call.has(i, "count", 1)) {
        count = call.atLeast(i + 1, 0, "ERR COUNT can't be negative");
      } else {
        call.syntax(call.has(i, "maxlen", 1));
        distance = call.atLeast(i + 1, 0, "ERR MAXLEN can't be negative");
      }
    }
    long skipped = Math.abs(rank) - 1;
    Found all =
        find(call, call.words[2], rank > 0, count == 0 ? 0 : skipped + Math.abs(count), distance);
    long wanted = Math.max(0, all.count() - skipped);
    call.out.checkLimit(10L * wanted);
    if (count >= 0) {
      call.out.arrayOf(wanted);
    } else if (wanted == 0) {
      call.out.nil();
    }
    // The wanted occurrences are the last ones, so a second pass writes them.
    ListValue list = list(call);
    long seen = 0;
    int step = rank > 0 ? 1 : -1;
    for (int i = rank > 0 ? all.first() : all.last(); wanted > 0 && seen < all.count(); i += step) {
      if (list.has(i, call.words[2]) && seen++ >= skipped) {
        call.out.integer(i);
      }
    }
  }
}

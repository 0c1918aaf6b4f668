package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The commands that add, find and remove single members of sorted sets. */
final class SortedSetCommands {

  private static final boolean MIN = true;
  private static final boolean MAX = false;
  private static final Set<String> ADD_OPTIONS = Set.of("nx", "xx", "gt", "lt", "ch", "incr");

  private SortedSetCommands() {}

  static void define(DataCommands table) {
    table.write("zadd", -4, call -> add(call, false));
    table.write("zincrby", 4, call -> add(call, true));
    table.write("zrem", -3, call -> Members.remove(call, ValueType.ZSET));
    table.read("zcard", 2, call -> call.out.integer(sortedSet(call).size()));
    table.read("zscore", 3, SortedSetCommands::score);
    table.read("zmscore", -3, SortedSetCommands::scores);
    table.read("zrank", 3, call -> rank(call, MIN));
    table.read("zrevrank", 3, call -> rank(call, MAX));
    table.read("zrandmember", -2, call -> Members.random(call, ValueType.ZSET));
    table.read("zscan", -3, call -> Scans.members(call, ValueType.ZSET));
    table.write("zpopmin", -2, call -> pop(call, MIN));
    table.write("zpopmax", -2, call -> pop(call, MAX));
    table.write("bzpopmin", -3, call -> popAny(call, MIN)).keysAt(1, -2, 1).blocking(-1);
    table.write("bzpopmax", -3, call -> popAny(call, MAX)).keysAt(1, -2, 1).blocking(-1);
    table.write("zmpop", -4, SortedSetCommands::popMany).noKeys().countedKeys(1);
    table.write("bzmpop", -5, SortedSetCommands::popMany).noKeys().blocking(1).countedKeys(2);
  }

  static MemberTable sortedSet(Call call) {
    return call.keys.table(call.key(), ValueType.ZSET);
  }

  /** The options of ZADD, and the index of its first score. */
  private record AddOptions(
      boolean nx,
      boolean xx,
      boolean gt,
      boolean lt,
      boolean countsChanges,
      boolean increments,
      int first) {

    static AddOptions parse(Call call, boolean increments) {
      Set<String> given = new HashSet<>();
      int first = 2;
      while (first < call.size() && ADD_OPTIONS.contains(call.option(first))) {
        given.add(call.option(first++));
      }
      return new AddOptions(
          given.contains("nx"),
          given.contains("xx"),
          given.contains("gt"),
          given.contains("lt"),
          given.contains("ch"),
          increments || given.contains("incr"),
          first);
    }

    /** Checks the options, and parses the scores. */
    double[] scores(Call call) {
      int words = call.size() - first;
      call.syntax(words > 0 && words % 2 == 0);
      call.require(!(nx && xx), "ERR XX and NX options at the same time are not compatible");
      call.require(
          !((nx && (gt || lt)) || (gt && lt)),
          "ERR GT, LT, and/or NX options at the same time are not compatible");
      call.require(
          !increments || words == 2, "ERR INCR option supports a single increment-element pair");
      double[] scores = new double[words / 2];
      Arrays.setAll(scores, i -> Numbers.decimal(call.words[first + 2 * i], Numbers.NOT_FLOAT));
      return scores;
    }

    boolean skips(@Nullable Item old, double score) {
      return old == null
          ? xx
          : (nx || (gt && score <= old.score()) || (lt && score >= old.score()));
    }
  }

  private static void add(Call call, boolean increments) {
    AddOptions options = AddOptions.parse(call, increments);
    double[] scores = options.scores(call);
    MemberTable set = sortedSet(call);
    call.requireRoom(set, call.key(), scores.length);
    int before = set.size();
    int changed = 0;
    Double result = null;
    for (int i = 0; i < scores.length; i++) {
      byte[] member = call.words[options.first() + 2 * i + 1];
      Item old = set.find(member);
      double score = old != null && options.increments() ? old.score() + scores[i] : scores[i];
      if (options.skips(old, score)) {
        continue;
      }
      call.require(!Double.isNaN(score), "ERR resulting score is not a number (NaN)");
      result = score;
      if (old == null || old.score() != score) {
        set.score(member, score + 0.0); // Redis stores -0 as 0.

        changed++;
      }
    }
    if (changed > 0) {
      call.keys.update(call.key(), set);
      call.report(EventClass.ZSET, options.increments() ? "zincr" : "zadd", call.key());
    }
    if (!options.increments()) {
      call.out.integer(options.countsChanges() ? changed : set.size() - before);
    } else if (result == null) {
      call.out.nil();
    } else {
      call.out.decimal(result);
    }
  }

  private static void score(Call call) {
    MemberTable set = sortedSet(call);
    for (byte[] member : call.from(2)) {
      Item item = set.find(member);
      if (item == null) {
        call.out.nil();
      } else {
        call.out.decimal(item.score());
      }
    }
  }

  private static void scores(Call call) {
    call.out.arrayOf(call.size() - 2L);
    score(call);
  }

  private static void rank(Call call, boolean fromMin) {
    MemberTable set = sortedSet(call);
    Item item = set.find(call.words[2]);
    if (item == null) {
      call.out.nil();
    } else {
      call.out.integer(fromMin ? set.rankOf(item) : set.size() - 1 - set.rankOf(item));
    }
  }

  private static void pop(Call call, boolean min) {
    call.syntax(call.size() <= 3);
    long wanted = call.size() == 3 ? call.count(2) : 1;
    int count = (int) Math.min(wanted, sortedSet(call).size());
    boolean nests = call.size() == 3 && call.out.isResp3();
    call.out.arrayOf(nests ? count : 2L * count);
    take(call, call.key(), min, count, nests);
  }

  private static void popAny(Call call, boolean min) {
    popFirst(call, new Call.MultiPop(call.command.keys(call.words), min, 1), false);
  }

  private static void popMany(Call call) {
    popFirst(call, call.multiPop("min", "max"), true);
  }

  private static void popFirst(Call call, Call.MultiPop pop, boolean nests) {
    call.checkTimeout();
    for (byte[] key : pop.keys()) {
      int count = (int) Math.min(pop.count(), call.keys.table(key, ValueType.ZSET).size());
      if (count > 0) {
        call.out.arrayOf(nests ? 2 : 3);
        call.out.bulk(key);
        if (nests) {
          call.out.arrayOf(count);
        }
        take(call, key, pop.isFirstEnd(), count, nests);
        return;
      }
    }
    call.foundNothing();
    call.out.nilArray();
  }

  private static void take(Call call, byte[] key, boolean min, int count, boolean nests) {
    MemberTable set = call.keys.table(key, ValueType.ZSET);

    for (int i = 0; i < count; i++) {
      Item item = set.at(min ? i : set.size() - 1 - i);

      if (nests) {
        call.out.arrayOf(2);
      }
      call.out.bulk(item.name());
      call.out.decimal(item.score());
    }
    int from = min ? 0 : set.size() - count;
    Members.remove(call, min ? "zpopmin" : "zpopmax", key, set, from, from + count);
  }
}

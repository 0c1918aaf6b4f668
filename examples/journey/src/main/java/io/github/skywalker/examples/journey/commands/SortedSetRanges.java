package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.commands.Call.Range;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.Views;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;

/** The commands that work on a range of a sorted set. An object holds the options of one call. */
final class SortedSetRanges {

  private enum By {
    RANK,
    SCORE,
    LEX
  }

  private final Call call;
  private By by;
  private boolean isReversed;
  private boolean withScores;
  private long offset;
  private long limit = -1;

  private SortedSetRanges(Call call, By by, boolean isReversed) {
    this.call = call;
    this.by = by;
    this.isReversed = isReversed;
  }

  static void define(DataCommands table) {
    table.read("zrange", -4, call -> ascending(call, By.RANK).reply());
    table.read("zrangebyscore", -4, call -> ascending(call, By.SCORE).reply());
    table.read("zrangebylex", -4, call -> ascending(call, By.LEX).reply());
    table.read("zrevrange", -4, call -> descending(call, By.RANK).reply());
    table.read("zrevrangebyscore", -4, call -> descending(call, By.SCORE).reply());
    table.read("zrevrangebylex", -4, call -> descending(call, By.LEX).reply());
    table
        .write("zrangestore", -5, call -> ascending(call, By.RANK).store())
        .keysAt(1, 2, 1)
        .readsFrom(1);
    table.read("zcount", 4, call -> call.out.integer(ascending(call, By.SCORE).ranks(1).size()));
    table.read("zlexcount", 4, call -> call.out.integer(ascending(call, By.LEX).ranks(1).size()));
    table.write("zremrangebyrank", 4, call -> ascending(call, By.RANK).remove());
    table.write("zremrangebyscore", 4, call -> ascending(call, By.SCORE).remove());
    table.write("zremrangebylex", 4, call -> ascending(call, By.LEX).remove());
  }

  private static SortedSetRanges ascending(Call call, By by) {
    return new SortedSetRanges(call, by, false);
  }

  private static SortedSetRanges descending(Call call, By by) {
    return new SortedSetRanges(call, by, true);
  }

  private void reply() {
    Members.write(call.out, members(1, select(1)), ValueType.ZSET, withScores);
  }

  private void store() {
    Range range = select(2);
    call.keys.limits().checkProcessed(Members.bytesOf(set(2), range.size()));
    MemberTable result = call.keys.newTable(ValueType.ZSET);
    members(2, range).forEach(item -> result.score(item.name(), item.score()));
    call.store(EventClass.ZSET, "zrangestore", call.key(), result);
    call.out.integer(result.size());
  }

  private void remove() {
    Range range = select(1);
    MemberTable set = set(1);
    call.keys.countWork(Members.bytesOf(set, range.size()) / Keyspace.BYTES_PER_STEP);
    Members.remove(call, call.command.name(), call.key(), set, range.from(), range.to());
    call.out.integer(range.size());
  }

  private MemberTable set(int keyIndex) {
    return call.keys.table(call.words[keyIndex], ValueType.ZSET);
  }

  private Range select(int keyIndex) {
    parseOptions(keyIndex + 3);
    Range range = ranks(keyIndex);
    int skipped = by == By.RANK ? 0 : atMost(offset, range.size());
    int count = atMost(limit, range.size() - skipped);
    int from = isReversed ? range.to() - skipped - count : range.from() + skipped;
    return new Range(from, from + count);
  }

  private List<Item> members(int keyIndex, Range range) {
    List<Item> items = Members.slice(call, set(keyIndex), range.from(), range.to());
    return isReversed
        ? Views.of(items.size(), index -> items.get(items.size() - 1 - index))
        : items;
  }

  /** Caps an argument of LIMIT at {@code available}. A negative argument means all members. */
  private static int atMost(long wanted, int available) {
    return wanted < 0 ? available : (int) Math.min(wanted, available);
  }

  private void parseOptions(int first) {
    boolean isGeneral = by == By.RANK && !isReversed;
    for (int i = first; i < call.size(); i++) {
      if (call.command.isReadOnly() && call.has(i, "withscores")) {
        withScores = true;
      } else if (call.has(i, "limit", 2)) {
        offset = call.integer(++i);
        limit = call.integer(++i);
      } else if (isGeneral && !isReversed && call.has(i, "rev")) {
        isReversed = true;
      } else {
        call.syntax(isGeneral && by == By.RANK);
        by = call.either(i, "byscore", "bylex") ? By.SCORE : By.LEX;
      }
    }
    call.require(
        limit == -1 || by != By.RANK,
        "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
    call.require(
        !withScores || by != By.LEX,
        "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
  }

  /** Converts the two bounds after the key to ascending ranks. */
  private Range ranks(int keyIndex) {
    if (by == By.RANK) {
      long first = call.integer(keyIndex + 1);
      long last = call.integer(keyIndex + 2);
      int size = set(keyIndex).size();
      Range range = Range.of(first, last, size);
      return isReversed ? new Range(size - range.to(), size - range.from()) : range;
    }
    ToIntFunction<MemberTable> start = below(call.words[keyIndex + (isReversed ? 2 : 1)], false);
    ToIntFunction<MemberTable> end = below(call.words[keyIndex + (isReversed ? 1 : 2)], true);
    MemberTable set = set(keyIndex);
    int from = start.applyAsInt(set);
    return new Range(from, Math.max(from, end.applyAsInt(set)));
  }

  /** Returns the function that counts the members on the lower side of a bound. */
  private ToIntFunction<MemberTable> below(byte[] word, boolean isUpper) {
    String text = Bytes.text(word);
    boolean isExclusive = text.startsWith("(");
    boolean includesEqual = isUpper != isExclusive;
    if (by == By.SCORE) {
      double score =
          Numbers.lenientDecimal(
              text.substring(isExclusive ? 1 : 0), "ERR min or max is not a float");
      return set -> set.countScores(each -> includesEqual ? each <= score : each < score);
    }
    if (text.equals("-") || text.equals("+")) {
      return set -> text.equals("+") ? set.size() : 0;
    }
    call.require(isExclusive || text.startsWith("["), "ERR min or max not valid string range item");
    byte[] name = Arrays.copyOfRange(word, 1, word.length);
    return set ->
        set.countNames(each -> Arrays.compareUnsigned(each, name) < (includesEqual ? 1 : 0));
  }
}

package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.ScoreOrder;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.Views;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands SORT and SORT_RO. An object holds the options of one call. */
final class SortCommand {

  private final Call call;
  private final List<byte[]> gets = new ArrayList<>();
  private String by = "#";
  private boolean sorts = true;
  private boolean isDescending;
  private boolean isAlphabetic;
  private long offset;
  private long limit = -1;
  private byte @Nullable [] target;

  private SortCommand(Call call) {
    this.call = call;
    for (int i = 2; i < call.size(); i++) {
      if (call.has(i, "alpha")) {
        isAlphabetic = true;
      } else if (call.has(i, "limit", 2)) {
        offset = call.integer(++i);
        limit = call.integer(++i);
      } else if (call.has(i, "store", 1) && !call.command.isReadOnly()) {
        target = call.words[++i];
      } else if (call.has(i, "by", 1)) {
        by = Bytes.text(call.words[++i]);
        sorts &= by.contains("*");
      } else if (call.has(i, "get", 1)) {
        gets.add(call.words[++i]);
      } else {
        isDescending = call.either(i, "desc", "asc");
      }
    }
    if (gets.isEmpty()) {
      gets.add(Bytes.of("#"));
    }
  }

  static void define(DataCommands table) {
    table
        .write("sort", -2, call -> new SortCommand(call).run())
        .moreKeys(SortCommand::targetOf)
        .readsFirst();
    table.read("sort_ro", -2, call -> new SortCommand(call).run()).flag("movablekeys");
  }

  private static List<byte[]> targetOf(byte[][] words) {
    List<byte[]> target = List.of();
    for (int i = 2; i + 1 < words.length; i++) {
      if (Call.is(words[i], "store")) {
        target = List.of(words[++i]);
      } else if (Call.is(words[i], "by") || Call.is(words[i], "get")) {
        i++;
      }
    }
    return target;
  }

  private void run() {
    List<byte[]> all = ordered();
    int from = (int) Math.min(Math.max(offset, 0), all.size());
    int count = (int) Math.min(limit < 0 ? all.size() : limit, all.size() - from);
    long results = (long) count * gets.size();
    call.keys.limits().checkProcessed(results * Keyspace.BYTES_PER_STEP);
    ListValue stored = call.keys.newList();
    if (target == null) {
      call.out.arrayOf(results);
    }
    for (byte[] element : all.subList(from, from + count)) {
      for (byte[] pattern : gets) {
        byte[] value = lookUp(Bytes.text(pattern), element);
        if (target == null) {
          call.out.bulk(value);
        } else {
          call.keys.limits().requireRoom(stored);
          call.keys.limits().checkProcessed(stored.bytes());
          stored.push(false, value == null ? Bytes.EMPTY : value);
        }
      }
    }
    if (target != null) {
      call.store(EventClass.LIST, "sortstore", target, stored);
      call.out.integer(results);
    }
  }

  /** Returns a view of the sorted elements. */
  private List<byte[]> ordered() {
    ValueType type = call.keys.type(call.key());
    List<byte[]> elements = elements(type);
    int size = elements.size();
    call.keys.countWork(16L * size);
    if (!sorts && type != ValueType.SET) {
      return Views.of(size, rank -> elements.get(isDescending ? size - 1 - rank : rank));
    }
    // The number of an element is its index, negated in a descending order, so that equal elements
    // keep their order when the result is read backwards.
    int sign = isDescending ? -1 : 1;
    ScoreOrder order =
        call.keys.newOrder((number, length) -> name(elements.get((int) number * sign)));
    for (int i = 0; i < size; i++) {
      add(order, elements.get(i), (long) i * sign);
    }
    return Views.of(
        size,
        rank -> elements.get((int) order.numberAt(isDescending ? size - 1 - rank : rank) * sign));
  }

  private List<byte[]> elements(ValueType type) {
    if (type == ValueType.SET || type == ValueType.ZSET) {
      MemberTable table = call.keys.table(call.key(), type);
      call.keys.limits().checkProcessed(table.bytes());
      List<MemberTable.Item> items = Members.all(call, table);
      return Views.of(items.size(), index -> items.get(index).name());
    }
    ListValue list = call.keys.list(call.key());
    call.keys.limits().checkProcessed(list.bytes());
    return list.view();
  }

  private void add(ScoreOrder order, byte[] element, long number) {
    byte[] weight = sorts ? lookUp(by, element) : null;
    if (sorts && isAlphabetic) {
      order.add(weight == null ? -1 : 0, weight == null ? Bytes.EMPTY : weight, number);
    } else if (weight == null) {
      order.add(0, element, number);
    } else {
      String error = "ERR One or more scores can't be converted into double";
      order.add(Numbers.lenientDecimal(Bytes.text(weight), error), element, number);
    }
  }

  /** Returns the text that decides the order among equal scores. It is not counted as work. */
  private byte[] name(byte[] element) {
    return sorts && isAlphabetic ? requireNonNull(find(by, element)) : element;
  }

  private byte @Nullable [] lookUp(String pattern, byte[] element) {
    call.keys.countWork(1 + (pattern.length() + element.length) / Keyspace.BYTES_PER_STEP);
    return find(pattern, element);
  }

  /** Returns the string or field that a pattern names for an element, or null. */
  private byte @Nullable [] find(String pattern, byte[] element) {
    int star = pattern.indexOf('*');
    if (star < 0) {
      return pattern.equals("#") ? element : null;
    }
    int arrow = pattern.indexOf("->", star);
    boolean hasField = arrow >= 0 && arrow + 2 < pattern.length();
    byte[] key =
        Bytes.of(
            pattern.substring(0, star)
                + Bytes.text(element)
                + pattern.substring(star + 1, hasField ? arrow : pattern.length()));
    call.require(
        call.keys.owns(key),
        "ERR a pattern of SORT names a key of another group; give it the hash tag of the sorted"
            + " key");
    call.keys.events().reportIfMissing(key);
    if (call.keys.type(key) != (hasField ? ValueType.HASH : ValueType.STRING)) {
      return null;
    }
    if (!hasField) {
      StringValue value = requireNonNull(call.keys.string(key));
      DataLimits.check("value", value.size(), DataLimits.VALUE_BYTES);
      call.keys.workspace().use(value.size());
      return value.read(0, value.size());
    }
    MemberTable.Item field =
        call.keys.table(key, ValueType.HASH).find(Bytes.of(pattern.substring(arrow + 2)));
    return field == null ? null : field.value();
  }
}

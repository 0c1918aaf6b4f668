package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands SORT and SORT_RO. An object holds the options of one call. */
final class SortCommand {

  private record Weighted(byte[] element, double score, byte @Nullable [] text) {}

  private final Call call;
  private final List<String> gets = new ArrayList<>();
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
        gets.add(Bytes.text(call.words[++i]));
      } else {
        isDescending = call.either(i, "desc", "asc");
      }
    }
    if (gets.isEmpty()) {
      gets.add("#");
    }
  }

  static void define(DataCommands table) {
    table.write("sort", -2, call -> new SortCommand(call).run()).moreKeys(SortCommand::targetOf);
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
    ListValue stored = new ListValue();
    if (target == null) {
      call.out.arrayOf(results);
    }
    for (byte[] element : all.subList(from, from + count)) {
      for (String pattern : gets) {
        byte[] value = lookUp(pattern, element);
        if (target == null) {
          call.out.bulk(value);
        } else {
          stored.requireRoom();
          stored.push(false, value == null ? Bytes.EMPTY : value.clone());
        }
      }
    }
    if (target != null) {
      call.keys.update(target, stored);
      call.out.integer(results);
    }
  }

  private List<byte[]> ordered() {
    ValueType type = call.keys.type(call.key());
    List<byte[]> elements = new ArrayList<>();
    if (type == ValueType.SET || type == ValueType.ZSET) {
      Members.all(call, call.keys.table(call.key(), type))
          .forEach(item -> elements.add(item.name()));
    } else {
      ListValue list = call.keys.list(call.key());
      for (int i = 0; i < list.size(); i++) {
        elements.add(list.get(i));
      }
    }
    call.keys.countWork(16L * elements.size());
    if (sorts) {
      Comparator<Weighted> order = this::compare;
      return elements.stream()
          .map(this::weigh)
          .sorted(isDescending ? order.reversed() : order)
          .map(Weighted::element)
          .toList();
    }
    if (type == ValueType.SET) {
      elements.sort(Arrays::compareUnsigned);
    }
    if (isDescending) {
      Collections.reverse(elements);
    }
    return elements;
  }

  private Weighted weigh(byte[] element) {
    byte[] weight = lookUp(by, element);
    if (isAlphabetic || weight == null) {
      return new Weighted(element, 0, weight);
    }
    double score =
        Numbers.lenientDecimal(
            Bytes.text(weight), "ERR One or more scores can't be converted into double");
    return new Weighted(element, score + 0.0, null);
  }

  private int compare(Weighted a, Weighted b) {
    if (isAlphabetic) {
      return Arrays.compareUnsigned(a.text(), b.text());
    }
    int order = Double.compare(a.score(), b.score());
    return order != 0 ? order : Arrays.compareUnsigned(a.element(), b.element());
  }

  /** Returns the string or field that a pattern names for an element, or null. */
  private byte @Nullable [] lookUp(String pattern, byte[] element) {
    call.keys.countWork(1 + (pattern.length() + element.length) / Keyspace.BYTES_PER_STEP);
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
    if (call.keys.type(key) != (hasField ? ValueType.HASH : ValueType.STRING)) {
      return null;
    }
    if (!hasField) {
      return call.keys.string(key);
    }
    MemberTable.Item field =
        call.keys.table(key, ValueType.HASH).find(Bytes.of(pattern.substring(arrow + 2)));
    return field == null ? null : field.value();
  }
}

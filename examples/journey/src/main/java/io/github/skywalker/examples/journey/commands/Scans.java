package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.AllKeys;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The commands KEYS, SCAN, HSCAN, SSCAN and ZSCAN. */
final class Scans {

  /** A container up to this size is returned at once, as in Redis. */
  private static final int SMALL_SIZE = 128;

  private final Call call;
  private final ListValue found;
  private long foundBytes;
  private long count = 10;
  private byte @Nullable [] pattern;
  private byte @Nullable [] type;

  private Scans(Call call) {
    this.call = call;
    this.found = call.keys.newList();
  }

  static void allKeys(Call call) {
    Scans scan = new Scans(call);
    scan.pattern = call.words[1];
    new AllKeys(call.keys).forEach(scan::offerKey);
    call.out.bulks(scan.found.view());
  }

  static void keys(Call call) {
    Scans scan = new Scans(call);
    long cursor = scan.cursor(1);
    scan.parseOptions(2, true);
    scan.reply(new AllKeys(call.keys).scan(cursor, scan.count, scan::offerKey));
  }

  /** Iterates from the newest member to the oldest, so that insertions cannot prolong the scan. */
  static void members(Call call, ValueType type) {
    Scans scan = new Scans(call);
    long cursor = scan.cursor(2);
    MemberTable table = call.keys.table(call.key(), type);
    if (table.size() > 0) {
      scan.parseOptions(3, false);
    }
    boolean isWhole = cursor == 0 && table.size() <= SMALL_SIZE;
    int to = cursor == 0 ? table.size() : table.indexOfPosition(cursor);
    int from = isWhole ? 0 : (int) Math.max(0, to - scan.count);
    for (int i = from; i < to; i++) {
      MemberTable.Item item = isWhole ? table.at(i) : table.inserted(i);
      if (scan.offer(item.name()) && type != ValueType.SET) {
        scan.found.push(
            false, type == ValueType.HASH ? item.value() : Bytes.of(Decimals.format(item.score())));
        call.checkCollected(scan.found);
      }
    }
    scan.reply(from == 0 ? 0 : table.inserted(from).position());
  }

  private long cursor(int index) {
    String text = call.shown(index);
    try {
      long cursor =
          text.isEmpty()
              ? 0
              : text.startsWith("-") ? Long.parseLong(text) : Long.parseUnsignedLong(text);
      return cursor < 0 ? Long.MAX_VALUE : cursor;
    } catch (NumberFormatException invalid) {
      throw new CommandException("ERR invalid cursor");
    }
  }

  private void parseOptions(int first, boolean allowsType) {
    for (int i = first; i < call.size(); i += 2) {
      if (call.has(i, "count", 1)) {
        count = call.integer(i + 1);
        call.syntax(count >= 1);
      } else if (call.has(i, "match", 1)) {
        pattern = call.words[i + 1];
      } else {
        call.syntax(allowsType && call.has(i, "type", 1));
        type = call.words[i + 1];
      }
    }
  }

  private void offerKey(byte[] key, ValueType actual) {
    if (type == null || Call.is(type, actual.label())) {
      offer(key);
    }
  }

  private boolean matches(byte[] glob, byte[] name) {
    LongConsumer work = comparisons -> call.keys.countWork(comparisons / 4);
    return (call.keys.isReading() || call.keys.machineVersion() != MachineVersion.V0)
        ? Glob.matchesOrFails(glob, name, work)
        : Glob.matches(glob, name, work);
  }

  private boolean offer(byte[] name) {
    int patternBytes = pattern == null ? 0 : pattern.length;
    call.keys.countWork(1 + (name.length + patternBytes) / Keyspace.BYTES_PER_STEP);
    if (pattern != null && !matches(pattern, name)) {
      return false;
    }
    foundBytes += name.length + 16L;
    call.out.checkLimit(foundBytes);
    found.push(false, name);
    return true;
  }

  private void reply(long cursor) {
    call.out.arrayOf(2);
    call.out.bulk(Numbers.bytes(cursor));
    call.out.bulks(found.view());
  }
}

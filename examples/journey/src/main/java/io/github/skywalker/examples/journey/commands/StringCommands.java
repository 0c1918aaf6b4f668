package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.commands.KeyCommands.Expiry;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.math.BigDecimal;
import java.util.Locale;

/** The commands for strings and counters. */
final class StringCommands {

  private StringCommands() {}

  static void define(DataCommands table) {
    table.read("get", 2, StringCommands::get);
    table.write("set", -3, StringCommands::set);
    table.write("setnx", 3, StringCommands::setAllIfMissing);
    table.write("setex", 4, call -> setExpiring(call, Expiry.EX));
    table.write("psetex", 4, call -> setExpiring(call, Expiry.PX));
    table.write("getset", 3, StringCommands::getAndSet).readsFirst();
    table.write("getdel", 2, StringCommands::getAndDelete).readsFirst();
    table.write("getex", -2, StringCommands::getAndExpire).readsFirst();
    table.read("mget", -2, StringCommands::getAll).keysAt(1, -1, 1);
    table.write("mset", -3, StringCommands::setAll).keysAt(1, -1, 2);
    table.write("msetnx", -3, StringCommands::setAllIfMissing).keysAt(1, -1, 2);
    table.read("strlen", 2, call -> call.out.integer(orEmpty(call, 1).size()));
    table.read("getrange", 4, StringCommands::getRange);
    table.read("substr", 4, StringCommands::getRange);
    table.write("setrange", 4, StringCommands::setRange);
    table.write("append", 3, call -> overwrite(call, orEmpty(call, 1).size(), call.words[2]));
    table.write("incr", 2, call -> increment(call, 1));
    table.write("decr", 2, call -> increment(call, -1));
    table.write("incrby", 3, call -> increment(call, call.integer(2)));
    table.write("decrby", 3, StringCommands::decrement);
    table.write("incrbyfloat", 3, StringCommands::incrementFloat);
  }

  /** Returns the string of the key at an index; empty if the key is missing. */
  static StringValue orEmpty(Call call, int index) {
    StringValue value = call.keys.string(call.words[index]);
    return value == null ? call.keys.newString(Bytes.EMPTY) : value;
  }

  /** Checks that a string may grow to a length, and counts the work. */
  static void prepareGrowth(Call call, int present, long length) {
    call.require(
        length <= call.keys.limits().stringBytes(),
        "ERR string exceeds maximum allowed size (proto-max-bulk-len)");
    boolean isCopied = length > present && present <= StringValue.SHORT_BYTES;
    call.keys.countWork(
        isCopied ? Math.min(length, StringValue.SHORT_BYTES) / Keyspace.BYTES_PER_STEP : 0);
  }

  /**
   * Returns the string of the first key, padded with zeros if it is shorter than {@code length}.
   */
  static StringValue padded(Call call, long length) {
    StringValue value = orEmpty(call, 1);
    prepareGrowth(call, value.size(), length);
    value.pad((int) length);
    return value;
  }

  /** The options of SET and GETEX. */
  private static final class Options {
    String condition = "";
    String lifetime = "";
    boolean returnsOld;
    int timeIndex;

    Options(Call call, boolean isSet) {
      for (int i = isSet ? 3 : 2; i < call.size(); i++) {
        String option = call.option(i);
        switch (option) {
          case "nx", "xx" -> {
            call.syntax(isSet);
            condition = exclusive(call, condition, option);
          }
          case "get" -> {
            call.syntax(isSet);
            returnsOld = true;
          }
          case "ex", "px", "exat", "pxat" -> {
            timeIndex = ++i;
            call.syntax(timeIndex < call.size());
            lifetime = exclusive(call, lifetime, option);
          }
          default -> {
            call.syntax(option.equals(isSet ? "keepttl" : "persist"));
            lifetime = exclusive(call, lifetime, option);
          }
        }
      }
    }

    private static String exclusive(Call call, String earlier, String option) {
      call.syntax(earlier.isEmpty() || earlier.equals(option));
      return option;
    }

    long expiry(Call call) {
      return timeIndex == 0
          ? Keyspace.NEVER
          : Expiry.valueOf(lifetime.toUpperCase(Locale.ROOT)).parse(call, timeIndex, 1);
    }
  }

  private static void get(Call call) {
    call.out.string(call.keys.string(call.key()));
  }

  private static void set(Call call) {
    if (call.size() == 3) {
      setAll(call);
      return;
    }
    Options options = new Options(call, true);
    long expiry =
        options.lifetime.equals("keepttl") ? call.keys.expiry(call.key()) : options.expiry(call);
    boolean sets =
        options.condition.isEmpty()
            || call.keys.exists(call.key()) == options.condition.equals("xx");
    if (options.returnsOld) {
      call.keys.events().reportIfMissing(call.key());
      call.countLookup(call.key());
      get(call);
    } else if (sets) {
      call.out.ok();
    } else {
      call.out.nil();
    }
    if (sets) {
      store(call, call.key(), call.words[2], expiry, options.timeIndex != 0);
    }
  }

  private static void store(Call call, byte[] key, byte[] value, long expiry, boolean isNewExpiry) {
    call.keys.setString(key, value, expiry);
    call.report(EventClass.STRING, "set", key);
    if (isNewExpiry) {
      call.report(EventClass.GENERIC, "expire", key);
    }
  }

  private static void setExpiring(Call call, Expiry form) {
    store(call, call.key(), call.words[3], form.parse(call, 2, 1), true);
    call.out.ok();
  }

  private static void getAndSet(Call call) {
    get(call);
    storePairs(call);
  }

  private static void getAndDelete(Call call) {
    get(call);
    call.delete(call.key());
  }

  private static void getAndExpire(Call call) {
    Options options = new Options(call, false);
    get(call);
    if (options.lifetime.equals("persist")) {
      KeyCommands.persist(call);
    } else if (options.timeIndex != 0 && call.keys.exists(call.key())) {
      KeyCommands.expireAt(call, options.expiry(call));
    }
  }

  private static void getAll(Call call) {
    call.out.arrayOf(call.size() - 1L);
    for (byte[] key : call.from(1)) {
      call.out.string(call.keys.type(key) == ValueType.STRING ? call.keys.string(key) : null);
    }
  }

  private static void setAll(Call call) {
    call.arity(call.size() % 2 == 1);
    storePairs(call);
    call.out.ok();
  }

  private static void setAllIfMissing(Call call) {
    call.arity(call.size() % 2 == 1);
    boolean sets = call.command.keys(call.words).stream().noneMatch(call.keys::exists);
    if (sets) {
      storePairs(call);
    }
    call.out.flag(sets);
  }

  private static void storePairs(Call call) {
    for (int i = 1; i < call.size(); i += 2) {
      store(call, call.words[i], call.words[i + 1], Keyspace.NEVER, false);
    }
  }

  private static void getRange(Call call) {
    long first = call.integer(2);
    long last = call.integer(3);
    StringValue value = orEmpty(call, 1);
    Call.Range range = Call.Range.ofString(first, last, value.size());
    call.out.string(value, range.from(), first < 0 && first > last ? range.from() : range.to());
  }

  private static void setRange(Call call) {
    long offset = call.integer(2);
    call.require(offset >= 0, "ERR offset is out of range");
    if (call.words[3].length == 0) {
      call.out.integer(orEmpty(call, 1).size());
    } else {
      overwrite(call, (int) Math.min(offset, Integer.MAX_VALUE), call.words[3]);
    }
  }

  private static void overwrite(Call call, int offset, byte[] part) {
    StringValue value = padded(call, (long) offset + part.length);
    value.write(offset, part);
    call.keys.updateString(call.key(), value);
    call.report(EventClass.STRING, call.command.name(), call.key());
    call.out.integer(value.size());
  }

  private static void decrement(Call call) {
    long amount = call.integer(2);
    call.require(amount != Long.MIN_VALUE, "ERR decrement would overflow");
    increment(call, -amount);
  }

  private static void increment(Call call, long amount) {
    StringValue old = call.keys.string(call.key());
    long sum =
        Numbers.add(
            old == null ? 0 : Numbers.integer(old.forNumber(), Numbers.NOT_INTEGER), amount);
    call.keys.updateString(call.key(), call.keys.newString(Numbers.bytes(sum)));
    call.report(EventClass.STRING, "incrby", call.key());
    call.out.integer(sum);
  }

  private static void incrementFloat(Call call) {
    StringValue old = call.keys.string(call.key());
    byte[] sum =
        Numbers.addLongDoubles(
            old == null
                ? BigDecimal.ZERO
                : Numbers.longDouble(call.keys, old.forNumber(), Numbers.NOT_FLOAT),
            Numbers.longDouble(call.keys, call.words[2], Numbers.NOT_FLOAT));
    call.out.bulk(sum);
    call.keys.countWork(10L * sum.length);
    call.keys.updateString(call.key(), call.keys.newString(sum));
    call.report(EventClass.STRING, "incrbyfloat", call.key());
  }
}

package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.AllKeys;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.KeyTransfer;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import java.util.Arrays;
import java.util.function.Predicate;

/** The commands for keys of any type, and for their expiry. */
final class KeyCommands {

  private KeyCommands() {}

  /** The ways to state an expiry time, named as the options of SET. */
  enum Expiry {
    EX(1000, true),
    PX(1, true),
    EXAT(1000, false),
    PXAT(1, false);

    private final int unitMillis;
    private final boolean isRelative;

    Expiry(int unitMillis, boolean isRelative) {
      this.unitMillis = unitMillis;
      this.isRelative = isRelative;
    }

    /** Converts an argument to milliseconds since 1970. */
    long parse(Call call, int index, long least) {
      long value = call.integer(index);
      long base = isRelative ? call.keys.now() : 0;
      if (value < least
          || value < Long.MIN_VALUE / unitMillis
          || value > (Long.MAX_VALUE - base) / unitMillis) {
        throw new CommandException(
            "ERR invalid expire time in '" + call.command.name() + "' command");
      }
      return base + value * unitMillis;
    }

    long express(long expiry, long now) {
      return Long.divideUnsigned(expiry - (isRelative ? now : 0) + unitMillis / 2, unitMillis);
    }
  }

  static void define(DataCommands table) {
    table.write("del", -2, call -> count(call, call::delete)).keysAt(1, -1, 1);
    table.write("unlink", -2, call -> count(call, call::delete)).keysAt(1, -1, 1);
    table.read("exists", -2, call -> count(call, call.keys::exists)).keysAt(1, -1, 1);
    table.read("touch", -2, call -> count(call, call.keys::exists)).keysAt(1, -1, 1);
    table.read("type", 2, call -> call.out.simple(call.keys.type(call.key()).label()));
    table.write("rename", 3, call -> rename(call, true)).keysAt(1, 2, 1);
    table.write("renamenx", 3, call -> rename(call, false)).keysAt(1, 2, 1);

    table.write("expire", -3, call -> expire(call, Expiry.EX));
    table.write("pexpire", -3, call -> expire(call, Expiry.PX));
    table.write("expireat", -3, call -> expire(call, Expiry.EXAT));
    table.write("pexpireat", -3, call -> expire(call, Expiry.PXAT));
    table.write("persist", 2, call -> call.out.flag(persist(call)));
    table.read("ttl", 2, call -> timeToLive(call, Expiry.EX));
    table.read("pttl", 2, call -> timeToLive(call, Expiry.PX));
    table.read("expiretime", 2, call -> timeToLive(call, Expiry.EXAT));
    table.read("pexpiretime", 2, call -> timeToLive(call, Expiry.PXAT));
    table.read("scan", -2, Scans::keys).noKeys();
    table.read("keys", 2, Scans::allKeys).noKeys();
    table.read("randomkey", 1, KeyCommands::randomKey).noKeys();
    table.read("dbsize", 1, call -> call.out.integer(new AllKeys(call.keys).count())).noKeys();
  }

  private static void count(Call call, Predicate<byte[]> action) {
    int count = 0;
    for (byte[] key : call.from(1)) {
      count += action.test(key) ? 1 : 0;
    }
    call.out.integer(count);
  }

  private static void rename(Call call, boolean replaces) {
    call.require(call.keys.exists(call.key()), "ERR no such key");
    byte[] target = call.words[2];
    boolean moves = replaces ? !Arrays.equals(call.key(), target) : !call.keys.exists(target);
    if (moves) {
      KeyTransfer.run(call.keys, call.key(), call.keys.database(), target, false);
      call.report(EventClass.GENERIC, "rename_from", call.key());
      call.report(EventClass.GENERIC, "rename_to", target);
    }
    if (replaces) {
      call.out.ok();
    } else {
      call.out.flag(moves);
    }
  }

  private static void expire(Call call, Expiry form) {
    boolean nx = false;
    boolean xx = false;
    boolean gt = false;
    boolean lt = false;
    for (int i = 3; i < call.size(); i++) {
      switch (call.option(i)) {
        case "nx" -> nx = true;
        case "xx" -> xx = true;
        case "gt" -> gt = true;
        case "lt" -> lt = true;
        default -> throw new CommandException("ERR Unsupported option " + call.shown(i));
      }
    }
    call.require(
        !(nx && (xx || gt || lt)),
        "ERR NX and XX, GT or LT options at the same time are not compatible");
    call.require(!(gt && lt), "ERR GT and LT options at the same time are not compatible");
    long time = form.parse(call, 2, Long.MIN_VALUE);
    long old = call.keys.expiry(call.key());
    boolean isRefused =
        old == Keyspace.NEVER ? (xx || gt) : (nx || (gt && time <= old) || (lt && time >= old));
    boolean changes = !isRefused && call.keys.exists(call.key());
    if (changes) {
      expireAt(call, time);
    }
    call.out.flag(changes);
  }

  /** Sets the expiry time of an existing key, or removes the key if that time has passed. */
  static void expireAt(Call call, long time) {
    if (time <= call.keys.now()) {
      call.delete(call.key());
    } else {
      call.keys.setExpiry(call.key(), time);
      call.report(EventClass.GENERIC, "expire", call.key());
    }
  }

  static boolean persist(Call call) {
    boolean expires = call.keys.expiry(call.key()) != Keyspace.NEVER;
    if (expires) {
      call.keys.setExpiry(call.key(), Keyspace.NEVER);
      call.report(EventClass.GENERIC, "persist", call.key());
    }
    return expires;
  }

  private static void timeToLive(Call call, Expiry form) {
    long expiry = call.keys.expiry(call.key());
    if (expiry == Keyspace.NEVER) {
      call.out.integer(call.keys.exists(call.key()) ? -1 : -2);
    } else {
      call.out.integer(form.express(expiry, call.keys.now()));
    }
  }

  private static void randomKey(Call call) {
    call.out.bulk(new AllKeys(call.keys).random(call.runner.random()));
  }
}

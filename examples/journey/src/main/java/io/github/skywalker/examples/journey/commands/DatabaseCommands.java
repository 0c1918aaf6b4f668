package io.github.skywalker.examples.journey.commands;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.keyspace.AllKeys;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.KeyTransfer;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import java.util.Arrays;
import java.util.function.Consumer;

/** The commands that use other databases than the selected one, or all keys of a database. */
public final class DatabaseCommands {

  /** The error for the number of a database that needs more than 32 bits. */
  public static final String NOT_32_BITS =
      "ERR value is out of range, value must between -2147483648 and 2147483647";

  private static final String NO_DATABASE = "ERR DB index is out of range";

  private DatabaseCommands() {}

  /** Only scripts send SELECT here. The server tracks the database of a connection. */
  static void defineSelect(DataCommands table) {
    table.add("select", 2, DatabaseCommands::select).local().noKeys().format3();
  }

  static void define(DataCommands table) {
    table.write("move", 3, DatabaseCommands::move).format3();
    table.write("copy", -3, DatabaseCommands::copy).keysAt(1, 2, 1).readsFirst();
    table.write("swapdb", 3, DatabaseCommands::swap).noKeys().format3();
    table.write("flushdb", -1, call -> flush(call, AllKeys::clear)).noKeys();
    table.write("flushall", -1, call -> flush(call, AllKeys::clearAllDatabases)).noKeys();
  }

  private static int database(Call call, long number) {
    call.require(
        number >= 0
            && number < (call.keys.limits() == DataLimits.FORMAT_2 ? 1 : Keyspace.DATABASES),
        NO_DATABASE);
    return (int) number;
  }

  /** Parses an argument that must fit in 32 bits. Version 0.2.0 does not check that. */
  private static int database(Call call, byte[] word) {
    long number = Numbers.integer(word, Numbers.NOT_INTEGER);
    call.require(number == (int) number || call.keys.limits() == DataLimits.FORMAT_2, NOT_32_BITS);
    return database(call, number);
  }

  private static void refuseInClusterMode(Call call) {
    call.require(
        !call.runner.isClusterMode(),
        "ERR " + Ascii.toUpperCase(call.command.name()) + " is not allowed in cluster mode");
  }

  private static void select(Call call) {
    if (call.integer(1) != 0) {
      refuseInClusterMode(call);
    }
    call.keys.select(database(call, call.words[1]));
    call.out.ok();
  }

  private static void move(Call call) {
    refuseInClusterMode(call);
    int target = database(call, call.words[2]);
    boolean moves = transfer(call, target, call.key(), false, false);
    if (moves) {
      call.report(EventClass.GENERIC, "move_from", call.key());
      report(call, target, "move_to", call.key());
    }
    call.out.flag(moves);
  }

  private static void copy(Call call) {
    boolean replaces = false;
    int target = call.keys.database();
    for (int i = 3; i < call.size(); i++) {
      if (call.has(i, "db", 1)) {
        target = database(call, call.words[++i]);
      } else {
        call.syntax(call.has(i, "replace"));
        replaces = true;
      }
    }
    call.require(
        target == 0 || !call.runner.isClusterMode(),
        "ERR Copying to another database is not allowed in cluster mode");
    boolean copies = transfer(call, target, call.words[2], replaces, true);
    if (copies) {
      report(call, target, "copy_to", call.words[2]);
    }
    call.out.flag(copies);
  }

  /** Copies or moves the first key, unless it is missing or must not replace its target. */
  private static boolean transfer(
      Call call, int database, byte[] to, boolean replaces, boolean keepsSource) {
    int selected = call.keys.database();
    call.require(
        database != selected || !Arrays.equals(call.key(), to),
        "ERR source and destination objects are the same");
    if (!call.keys.exists(call.key())) {
      return false;
    }
    call.keys.select(database);
    boolean isFree = replaces || !call.keys.exists(to);
    call.keys.select(selected);
    if (isFree) {
      KeyTransfer.run(call.keys, call.key(), database, to, keepsSource);
    }
    return isFree;
  }

  private static void report(Call call, int database, String event, byte[] key) {
    int selected = call.keys.database();
    call.keys.select(database);
    call.report(EventClass.GENERIC, event, key);
    call.keys.select(selected);
  }

  private static void swap(Call call) {
    refuseInClusterMode(call);
    long first = index(call, 1, "ERR invalid first DB index");
    long second = index(call, 2, "ERR invalid second DB index");
    new AllKeys(call.keys).swap(database(call, first), database(call, second));
    call.out.ok();
  }

  private static long index(Call call, int word, String error) {
    long number = Numbers.integer(call.words[word], error);
    call.require(number == (int) number, error);
    return number;
  }

  private static void flush(Call call, Consumer<AllKeys> removal) {
    call.syntax(
        call.size() == 1 || (call.size() == 2 && (call.has(1, "sync") || call.has(1, "async"))));
    removal.accept(new AllKeys(call.keys));
    call.out.ok();
  }
}

package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The table of all commands that a group executes. Thread: any. */
public final class DataCommands {

  private static final int CELLS = 1024;
  private static final DataCommands TABLE = new DataCommands();

  private final List<CommandSpec> commands = new ArrayList<>();

  /** A hash table with open addressing, so that a lookup needs no String for the name. */
  private final @Nullable CommandSpec[] cells = new CommandSpec[CELLS];

  private String category = "";

  private DataCommands() {
    define("keyspace", KeyCommands::define);
    define("keyspace", DatabaseCommands::define);
    define("keyspace", SortCommand::define);
    define("keyspace", DumpCommands::define);
    define("string", StringCommands::define);
    define("string", LcsCommand::define);
    define("bitmap", BitCommands::define);
    define("bitmap", BitFieldCommand::define);
    define("hash", HashCommands::define);
    define("list", ListCommands::define);
    define("set", SetCommands::define);
    define("sortedset", SortedSetCommands::define);
    define("sortedset", SortedSetRanges::define);
    define("sortedset", SortedSetAlgebra::define);
    define("stream", StreamCommands::define);
    define("geo", GeoCommands::define);
    define("geo", GeoSearch::define);
    define("hyperloglog", HyperLogLogCommands::define);
    define("keyspace", ObjectCommands::define);
    define("scripting", ScriptCommands::define);
    define("pubsub", MessageCommands::definePublishing);
    define("connection", MessageCommands::defineEchoes);
    define("connection", DatabaseCommands::defineSelect);
    define("admin", ConfigCommand::define);
    define("admin", InfoCommand::define);
  }

  /** Returns the command with a name, ignoring case; null if there is none. */
  public static @Nullable CommandSpec find(byte[] name) {
    return TABLE.cells[TABLE.cellOf(name)];
  }

  public static List<CommandSpec> all() {
    return List.copyOf(TABLE.commands);
  }

  private void define(String name, Consumer<DataCommands> definitions) {
    category = name;
    definitions.accept(this);
  }

  /** Adds a command that changes nothing. By default, its first argument is its only key. */
  CommandSpec read(String name, int arity, Consumer<Call> code) {
    return add(name, arity, code).flag("readonly").local().readsFrom(0);
  }

  CommandSpec write(String name, int arity, Consumer<Call> code) {
    return add(name, arity, code).flag("write");
  }

  CommandSpec add(String name, int arity, Consumer<Call> code) {
    CommandSpec command = new CommandSpec(name, category, arity, code);
    commands.add(command);
    cells[cellOf(Bytes.of(name))] = command;
    return command;
  }

  private int cellOf(byte[] name) {
    int hash = 0;
    for (byte letter : name) {
      hash = 31 * hash + (letter | 0x20);
    }
    while (true) {
      int cell = hash++ & (CELLS - 1);
      CommandSpec command = cells[cell];
      if (command == null || Call.is(name, command.name())) {
        return cell;
      }
    }
  }
}

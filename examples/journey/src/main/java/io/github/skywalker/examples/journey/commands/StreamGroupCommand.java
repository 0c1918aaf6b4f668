package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.ConsumerGroup;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import io.github.skywalker.examples.journey.keyspace.Watches;
import java.util.List;
import java.util.Locale;

/** The command XGROUP, which creates and removes consumer groups and their consumers. */
final class StreamGroupCommand {
  private static final List<String> HELP =
      List.of(
          "XGROUP CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]: adds a group.",
          "XGROUP SETID <key> <group> <id|$> [ENTRIESREAD <count>]: sets its last delivered ID.",
          "XGROUP DESTROY <key> <group>: removes a group.",
          "XGROUP CREATECONSUMER <key> <group> <consumer>: adds a consumer.",
          "XGROUP DELCONSUMER <key> <group> <consumer>: removes a consumer and its pending"
              + " entries.");

  private static final String TOO_MANY_PENDING =
      "pending entries; acknowledge some with XACK first";

  private StreamGroupCommand() {}

  static void define(DataCommands table) {
    table
        .add("xgroup", -2, StreamGroupCommand::run)
        .noKeys()
        .moreKeys(StreamGroupCommand::keyAfterSubcommand)
        .format3();
  }

  static List<byte[]> keyAfterSubcommand(byte[][] words) {
    return words.length > 2 ? List.of(words[2]) : List.of();
  }

  static void subcommandSyntax(Call call, boolean isValid) {
    if (!isValid) {
      throw new CommandException(
          "ERR unknown subcommand or wrong number of arguments for '"
              + call.shown(1)
              + "'. Try "
              + call.command.name().toUpperCase(Locale.ROOT)
              + " HELP.");
    }
  }

  /** Returns the group that the words after a subcommand name, or throws the error reply. */
  static ConsumerGroup existing(Call call, StreamValue stream) {
    ConsumerGroup group = stream.group(call.words[3]);
    if (group == null) {
      throw new CommandException(
          "NOGROUP No such consumer group "
              + PendingCommands.quoted(call.words[3])
              + " for key name "
              + PendingCommands.quoted(call.words[2]));
    }
    return group;
  }

  static void checkName(byte[] name) {
    DataLimits.check("name of the group or consumer", name.length, DataLimits.KEY_BYTES);
  }

  /** Notes that a consumer is active, and adds it if it is new. The caller stores the stream. */
  static ConsumerGroup.Member seen(Call call, byte[] key, ConsumerGroup group, byte[] name) {
    ConsumerGroup.Member consumer = group.consumer(name);
    if (consumer == null) {
      call.report(EventClass.STREAM, "xgroup-createconsumer", key);
      return group.addConsumer(name, call.keys.now());
    }
    consumer.setSeenTime(call.keys.now());
    return consumer;
  }

  private static void run(Call call) {
    String name = Subcommands.of(call);
    if (name.equals("help")) {
      call.out.arrayOf(HELP.size());
      HELP.forEach(call.out::simple);
      return;
    }
    call.runner.requireRoom(call, name.startsWith("create"));
    boolean createsStream = false;
    long entriesRead = ConsumerGroup.UNKNOWN;
    for (int i = 5; i < call.size(); i++) {
      if (name.equals("create") && call.has(i, "mkstream")) {
        createsStream = true;
      } else {
        subcommandSyntax(call, call.has(i, "entriesread", 1));
        entriesRead = call.integer(++i);
        call.require(entriesRead >= -1, "ERR value for ENTRIESREAD must be positive or -1");
      }
    }
    StreamValue stream = call.keys.stream(call.words[2]);
    call.require(
        stream != null || createsStream,
        "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to"
            + " use the MKSTREAM option to create an empty stream automatically.");
    stream = stream == null ? call.keys.newStream() : stream;
    switch (name) {
      case "create" -> create(call, stream, entriesRead);
      case "setid" -> setId(call, stream, entriesRead);
      case "destroy" -> destroy(call, stream);
      case "createconsumer" -> createConsumer(call, stream);
      default -> deleteConsumer(call, stream);
    }
  }

  private static void create(Call call, StreamValue stream, long entriesRead) {
    subcommandSyntax(call, call.size() <= 8);
    StreamId id = call.has(4, "$") ? stream.lastId() : StreamIds.parse(call.words[4]);
    checkName(call.words[3]);
    call.require(
        stream.group(call.words[3]) == null, "BUSYGROUP Consumer Group name already exists");
    call.requireRoom(stream, call.words[2], 1);
    stream.addGroup(call.words[3], id, entriesRead);
    changed(call, stream);
    call.out.ok();
  }

  private static void setId(Call call, StreamValue stream, long entriesRead) {
    ConsumerGroup group = existing(call, stream);
    subcommandSyntax(call, call.size() <= 7);
    StreamId id = call.has(4, "$") ? stream.lastId() : StreamIds.parseOrExtreme(call.words[4], 0);
    group.setPosition(id, entriesRead);
    changed(call, stream);
    call.out.ok();
  }

  private static void destroy(Call call, StreamValue stream) {
    ConsumerGroup group = stream.group(call.words[3]);
    if (group != null) {
      int consumers = group.consumers().size();
      int pending = group.pending().size();
      DataLimits.checkCount(
          consumers,
          DataLimits.BATCH_ELEMENTS,
          "consumers; remove some with XGROUP DELCONSUMER first");
      DataLimits.checkCount(pending, DataLimits.SCANNED_ELEMENTS, TOO_MANY_PENDING);
      call.keys.countWork((long) PendingCommands.STEPS * consumers + pending);
      group.remove();
      changed(call, stream);
      call.keys.signalReady(call.words[2]); // Its blocked consumers get an error.
    }
    call.out.flag(group != null);
  }

  private static void createConsumer(Call call, StreamValue stream) {
    ConsumerGroup group = existing(call, stream);
    checkName(call.words[4]);
    boolean isNew = group.consumer(call.words[4]) == null;
    if (isNew) {
      call.requireRoom(stream, call.words[2], 1);
      group.addConsumer(call.words[4], call.keys.now());
      changed(call, stream);
    }
    call.out.flag(isNew);
  }

  private static void deleteConsumer(Call call, StreamValue stream) {
    ConsumerGroup.Member consumer = existing(call, stream).consumer(call.words[4]);
    int pending = consumer == null ? 0 : consumer.pending().size();
    DataLimits.checkCount(pending, DataLimits.BATCH_ELEMENTS, TOO_MANY_PENDING);
    call.keys.countWork((long) PendingCommands.STEPS * pending);
    call.out.integer(pending);
    if (consumer != null) {
      consumer.remove();
      changed(call, stream);
    }
  }

  private static void changed(Call call, StreamValue stream) {
    new Watches(call.keys).updateUnnoticed(call.words[2], stream);
    call.report(EventClass.STREAM, "xgroup-" + call.option(1), call.words[2]);
  }
}

package io.github.skywalker.examples.journey.commands;

import com.google.common.primitives.Ints;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ConsumerGroup;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import java.util.List;

/** The command XINFO, which describes a stream, its groups, or the consumers of a group. */
final class StreamInfoCommand {
  private static final List<String> HELP =
      List.of(
          "XINFO STREAM <key> [FULL [COUNT <count>]]: describes a stream.",
          "XINFO GROUPS <key>: lists the groups of a stream.",
          "XINFO CONSUMERS <key> <group>: lists the consumers of a group.");

  /** The entries in one node of a stream of Redis. Clients expect numbers for these nodes. */
  private static final int NODE_ENTRIES = 100;

  private static final int DEFAULT_COUNT = 10;

  private final Call call;
  private final Replies out;
  private final StreamValue stream;

  private StreamInfoCommand(Call call) {
    this.call = call;
    this.out = call.out;
    this.stream = StreamCommands.existing(call, call.words[2]);
  }

  static void define(DataCommands table) {
    table
        .add("xinfo", -2, StreamInfoCommand::run)
        .local()
        .noKeys()
        .moreKeys(StreamGroupCommand::keyAfterSubcommand)
        .readsFirst()
        .format3();
  }

  private static void run(Call call) {
    switch (Subcommands.of(call)) {
      case "stream" -> new StreamInfoCommand(call).describeStream();
      case "groups" -> new StreamInfoCommand(call).listGroups();
      case "consumers" -> new StreamInfoCommand(call).listConsumers();
      default -> {
        call.out.arrayOf(HELP.size());
        HELP.forEach(call.out::simple);
      }
    }
  }

  /** Writes the name of a field of a map. */
  private Replies field(String name) {
    out.bulk(Bytes.of(name));
    return out;
  }

  private void listConsumers() {
    List<ConsumerGroup.Member> consumers = StreamGroupCommand.existing(call, stream).consumers();
    out.arrayOf(consumers.size());
    for (ConsumerGroup.Member consumer : consumers) {
      out.mapOf(3);
      field("name").bulk(consumer.name());
      field("pending").integer(consumer.pending().size());
      field("idle").integer(Math.max(0, call.keys.now() - consumer.seenTime()));
    }
  }

  private void listGroups() {
    out.arrayOf(stream.groups().size());
    for (ConsumerGroup group : stream.groups()) {
      out.mapOf(6);
      field("name").bulk(group.name());
      field("consumers").integer(group.consumers().size());
      field("pending").integer(group.pending().size());
      writePosition(group);
    }
  }

  private void writePosition(ConsumerGroup group) {
    StreamIds.write(field("last-delivered-id"), group.lastDelivered());
    if (group.entriesRead() == ConsumerGroup.UNKNOWN) {
      field("entries-read").nil();
    } else {
      field("entries-read").integer(group.entriesRead());
    }
    new ReadCounts(stream).writeLag(field("lag"), group);
  }

  private void describeStream() {
    boolean isFull = call.has(3, "full");
    boolean hasCount = isFull && call.has(4, "count", 1);
    StreamGroupCommand.subcommandSyntax(call, call.size() == (hasCount ? 6 : isFull ? 4 : 3));
    long count = hasCount ? call.integer(5) : DEFAULT_COUNT;
    int nodes = (stream.length() + NODE_ENTRIES - 1) / NODE_ENTRIES;
    out.mapOf(isFull ? 9 : 10);
    field("length").integer(stream.length());
    field("radix-tree-keys").integer(nodes);
    field("radix-tree-nodes").integer(nodes + 1L);
    StreamIds.write(field("last-generated-id"), stream.lastId());
    StreamIds.write(field("max-deleted-entry-id"), stream.maxDeletedId());
    field("entries-added").integer(stream.entriesAdded());
    StreamIds.write(field("recorded-first-entry-id"), stream.firstId());
    if (isFull) {
      describeFully(
          count < 0 ? DEFAULT_COUNT : count == 0 ? Integer.MAX_VALUE : Ints.saturatedCast(count));
      return;
    }
    field("groups").integer(stream.groups().size());
    if (stream.length() == 0) {
      field("first-entry").nil();
      field("last-entry").nil();
    } else {
      StreamIds.write(field("first-entry"), stream.entry(0));
      StreamIds.write(field("last-entry"), stream.entry(stream.length() - 1));
    }
  }

  /** Writes at most {@code limit} entries of the stream, and of each group and consumer. */
  private void describeFully(int limit) {
    StreamIds.write(field("entries"), stream, 0, Math.min(limit, stream.length()));
    field("groups").arrayOf(stream.groups().size());
    for (ConsumerGroup group : stream.groups()) {
      out.mapOf(7);
      field("name").bulk(group.name());
      writePosition(group);
      writePending(group.pending(), limit, true);
      field("consumers").arrayOf(group.consumers().size());
      for (ConsumerGroup.Member consumer : group.consumers()) {
        out.mapOf(4);
        field("name").bulk(consumer.name());
        field("seen-time").integer(consumer.seenTime());
        writePending(consumer.pending(), limit, false);
      }
    }
  }

  private void writePending(List<ConsumerGroup.Pending> all, int limit, boolean namesConsumers) {
    int count = Math.min(limit, all.size());
    field("pel-count").integer(all.size());
    field("pending").arrayOf(count);
    for (ConsumerGroup.Pending pending : all.subList(0, count)) {
      out.arrayOf(namesConsumers ? 4 : 3);
      StreamIds.write(out, pending.id());
      if (namesConsumers) {
        out.bulk(pending.consumer().name());
      }
      out.integer(pending.deliveryTime());
      out.integer(pending.deliveryCount());
    }
  }
}

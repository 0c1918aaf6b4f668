package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.ConsumerGroup;
import io.github.skywalker.examples.journey.keyspace.Container;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.rdb.Payload;
import io.github.skywalker.examples.journey.rdb.PayloadWriter;
import io.github.skywalker.examples.journey.rdb.ValueSink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The commands DUMP and RESTORE, which exchange values in the format of Redis. */
final class DumpCommands {

  private DumpCommands() {}

  static void define(DataCommands table) {
    table.read("dump", 2, DumpCommands::dump).format3();
    table.write("restore", -4, DumpCommands::restore).format3();
  }

  private static void dump(Call call) {
    ValueType type = call.keys.type(call.key());
    if (type == ValueType.NONE) {
      call.out.nil();
      return;
    }
    PayloadWriter payload =
        new PayloadWriter(bytes -> {
          call.keys.countWork(1);
          call.out.checkLimit(bytes);
        });
    payload.begin(type);
    switch (type) {
      case STRING -> dumpString(call, requireNonNull(call.keys.string(call.key())), payload);
      case LIST -> checked(call.keys.list(call.key())).view().forEach(payload::element);
      case STREAM -> dumpStream(checked(requireNonNull(call.keys.stream(call.key()))), payload);
      default -> dumpTable(checked(call.keys.table(call.key(), type)), payload);
    }
    int length = payload.finish();
    call.out.checkLimit(length);
    call.out.line('$', Integer.toString(length));
    payload.moveTo(call.out.bytes()::put);
    call.out.bytes().put("\r\n");
  }

  private static <T extends Container> T checked(T collection) {
    DataLimits.checkCount(
        collection.size(),
        DataLimits.SCANNED_ELEMENTS,
        "elements; read the value in ranges, or with a cursor");
    return collection;
  }

  private static void dumpString(Call call, StringValue value, PayloadWriter payload) {
    call.out.checkLimit(value.size());
    value.copy(
        0,
        value.size(),
        (array, offset, length) ->
            payload.piece(Arrays.copyOfRange(array, offset, offset + length)));
  }

  /** Keeps the order of insertion, so that DUMP returns the bytes that RESTORE got from DUMP. */
  private static void dumpTable(MemberTable table, PayloadWriter payload) {
    for (int i = 0; i < table.size(); i++) {
      MemberTable.Item item = table.inserted(i);
      switch (table.type()) {
        case HASH -> payload.field(item.name(), item.value());
        case ZSET -> payload.member(item.name(), item.score());
        default -> payload.element(item.name());
      }
    }
  }

  private static void dumpStream(StreamValue stream, PayloadWriter payload) {
    for (int i = 0; i < stream.length(); i++) {
      StreamValue.Entry entry = stream.entry(i);
      List<byte[]> words = new ArrayList<>();
      entry.forEachWord(words::add);
      payload.entry(entry.id(), words);
    }
    payload.counters(
        new ValueSink.Counters(stream.lastId(), stream.maxDeletedId(), stream.entriesAdded()));
    for (ConsumerGroup group : stream.groups()) {
      payload.group(group.name(), group.lastDelivered(), group.entriesRead());
      group.pending().forEach(entry -> payload.pending(pending(entry)));
      for (ConsumerGroup.Member consumer : group.consumers()) {
        payload.consumer(consumer.name(), consumer.seenTime());
        consumer.pending().forEach(entry -> payload.owned(pending(entry)));
      }
    }
  }

  private static ValueSink.Pending pending(ConsumerGroup.Pending entry) {
    return new ValueSink.Pending(entry.id(), entry.deliveryTime(), entry.deliveryCount());
  }

  /** The options of RESTORE. IDLETIME and FREQ have no effect, because no access is recorded. */
  private record Options(boolean replaces, boolean isAbsolute) {

    static Options parse(Call call) {
      boolean replaces = false;
      boolean isAbsolute = false;
      boolean hasIdleTime = false;
      boolean hasFrequency = false;
      for (int i = 4; i < call.size(); i++) {
        if (call.has(i, "replace")) {
          replaces = true;
        } else if (call.has(i, "absttl")) {
          isAbsolute = true;
        } else if (call.has(i, "idletime", 1) && !hasFrequency) {
          call.require(call.integer(++i) >= 0, "ERR Invalid IDLETIME value, must be >= 0");
          hasIdleTime = true;
        } else {
          call.syntax(call.has(i, "freq", 1) && !hasIdleTime);
          long frequency = call.integer(++i);
          call.require(
              frequency >= 0 && frequency <= 255,
              "ERR Invalid FREQ value, must be >= 0 and <= 255");
          hasFrequency = true;
        }
      }
      return new Options(replaces, isAbsolute);
    }
  }

  private static void restore(Call call) {
    Options options = Options.parse(call);
    call.require(
        options.replaces() || !call.keys.exists(call.key()),
        "BUSYKEY Target key name already exists.");
    long ttl = call.integer(2);
    call.require(ttl >= 0, "ERR Invalid TTL value, must be >= 0");
    Container value = load(call.keys, call.words[3]);
    // A sum that overflows is in the past, as in Redis.
    long expiry = options.isAbsolute() ? ttl : call.keys.now() + ttl;
    if (ttl != 0 && expiry <= call.keys.now()) {
      if (call.keys.remove(call.key())) {
        call.report(EventClass.GENERIC, "del", call.key());
      }
    } else {
      call.keys.remove(call.key());
      if (value instanceof StringValue string) {
        call.keys.setString(call.key(), string, Keyspace.NEVER);
      } else {
        call.keys.update(call.key(), value);
      }
      if (ttl != 0) {
        call.keys.setExpiry(call.key(), expiry);
      }
      call.report(EventClass.GENERIC, "restore", call.key());
    }
    call.out.ok();
  }

  private static Container load(Keyspace keys, byte[] payload) {
    keys.countWork(payload.length / Keyspace.BYTES_PER_STEP);
    if (!Payload.isIntact(payload)) {
      throw new CommandException("ERR DUMP payload version or checksum are wrong");
    }
    keys.workspace().use(payload.length);
    try {
      PayloadLimits limits = new PayloadLimits(keys);
      Payload.read(payload, limits::expands, limits);
      RestoredValue value = new RestoredValue(keys);
      Payload.read(payload, length -> {}, value);
      return value.finish();
    } catch (IOException damaged) {
      throw new CommandException("ERR Bad data format: " + damaged.getMessage());
    }
  }
}

package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.ConsumerGroup;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.Watches;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The commands XREAD and XREADGROUP. An object holds the options of one command. With BLOCK, the
 * command makes one attempt, and the server does the waiting.
 */
final class StreamRead {
  /** The COUNT of a client that has waited and has given none. */
  private static final int WAITING_COUNT = 1000;

  private static final Blocking.Unserved KEY_IS_GONE =
      new Blocking.Unserved(List.of(), "UNBLOCKED the stream key no longer exists");
  private static final Blocking.Unserved GROUP_IS_GONE =
      new Blocking.Unserved(
          List.of(), "NOGROUP the consumer group this client was blocked on no longer exists");

  /**
   * The entries that one stream contributes to the reply.
   *
   * @param index the index of the stream among those of the command
   * @param isHistory whether the entries are pending ones of the consumer
   */
  private record Portion(int index, StreamId after, int count, boolean isHistory) {}

  private final byte[][] words;
  private final boolean hasGroups;

  /** The indexes of the arguments of the last BLOCK, COUNT and GROUP; 0 without the option. */
  private int blockAt;

  private int countAt;
  private int groupAt;
  private boolean isNoAck;

  /** The index of the first word that is not an option or its argument. */
  private int optionsEnd = 1;

  /** The number of streams; 0 if the words are invalid. */
  private final int streams;

  /** Locates the options and keys. Accepts any words. */
  StreamRead(byte[][] words) {
    this.words = words;
    this.hasGroups = !Call.is(words[0], "xread");
    while (optionLength(optionsEnd) > 0) {
      byte[] option = words[optionsEnd];
      blockAt = Call.is(option, "block") ? optionsEnd + 1 : blockAt;
      countAt = Call.is(option, "count") ? optionsEnd + 1 : countAt;
      groupAt = Call.is(option, "group") ? optionsEnd + 1 : groupAt;
      isNoAck |= Call.is(option, "noack");
      optionsEnd += optionLength(optionsEnd);
    }
    int rest = words.length - optionsEnd - 1;
    this.streams =
        rest > 0 && rest % 2 == 0 && Call.is(words[optionsEnd], "streams") ? rest / 2 : 0;
  }

  static void define(DataCommands table) {
    for (CommandSpec command :
        List.of(
            table.read("xread", -4, call -> new StreamRead(call.words).run(call)),
            table.write("xreadgroup", -7, call -> new StreamRead(call.words).run(call)))) {
      command.noKeys().moreKeys(words -> new StreamRead(words).keys()).flag("blocking").format3();
    }
  }

  /** Returns the number of words of the option at an index; 0 if there is no complete one. */
  private int optionLength(int index) {
    if (index >= words.length) {
      return 0;
    }
    byte[] word = words[index];
    int length = Call.is(word, "block") || Call.is(word, "count") ? 2 : 0;
    length = Call.is(word, "group") ? 3 : Call.is(word, "noack") ? 1 : length;
    return index + length <= words.length ? length : 0;
  }

  private List<byte[]> keys() {
    return streams == 0
        ? List.of()
        : Arrays.asList(words).subList(optionsEnd + 1, optionsEnd + 1 + streams);
  }

  private byte[] key(int index) {
    return words[optionsEnd + 1 + index];
  }

  boolean blocks() {
    return blockAt != 0;
  }

  long timeoutMillis() {
    return timeout(words[blockAt]);
  }

  private static long timeout(byte[] word) {
    long millis = Numbers.integer(word, "ERR timeout is not an integer or out of range");
    if (millis < 0) {
      throw new CommandException("ERR timeout is negative");
    }
    return millis;
  }

  byte @Nullable [] groupName() {
    return groupAt == 0 ? null : words[groupAt];
  }

  private long count(long otherwise) {
    long count = countAt == 0 ? 0 : Numbers.integer(words[countAt], Numbers.NOT_INTEGER);
    return count > 0 ? count : otherwise;
  }

  /** Returns the command with which a waiting client reads one of its streams. */
  byte[][] retry(int index, List<StreamId> after) {
    List<byte[]> retry = new ArrayList<>(Arrays.asList(words).subList(0, optionsEnd));
    retry.addAll(List.of(Bytes.of("count"), Numbers.bytes(count(WAITING_COUNT))));
    retry.addAll(List.of(words[optionsEnd], key(index), StreamIds.bytes(after.get(index))));
    return retry.toArray(byte[][]::new);
  }

  private void run(Call call) {
    checkOptions(call);
    List<StreamId> after = new ArrayList<>();
    for (int i = 0; i < streams; i++) {
      after.add(position(call, i));
    }
    List<Portion> portions = hasGroups ? planForGroup(call, after) : plan(call, after);
    if (portions.isEmpty()) {
      if (blocks()) {
        call.out.markBlocked(new Blocking.Unserved(after, null));
      }
      call.out.nilArray();
      return;
    }
    // The reply can exceed its limit, so it is written before anything changes.
    if (call.out.isResp3()) {
      call.out.mapOf(portions.size());
    } else {
      call.out.arrayOf(portions.size());
    }
    portions.forEach(portion -> write(call, portion));
    if (hasGroups) {
      portions.forEach(portion -> deliver(call, portion));
    }
  }

  private void checkOptions(Call call) {
    for (int i = 1; i < optionsEnd; i += optionLength(i)) {
      if (call.has(i, "block")) {
        call.require(
            !call.isInScript,
            "ERR " + call.shown(0) + " command is not allowed with BLOCK option from scripts");
        var _ = timeout(words[i + 1]);
      } else if (call.has(i, "count")) {
        var _ = call.integer(i + 1);
      } else if (!hasGroups) {
        throw new CommandException(
            "ERR The "
                + call.option(i).toUpperCase(Locale.ROOT)
                + " option is only supported by XREADGROUP. You called XREAD instead.");
      }
    }
    call.syntax(call.has(optionsEnd, "streams", 1));
    call.require(
        streams > 0,
        "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be"
            + " specified.");
    if (hasGroups) {
      call.require(groupAt != 0, "ERR Missing GROUP option for XREADGROUP");
      DataLimits.checkCount(
          streams, DataLimits.BATCH_ELEMENTS, "streams; read them with several commands");
      StreamGroupCommand.checkName(words[groupAt + 1]);
    }
  }

  /** Returns the ID after which a stream is read. The highest ID stands for ">". */
  private StreamId position(Call call, int index) {
    ValueType type = call.keys.type(key(index));
    if (blocks() && type != ValueType.STREAM && (hasGroups || type != ValueType.NONE)) {
      call.out.markBlocked(hasGroups ? KEY_IS_GONE : Blocking.Unserved.WAITING);
    }
    StreamValue stream = call.keys.stream(key(index));
    if (hasGroups && (stream == null || stream.group(words[groupAt]) == null)) {
      if (blocks() && stream != null) {
        call.out.markBlocked(GROUP_IS_GONE);
      }
      throw new CommandException(
          PendingCommands.noGroup(call, optionsEnd + 1 + index, groupAt)
              + " in XREADGROUP with GROUP option");
    }
    byte[] id = key(streams + index);
    if (Call.is(id, "$")) {
      call.require(
          !hasGroups,
          "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history"
              + " of this consumer by specifying a proper ID, or use the > ID to get new messages."
              + " The $ ID would just return an empty result set.");
      return stream == null ? StreamId.ZERO : stream.lastId();
    }
    if (Call.is(id, ">")) {
      call.require(
          hasGroups,
          "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
              + " <consumer> option.");
      return StreamId.MAX;
    }
    return StreamIds.parse(id);
  }

  private List<Portion> plan(Call call, List<StreamId> after) {
    List<Portion> portions = new ArrayList<>();
    for (int i = 0; i < streams; i++) {
      StreamValue stream = call.keys.stream(key(i));
      call.keys.events().reportIfMissing(key(i)); // Redis looks for each key twice.
      int count = stream == null ? 0 : limited(stream.length() - stream.countUpTo(after.get(i)));
      if (count > 0) {
        portions.add(new Portion(i, after.get(i), count, false));
      }
    }
    return portions;
  }

  private List<Portion> planForGroup(Call call, List<StreamId> after) {
    List<Portion> portions = new ArrayList<>();
    Map<Bytes, StreamId> delivered = new HashMap<>(); // A command can name a stream twice.
    int room = DataLimits.BATCH_ELEMENTS; // Further new entries remain for the next command.
    long repeated = 0;
    for (int i = 0; i < streams; i++) {
      StreamValue stream = stream(call, i);
      if (!after.get(i).equals(StreamId.MAX)) {
        call.requireRoom(stream, key(i), 1);
        int count = limited(history(stream, after.get(i)).size());
        repeated += count;
        DataLimits.checkCount(
            repeated, DataLimits.BATCH_ELEMENTS, "pending entries; use a lower COUNT");
        portions.add(new Portion(i, after.get(i), count, true));
        continue;
      }
      StreamId last = delivered.getOrDefault(new Bytes(key(i)), group(stream).lastDelivered());
      int first = stream.countUpTo(last);
      int count = limited(Math.min(room, stream.length() - first));
      room -= count;
      if (count > 0) {
        call.requireRoom(stream, key(i), 1 + 2 * count);
        portions.add(new Portion(i, last, count, false));
        delivered.put(new Bytes(key(i)), stream.entry(first + count - 1).id());
      }
    }
    return portions;
  }

  private int limited(int available) {
    return (int) Math.min(available, count(available));
  }

  private StreamValue stream(Call call, int index) {
    return requireNonNull(call.keys.stream(key(index)));
  }

  private ConsumerGroup group(StreamValue stream) {
    return requireNonNull(stream.group(words[groupAt]));
  }

  private List<ConsumerGroup.Pending> history(StreamValue stream, StreamId after) {
    ConsumerGroup.Member consumer = group(stream).consumer(words[groupAt + 1]);
    return consumer == null ? List.of() : consumer.pending(after.next(), StreamId.MAX);
  }

  private void write(Call call, Portion portion) {
    StreamValue stream = stream(call, portion.index());
    if (!call.out.isResp3()) {
      call.out.arrayOf(2);
    }
    call.out.bulk(key(portion.index()));
    if (!portion.isHistory()) {
      StreamIds.write(call.out, stream, stream.countUpTo(portion.after()), portion.count());
      return;
    }
    call.out.arrayOf(portion.count());
    for (ConsumerGroup.Pending pending :
        history(stream, portion.after()).subList(0, portion.count())) {
      StreamValue.Entry entry = stream.find(pending.id());
      if (entry != null) {
        StreamIds.write(call.out, entry);
      } else {
        call.out.arrayOf(2);
        StreamIds.write(call.out, pending.id());
        call.out.nilArray();
      }
    }
  }

  /** Records that the consumer has received the entries. */
  private void deliver(Call call, Portion portion) {
    byte[] key = key(portion.index());
    StreamValue stream = stream(call, portion.index());
    ConsumerGroup group = group(stream);
    ConsumerGroup.Member consumer = StreamGroupCommand.seen(call, key, group, words[groupAt + 1]);
    long now = call.keys.now();
    call.keys.countWork((long) PendingCommands.STEPS * portion.count());
    if (portion.isHistory()) {
      // A new delivery to the same consumer adds and removes nothing, so the view stays valid.
      for (ConsumerGroup.Pending old :
          history(stream, portion.after()).subList(0, portion.count())) {
        if (stream.find(old.id()) != null) {
          group.assign(old.id(), consumer, now, old.deliveryCount() + 1);
        }
      }
    } else {
      ReadCounts counts = new ReadCounts(stream);
      long read = group.entriesRead();
      int first = stream.countUpTo(portion.after());
      for (int i = 0; i < portion.count(); i++) {
        StreamId id = stream.entry(first + i).id();
        read = counts.afterReading(id, read);
        if (!isNoAck) {
          group.assign(id, consumer, now, 1);
        }
      }
      group.setPosition(stream.entry(first + portion.count() - 1).id(), read);
    }
    new Watches(call.keys).updateUnnoticed(key, stream);
  }
}

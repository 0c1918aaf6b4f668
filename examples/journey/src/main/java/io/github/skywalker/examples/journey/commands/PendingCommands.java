package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.ConsumerGroup;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import io.github.skywalker.examples.journey.keyspace.Watches;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The commands for the pending entries of a consumer group: XACK, XPENDING and the claims. */
final class PendingCommands {
  /** The steps of a script that the use of one pending entry or consumer counts as. */
  static final int STEPS = 32;

  /** XAUTOCLAIM examines this many pending entries for each one that it may claim. */
  private static final int ATTEMPTS = 10;

  /** Upper bounds for the bytes that an ID, and the framing of a word, add to a reply. */
  private static final int ID_BYTES = 64;

  private static final int FRAME_BYTES = 10;

  /** The memory of a pending entry in a list. */
  private static final int PENDING_BYTES = 104;

  private final Call call;
  private final StreamValue stream;
  private final ConsumerGroup group;
  private final long now;
  private ConsumerGroup.@Nullable Member claimant;

  /** Finds the group that the first two arguments name, or throws the error reply. */
  private PendingCommands(Call call) {
    StreamValue foundStream = call.keys.stream(call.key());
    ConsumerGroup foundGroup = foundStream == null ? null : foundStream.group(call.words[2]);
    if (foundStream == null || foundGroup == null) {
      throw new CommandException(noGroup(call, 1, 2));
    }
    this.call = call;
    this.stream = foundStream;
    this.group = foundGroup;
    this.now = call.keys.now();
  }

  static void define(DataCommands table) {
    table.write("xack", -4, PendingCommands::acknowledge).readsFirst().format3();
    table.read("xpending", -3, PendingCommands::list).format3();
    table.write("xclaim", -6, call -> new PendingCommands(call).claim()).format3();
    table.write("xautoclaim", -6, PendingCommands::autoClaim).format3();
  }

  static String noGroup(Call call, int keyIndex, int groupIndex) {
    return "NOGROUP No such key "
        + quoted(call.words[keyIndex])
        + " or consumer group "
        + quoted(call.words[groupIndex]);
  }

  /** Returns a key or a name for an error. Only a name beyond its limit is shortened. */
  static String quoted(byte[] name) {
    return "'" + Bytes.text(Arrays.copyOf(name, Math.min(name.length, DataLimits.KEY_BYTES))) + "'";
  }

  private static void acknowledge(Call call) {
    StreamValue stream = call.keys.stream(call.key());
    ConsumerGroup group = stream == null ? null : stream.group(call.words[2]);
    int removed = 0;
    if (stream != null && group != null) {
      for (StreamId id : StreamIds.parseSorted(call, 3)) {
        removed += group.acknowledge(id) ? 1 : 0;
      }
      if (removed > 0) {
        new Watches(call.keys).updateUnnoticed(call.key(), stream);
      }
    }
    call.out.integer(removed);
  }

  private static void list(Call call) {
    if (call.size() == 3) {
      new PendingCommands(call).summarize();
      return;
    }
    call.syntax(call.size() >= 6 && call.size() <= 9);
    long minIdle = call.has(3, "idle") ? call.integer(4) : 0;
    int start = call.has(3, "idle") ? 5 : 3;
    call.syntax(start + 2 < call.size());
    long limit = call.integer(start + 2);
    StreamId first = StreamIds.rangeStart(call, start);
    StreamId last = StreamIds.rangeEnd(call, start + 1);
    PendingCommands command = new PendingCommands(call);
    if (start + 3 < call.size()) {
      ConsumerGroup.Member consumer = command.group.consumer(call.words[start + 3]);
      command.list(consumer == null ? List.of() : consumer.pending(first, last), minIdle, limit);
    } else {
      command.list(command.group.pending(first, last), minIdle, limit);
    }
  }

  private void list(List<ConsumerGroup.Pending> range, long minIdle, long limit) {
    checkExamined(Math.min(limit, range.size()));
    BitSet idle = new BitSet();
    int count = 0;
    for (int i = 0; i < range.size() && count < limit; i++) {
      checkExamined(i + 1L);
      call.keys.countWork(STEPS);
      if (minIdle <= 0 || isIdle(range.get(i), minIdle)) {
        idle.set(i);
        count++;
      }
    }
    call.out.arrayOf(count);
    for (int i = idle.nextSetBit(0); i >= 0; i = idle.nextSetBit(i + 1)) {
      ConsumerGroup.Pending pending = range.get(i);
      call.out.arrayOf(4);
      StreamIds.write(call.out, pending.id());
      call.out.bulk(pending.consumer().name());
      call.out.integer(Math.max(0, now - pending.deliveryTime()));
      call.out.integer(pending.deliveryCount());
    }
  }

  private static void checkExamined(long count) {
    DataLimits.checkCount(
        count, DataLimits.COLLECTED_ELEMENTS, "pending entries; use a shorter range of IDs");
  }

  private boolean isIdle(ConsumerGroup.Pending pending, long minIdle) {
    return minIdle <= 0 || now - pending.deliveryTime() >= minIdle;
  }

  private void summarize() {
    Replies out = call.out;
    List<ConsumerGroup.Pending> all = group.pending();
    out.arrayOf(4);
    out.integer(all.size());
    if (all.isEmpty()) {
      out.nil();
      out.nil();
      out.nilArray();
      return;
    }
    StreamIds.write(out, all.get(0).id());
    StreamIds.write(out, all.get(all.size() - 1).id());
    List<ConsumerGroup.Member> consumers = group.consumers();
    DataLimits.checkCount(
        consumers.size(), DataLimits.BATCH_ELEMENTS, "consumers; use XPENDING with a range of IDs");
    call.keys.countWork((long) STEPS * consumers.size());
    out.arrayOf(consumers.stream().filter(consumer -> !consumer.pending().isEmpty()).count());
    for (ConsumerGroup.Member consumer : consumers) {
      int count = consumer.pending().size();
      if (count > 0) {
        out.arrayOf(2);
        out.bulk(consumer.name());
        out.bulk(Numbers.bytes(count));
      }
    }
  }

  /** The options of XCLAIM. A negative {@code retryCount} stands for none. */
  private record ClaimOptions(
      boolean isForced, boolean isJustId, long time, long retryCount, StreamId lastId) {}

  private ClaimOptions claimOptions(int first) {
    boolean isForced = false;
    boolean isJustId = false;
    long time = now;
    long retryCount = -1;
    StreamId lastId = StreamId.ZERO;
    for (int i = first; i < call.size(); i++) {
      if (call.has(i, "force")) {
        isForced = true;
      } else if (call.has(i, "justid")) {
        isJustId = true;
      } else if (call.has(i, "idle", 1)) {
        time = now - claimArgument(++i, "IDLE option");
      } else if (call.has(i, "time", 1)) {
        time = claimArgument(++i, "TIME option");
      } else if (call.has(i, "retrycount", 1)) {
        retryCount = claimArgument(++i, "RETRYCOUNT option");
      } else {
        call.require(
            call.has(i, "lastid", 1), "ERR Unrecognized XCLAIM option '" + call.shown(i) + "'");
        lastId = StreamIds.parse(call.words[++i]);
      }
    }
    return new ClaimOptions(
        isForced, isJustId, time < 0 ? now : Math.min(time, now), retryCount, lastId);
  }

  private long claimArgument(int index, String name) {
    return Numbers.integer(call.words[index], "ERR Invalid " + name + " argument for XCLAIM");
  }

  private void claim() {
    long minIdle = claimArgument(4, "min-idle-time");
    int end = 5;
    while (end < call.size() && StreamIds.tryParse(call.words[end]) != null) {
      end++;
    }
    ClaimOptions options = claimOptions(end);
    List<StreamId> ids = StreamIds.parseAll(call.from(5).subList(0, end - 5));
    // In ascending order, the IDs of one page follow each other.
    List<Integer> order =
        IntStream.range(0, ids.size()).boxed().sorted(Comparator.comparing(ids::get)).toList();
    checkClaim(Lists.transform(order, ids::get), minIdle, options);

    boolean isChanged = options.lastId().isAfter(group.lastDelivered());
    if (isChanged) {
      group.setPosition(options.lastId(), group.entriesRead());
    }
    BitSet claimed = new BitSet();
    for (int i : order) {
      StreamId id = ids.get(i);
      ConsumerGroup.Pending old = group.findPending(id);
      if (stream.find(id) == null) {
        isChanged |= group.acknowledge(id);
      } else if (old == null ? options.isForced() : isIdle(old, minIdle)) {
        long count = (old == null ? 1 : old.deliveryCount()) + (options.isJustId() ? 0 : 1);
        group.assign(
            id,
            claimant(),
            options.time(),
            options.retryCount() < 0 ? count : options.retryCount());
        claimed.set(i);
      }
    }
    if (isChanged || !claimed.isEmpty()) {
      new Watches(call.keys).updateUnnoticed(call.key(), stream);
    }
    call.out.arrayOf(claimed.cardinality());
    claimed.stream().forEach(i -> writeClaimed(ids.get(i), options.isJustId()));
  }

  /** Throws the error reply if a claim could exceed a limit after it has changed the group. */
  private void checkClaim(List<StreamId> ids, long minIdle, ClaimOptions options) {
    StreamGroupCommand.checkName(call.words[3]);
    call.requireRoom(stream, call.key(), 1 + 2 * ids.size());
    call.keys.countWork((long) STEPS * ids.size());
    long bytes = FRAME_BYTES;
    for (StreamId id : ids) {
      StreamValue.Entry entry = stream.find(id);
      ConsumerGroup.Pending old = group.findPending(id);
      if (entry != null && (old == null ? options.isForced() : isIdle(old, minIdle))) {
        bytes +=
            ID_BYTES
                + (options.isJustId()
                    ? 0
                    : entry.length() + (long) FRAME_BYTES * entry.wordCount());
      }
    }
    call.out.checkLimit(bytes);
  }

  private ConsumerGroup.Member claimant() {
    if (claimant == null) {
      claimant = StreamGroupCommand.seen(call, call.key(), group, call.words[3]);
    }
    return claimant;
  }

  private void writeClaimed(StreamId id, boolean isJustId) {
    if (isJustId) {
      StreamIds.write(call.out, id);
    } else {
      StreamIds.write(call.out, requireNonNull(stream.find(id)));
    }
  }

  private static void autoClaim(Call call) {
    long minIdle =
        Numbers.integer(call.words[4], "ERR Invalid min-idle-time argument for XAUTOCLAIM");
    StreamId start = StreamIds.rangeStart(call, 5);
    long limit = 100;
    boolean isJustId = false;
    for (int i = 6; i < call.size(); i++) {
      if (call.has(i, "count", 1)) {
        limit = call.atLeast(++i, 1, "ERR COUNT must be > 0");
        call.require(limit <= Long.MAX_VALUE / 16, "ERR COUNT must be > 0");
      } else {
        call.syntax(call.has(i, "justid"));
        isJustId = true;
      }
    }
    new PendingCommands(call).autoClaim(start, minIdle, limit, isJustId);
  }

  private void autoClaim(StreamId start, long minIdle, long limit, boolean isJustId) {
    StreamGroupCommand.checkName(call.words[3]);
    call.requireRoom(stream, call.key(), 1);
    List<ConsumerGroup.Pending> range = group.pending(start, StreamId.MAX);
    long attempts = Math.min(ATTEMPTS * limit, DataLimits.BATCH_ELEMENTS);
    List<ConsumerGroup.Pending> claimed = new ArrayList<>();
    List<StreamId> deleted = new ArrayList<>();
    int end = 0;
    for (; end < range.size() && end < attempts && claimed.size() + deleted.size() < limit; end++) {
      call.keys.countWork(STEPS);
      ConsumerGroup.Pending pending = range.get(end);
      if (stream.find(pending.id()) == null) {
        deleted.add(pending.id());
      } else if (isIdle(pending, minIdle)) {
        claimed.add(pending);
      }
      call.keys.workspace().use((long) PENDING_BYTES * (claimed.size() + deleted.size()));
    }
    // The reply can exceed its limit, so it is written before anything changes.
    call.out.arrayOf(3);
    StreamIds.write(call.out, end < range.size() ? range.get(end).id() : StreamId.ZERO);
    call.out.arrayOf(claimed.size());
    claimed.forEach(pending -> writeClaimed(pending.id(), isJustId));
    call.out.arrayOf(deleted.size());
    deleted.forEach(id -> StreamIds.write(call.out, id));
    deleted.forEach(group::acknowledge);
    for (ConsumerGroup.Pending old : claimed) {
      group.assign(old.id(), claimant(), now, old.deliveryCount() + (isJustId ? 0 : 1));
    }
    if (!claimed.isEmpty() || !deleted.isEmpty()) {
      new Watches(call.keys).updateUnnoticed(call.key(), stream);
    }
  }
}

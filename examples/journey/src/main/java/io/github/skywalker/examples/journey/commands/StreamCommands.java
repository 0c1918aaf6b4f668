package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import io.github.skywalker.examples.journey.keyspace.Watches;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that add, remove and list the entries of a stream. */
final class StreamCommands {
  private static final String NOT_AFTER_LAST =
      "ERR The ID specified in XADD is equal or smaller than the target stream top item";

  private StreamCommands() {}

  static void define(DataCommands table) {
    table.write("xadd", -5, StreamCommands::add).format3();
    table.write("xtrim", -4, StreamCommands::trim).format3();
    table.write("xdel", -3, StreamCommands::delete).format3();
    table.write("xsetid", -3, StreamCommands::setId).format3();
    table.read("xlen", 2, StreamCommands::length).format3();
    table.read("xrange", -4, call -> range(call, false)).format3();
    table.read("xrevrange", -4, call -> range(call, true)).format3();
    StreamRead.define(table);
    StreamGroupCommand.define(table);
    PendingCommands.define(table);
    StreamInfoCommand.define(table);
  }

  /** The options MAXLEN, MINID and LIMIT. */
  private static final class Trimming {
    /** The most entries that a command with "~" and without LIMIT removes. */
    private static final int DEFAULT_LIMIT = 10_000;

    private long maxLength = -1;
    private @Nullable StreamId minId;
    private boolean isApproximate;
    private long limit = -1;

    /** Parses the option at an index, and returns the index after it; the same index if none. */
    int parse(Call call, int index) {
      if (call.has(index, "limit", 1)) {
        limit = call.integer(index + 1);
        call.require(limit >= 0, "ERR The LIMIT argument must be >= 0.");
        return index + 2;
      }
      if (!call.has(index, "maxlen", 1) && !call.has(index, "minid", 1)) {
        return index;
      }
      call.require(
          !isWanted(),
          "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
      isApproximate = call.has(index + 1, "~", 1);
      int threshold = index + (isApproximate || call.has(index + 1, "=", 1) ? 2 : 1);
      if (call.has(index, "minid")) {
        minId = StreamIds.parse(call.words[threshold]);
      } else {
        maxLength = call.integer(threshold);
        call.require(maxLength >= 0, "ERR The MAXLEN argument must be >= 0.");
      }
      return threshold + 1;
    }

    private boolean isWanted() {
      return maxLength >= 0 || minId != null;
    }

    void check(Call call, boolean isRequired) {
      call.require(
          limit <= 0 || isWanted(),
          "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
      call.require(
          !isRequired || isWanted(),
          "ERR syntax error, XTRIM must be called with a trimming strategy");
      call.require(
          limit < 0 || isApproximate,
          "ERR syntax error, LIMIT cannot be used without the special ~ option");
    }

    /**
     * Returns the number of entries to remove, or throws the error reply.
     *
     * @param added the ID of an entry that is appended before the removal, or null
     */
    int count(Call call, StreamValue stream, @Nullable StreamId added) {
      long count = 0;
      if (minId != null) {
        count = stream.countBefore(minId) + (added != null && minId.isAfter(added) ? 1L : 0);
      } else if (maxLength >= 0) {
        count = Math.max(0, stream.length() + (added == null ? 0L : 1) - maxLength);
      }
      if (isApproximate) {
        count = Math.min(count, limit < 0 ? DEFAULT_LIMIT : limit == 0 ? count : limit);
        count = Math.min(count, DataLimits.SCANNED_ELEMENTS);
      }
      DataLimits.checkCount(
          count,
          DataLimits.SCANNED_ELEMENTS,
          "entries; trim the stream in several steps, for example with ~ and LIMIT");
      call.keys.countWork(count);
      return (int) count;
    }
  }

  private static void add(Call call) {
    Trimming trimming = new Trimming();
    boolean creates = true;
    int index = 2;
    for (int previous = 0; index != previous; ) {
      previous = index;
      if (call.has(index, "nomkstream")) {
        creates = false;
        index++;
      } else {
        index = trimming.parse(call, index);
      }
    }
    String wanted = index < call.size() ? call.shown(index) : "*";
    boolean hasSequence = !wanted.equals("*") && !wanted.matches("[^-]+-\\*");
    StreamId given =
        wanted.equals("*")
            ? null
            : StreamIds.parse(Bytes.of(hasSequence ? wanted : wanted.replace("-*", "-0")));
    trimming.check(call, false);
    call.arity(call.size() - index >= 3 && (call.size() - index) % 2 == 1);
    call.require(
        !hasSequence || !StreamId.ZERO.equals(given),
        "ERR The ID specified in XADD must be greater than 0-0");
    List<byte[]> words = call.from(index + 1);
    DataLimits.check("entry", StreamValue.lengthOf(words), call.keys.limits().fieldBytes());

    StreamValue stream = call.keys.stream(call.key());
    if (stream == null && !creates) {
      call.out.nil();
      return;
    }
    stream = stream == null ? call.keys.newStream() : stream;
    StreamId id = nextId(call, stream.lastId(), given, hasSequence);
    call.requireRoom(stream, call.key(), 1);
    int removed = trimming.count(call, stream, id);
    StreamIds.write(call.out, id);
    stream.append(id, words);
    stream.trim(removed);
    call.keys.update(call.key(), stream);
    call.keys.signalReady(call.key());
    call.report(EventClass.STREAM, "xadd", call.key());
    if (removed > 0) {
      call.report(EventClass.STREAM, "xtrim", call.key());
    }
  }

  private static StreamId nextId(
      Call call, StreamId last, @Nullable StreamId given, boolean hasSequence) {
    call.require(
        !last.equals(StreamId.MAX),
        "ERR The stream has exhausted the last possible ID, unable to add more items");
    if (given == null) {
      StreamId now = new StreamId(call.keys.now(), 0);
      return now.isAfter(last) ? now : last.next();
    }
    boolean continues = !hasSequence && given.millis() == last.millis();
    StreamId id = continues ? new StreamId(last.millis(), last.sequence() + 1) : given;
    call.require(id.isAfter(last), NOT_AFTER_LAST);
    return id;
  }

  private static void trim(Call call) {
    Trimming trimming = new Trimming();
    for (int index = 2; index < call.size(); ) {
      int next = trimming.parse(call, index);
      call.syntax(next > index);
      index = next;
    }
    trimming.check(call, true);
    StreamValue stream = call.keys.stream(call.key());
    int removed = stream == null ? 0 : trimming.count(call, stream, null);
    if (stream != null && removed > 0) {
      stream.trim(removed);
      call.keys.update(call.key(), stream);
      call.report(EventClass.STREAM, "xtrim", call.key());
    }
    call.out.integer(removed);
  }

  private static void delete(Call call) {
    StreamValue stream = call.keys.stream(call.key());
    int removed = 0;
    if (stream != null) {
      for (StreamId id : StreamIds.parseSorted(call, 2)) {
        removed += stream.delete(id) ? 1 : 0;
      }
      if (removed > 0) {
        call.keys.update(call.key(), stream);
        call.report(EventClass.STREAM, "xdel", call.key());
      }
    }
    call.out.integer(removed);
  }

  private static void setId(Call call) {
    StreamId id = StreamIds.parse(call.words[2]);
    long added = -1;
    StreamId maxDeleted = StreamId.ZERO;
    for (int i = 3; i < call.size(); i += 2) {
      if (call.has(i, "entriesadded", 1)) {
        added = call.integer(i + 1);
        call.require(added >= 0, "ERR entries_added must be positive");
      } else {
        call.syntax(call.has(i, "maxdeletedid", 1));
        maxDeleted = StreamIds.parse(call.words[i + 1]);
        call.require(
            !maxDeleted.isAfter(id),
            "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
      }
    }
    StreamValue stream = existing(call, call.key());
    call.require(
        stream.countUpTo(id) == stream.length(),
        "ERR The ID specified in XSETID is smaller than the target stream top item");
    call.require(
        added < 0 || added >= stream.length(),
        "ERR The entries_added specified in XSETID is smaller than the target stream length");
    stream.setCounters(
        id,
        maxDeleted.equals(StreamId.ZERO) ? stream.maxDeletedId() : maxDeleted,
        added < 0 ? stream.entriesAdded() : added);
    new Watches(call.keys).updateUnnoticed(call.key(), stream);
    call.report(EventClass.STREAM, "xsetid", call.key());
    call.out.ok();
  }

  /** Returns a stream, or throws the error reply. */
  static StreamValue existing(Call call, byte[] key) {
    StreamValue stream = call.keys.stream(key);
    if (stream == null) {
      throw new CommandException("ERR no such key");
    }
    return stream;
  }

  private static void length(Call call) {
    StreamValue stream = call.keys.stream(call.key());
    call.out.integer(stream == null ? 0 : stream.length());
  }

  private static void range(Call call, boolean isReversed) {
    StreamId first = StreamIds.rangeStart(call, isReversed ? 3 : 2);
    StreamId last = StreamIds.rangeEnd(call, isReversed ? 2 : 3);
    long limit = Long.MAX_VALUE;
    for (int i = 4; i < call.size(); i += 2) {
      call.syntax(call.has(i, "count", 1));
      limit = call.integer(i + 1);
    }
    StreamValue stream = call.keys.stream(call.key());
    if (stream == null) {
      call.out.arrayOf(0);
    } else if (limit <= 0) {
      call.out.nilArray();
    } else {
      int from = stream.countBefore(first);
      int to = stream.countUpTo(last);
      int count = (int) Math.min(limit, Math.max(0, to - from));
      StreamIds.beginEntries(call.out, count);
      for (int i = 0; i < count; i++) {
        StreamIds.write(call.out, stream.entry(isReversed ? to - 1 - i : from + i));
      }
    }
  }
}

package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the IDs in the arguments of stream commands, and writes IDs and entries to replies. */
final class StreamIds {
  private static final int LONGEST = 127;

  /** The length in a reply of an entry with an empty field and an empty value. */
  private static final int SHORTEST_ENTRY = 29;

  private static final Pattern NUMBER = Pattern.compile("\\s*\\+?[0-9]+");

  private StreamIds() {}

  /** Parses MILLIS-SEQUENCE, or MILLIS with the sequence 0; null for any other text. */
  static @Nullable StreamId tryParse(byte[] word) {
    return word.length > LONGEST ? null : tryParse(Bytes.text(word), 0);
  }

  private static @Nullable StreamId tryParse(String text, long missingSequence) {
    int dash = text.indexOf('-');
    Long millis = number(dash < 0 ? text : text.substring(0, dash));
    Long sequence = dash < 0 ? Long.valueOf(missingSequence) : number(text.substring(dash + 1));
    return millis == null || sequence == null ? null : new StreamId(millis, sequence);
  }

  private static @Nullable Long number(String text) {
    if (!NUMBER.matcher(text).matches()) {
      return null;
    }
    try {
      return Long.parseUnsignedLong(text.stripLeading());
    } catch (NumberFormatException tooLarge) {
      return null;
    }
  }

  /** Like {@link #tryParse(byte[])}, but throws the error reply. */
  static StreamId parse(byte[] word) {
    return valid(tryParse(word));
  }

  /** Parses the IDs of XACK, XCLAIM or XDEL. */
  static List<StreamId> parseAll(List<byte[]> words) {
    DataLimits.checkCount(
        words.size(), DataLimits.BATCH_ELEMENTS, "IDs; send them in several commands");
    return words.stream().map(StreamIds::parse).toList();
  }

  /** Like {@link #parseAll}, in ascending order, in which the IDs of one page follow each other. */
  static List<StreamId> parseSorted(Call call, int first) {
    List<StreamId> ids = parseAll(call.from(first));
    call.keys.countWork((long) PendingCommands.STEPS * ids.size());
    return ids.stream().sorted().toList();
  }

  /** Like {@link #parse}, and also accepts "-" for the lowest ID and "+" for the highest. */
  static StreamId parseOrExtreme(byte[] word, long missingSequence) {
    if (Call.is(word, "-") || Call.is(word, "+")) {
      return word[0] == '-' ? StreamId.ZERO : StreamId.MAX;
    }
    return valid(word.length > LONGEST ? null : tryParse(Bytes.text(word), missingSequence));
  }

  /** Returns the first ID of a range. "(" before the ID excludes it. */
  static StreamId rangeStart(Call call, int index) {
    StreamId excluded = excluded(call.words[index], 0);
    call.require(!StreamId.MAX.equals(excluded), "ERR invalid start ID for the interval");
    return excluded == null ? parseOrExtreme(call.words[index], 0) : excluded.next();
  }

  /** Returns the last ID of a range. Without a sequence, it is the last one of its millisecond. */
  static StreamId rangeEnd(Call call, int index) {
    StreamId excluded = excluded(call.words[index], -1);
    call.require(!StreamId.ZERO.equals(excluded), "ERR invalid end ID for the interval");
    return excluded == null ? parseOrExtreme(call.words[index], -1) : excluded.previous();
  }

  private static @Nullable StreamId excluded(byte[] word, long missingSequence) {
    if (word.length < 2 || word.length > LONGEST + 1 || word[0] != '(') {
      return null;
    }
    return valid(tryParse(Bytes.text(word).substring(1), missingSequence));
  }

  private static StreamId valid(@Nullable StreamId id) {
    if (id == null) {
      throw new CommandException("ERR Invalid stream ID specified as stream command argument");
    }
    return id;
  }

  static byte[] bytes(StreamId id) {
    return Bytes.of(id.toString());
  }

  static void write(Replies out, StreamId id) {
    out.bulk(bytes(id));
  }

  static void write(Replies out, StreamValue.Entry entry) {
    out.checkLimit(entry.length());
    out.arrayOf(2);
    write(out, entry.id());
    out.arrayOf(entry.wordCount());
    entry.forEachWord(out::bulk);
  }

  /** Begins an array of entries. Throws the error reply at once if they cannot fit. */
  static void beginEntries(Replies out, int count) {
    out.checkLimit((long) SHORTEST_ENTRY * count);
    out.arrayOf(count);
  }

  /** Writes an array of consecutive entries. */
  static void write(Replies out, StreamValue stream, int firstRank, int count) {
    beginEntries(out, count);
    for (int i = 0; i < count; i++) {
      write(out, stream.entry(firstRank + i));
    }
  }
}

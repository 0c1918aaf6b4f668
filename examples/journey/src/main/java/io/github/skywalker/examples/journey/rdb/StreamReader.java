package io.github.skywalker.examples.journey.rdb;

import static io.github.skywalker.examples.journey.rdb.RdbException.require;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.rdb.ValueSink.Counters;
import io.github.skywalker.examples.journey.rdb.ValueSink.Pending;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stream with its consumer groups. The entries are in nodes. A node has a base id and a
 * listpack, which begins with the numbers of live and deleted entries and with their usual fields.
 */
final class StreamReader {

  /** The most fields of an entry. XADD accepts them in one command. */
  private static final int FIELDS = 500_000;

  /** The bytes that a word adds to a command, besides its content. */
  private static final int WORD_OVERHEAD = Integer.BYTES;

  private static final int ID_BYTES = 2 * Long.BYTES;
  private static final String INVALID_NODE = "a node of a stream is invalid";

  private final RdbInput in;
  private final int type;
  private final ValueSink sink;
  private long length;
  private StreamId first = StreamId.ZERO;
  private StreamId last = StreamId.ZERO;

  /** The size of the words of the present entry. */
  private long entryBytes;

  StreamReader(RdbInput in, int type, ValueSink sink) {
    this.in = in;
    this.type = type;
    this.sink = sink;
  }

  void read() throws IOException {
    sink.begin(ValueType.STREAM);
    for (long nodes = in.count(); nodes > 0; nodes--) {
      node();
    }
    Counters counters = counters();
    sink.counters(counters);
    byte[] name = null;
    for (long groups = in.count(); groups > 0; groups--) {
      name = nameAfter(name);
      StreamId delivered = id();
      long read = type == RdbCodes.STREAM_1 ? entriesUpTo(delivered, counters) : in.number();
      require(read >= -1, "a consumer group has a negative count");
      sink.group(name, delivered, read);
      consumers(pendingEntries());
    }
    if (type >= RdbCodes.STREAM_4) {
      skipProducers(in);
    }
  }

  private void node() throws IOException {
    RdbInput key = in.openString();
    require(key.remaining() == ID_BYTES, INVALID_NODE);
    StreamId base = rawId(key);
    PackedList list = new PackedList.Listpack(in);
    long live = list.nextInteger();
    list.nextInteger(); // The deleted entries.
    entryBytes = 0;
    List<byte[]> usualFields = new ArrayList<>();
    for (long left = fieldCount(list); left > 0; left--) {
      add(usualFields, list.next());
    }
    require(list.nextInteger() == 0, INVALID_NODE);
    long before = length;
    while (list.hasNext()) {
      entry(list, base, usualFields);
    }
    require(length - before == live, INVALID_NODE);
  }

  private void entry(PackedList list, StreamId base, List<byte[]> usualFields) throws IOException {
    long start = list.count;
    long flags = list.nextInteger();
    StreamId id =
        new StreamId(base.millis() + list.nextInteger(), base.sequence() + list.nextInteger());
    boolean isUsual = (flags & RdbCodes.SAME_FIELDS) != 0;
    long fields = isUsual ? usualFields.size() : fieldCount(list);
    List<byte[]> words = new ArrayList<>();
    entryBytes = 0;
    for (int i = 0; i < fields; i++) {
      add(words, isUsual ? usualFields.get(i) : list.next());
      add(words, list.next());
    }
    long parts = list.count - start;
    require(list.nextInteger() == parts, INVALID_NODE);
    if ((flags & RdbCodes.DELETED) == 0) {
      require(id.isAfter(last), "the ids of a stream do not ascend");
      first = length++ == 0 ? id : first;
      last = id;
      sink.entry(id, words);
    } else {
      sink.deletedEntry(words);
    }
  }

  private static long fieldCount(PackedList list) throws IOException {
    long fields = list.nextInteger();
    require(fields > 0, INVALID_NODE);
    require(fields <= FIELDS, "a stream entry has more than " + FIELDS + " fields");
    return fields;
  }

  /**
   * Adds a word to an entry. Beyond the limit, the words are empty, so that they need no memory.
   */
  private void add(List<byte[]> words, byte[] word) {
    entryBytes += word.length + WORD_OVERHEAD;
    boolean fits = entryBytes <= RdbInput.ITEM_BYTES;
    if (!fits) {
      in.unsupported("a stream entry of more than " + DataLimits.VALUE_BYTES + " bytes");
    }
    words.add(fits ? word : Bytes.EMPTY);
  }

  private Counters counters() throws IOException {
    require(in.number() == length, "the length of a stream is wrong");
    StreamId lastId = id();
    require(lastId.compareTo(last) >= 0, "the last id of a stream is too low");
    if (type == RdbCodes.STREAM_1) {
      return new Counters(lastId, StreamId.ZERO, length);
    }
    id(); // The id of the first entry.
    Counters counters = new Counters(lastId, id(), in.number());
    require(counters.entriesAdded() >= length, "a stream has more entries than were added");
    return counters;
  }

  /** Counts the entries up to an id in a stream without deletions; -1 if they need a search. */
  private long entriesUpTo(StreamId id, Counters counters) {
    if (length == 0 || id.compareTo(first) < 0) {
      return 0;
    }
    return id.equals(counters.lastId()) ? length : id.equals(first) ? 1 : -1;
  }

  private List<Pending> pendingEntries() throws IOException {
    List<Pending> entries = new ArrayList<>();
    for (long left = in.count(); left > 0; left--) {
      Pending entry = new Pending(rawId(in), in.littleEndian(Long.BYTES), in.number());
      require(
          entries.isEmpty() || entries.get(entries.size() - 1).id().compareTo(entry.id()) < 0,
          "the pending entries of a group do not ascend");
      entries.add(entry);
      sink.pending(entry);
    }
    return entries;
  }

  private void consumers(List<Pending> entries) throws IOException {
    BitSet owned = new BitSet();
    byte[] name = null;
    for (long consumers = in.count(); consumers > 0; consumers--) {
      name = nameAfter(name);
      sink.consumer(name, in.littleEndian(Long.BYTES));
      in.skip(type >= RdbCodes.STREAM_3 ? Long.BYTES : 0); // The time of its last success.
      int previous = -1;
      for (long left = in.count(); left > 0; left--) {
        Pending wanted = new Pending(rawId(in), 0, 0);
        int index = Collections.binarySearch(entries, wanted, Comparator.comparing(Pending::id));
        require(index > previous && !owned.get(index), "a consumer has a wrong pending entry");
        owned.set(index);
        previous = index;
        sink.owned(entries.get(index));
      }
    }
    long released = type >= RdbCodes.STREAM_5 ? in.count() : 0;
    in.skip(released * ID_BYTES);
    require(owned.cardinality() + released == entries.size(), "a pending entry has no consumer");
    if (released > 0) {
      in.unsupported("a stream with entries that XNACK has released");
    }
  }

  /** Skips the ids with which Redis 8.6 recognizes a repeated XADD, and its settings and counts. */
  static void skipProducers(RdbInput in) throws IOException {
    in.number();
    in.number();
    for (long producers = in.count(); producers > 0; producers--) {
      in.skipString();
      for (long left = in.count(); left > 0; left--) {
        in.skipString();
        in.number();
        in.number();
      }
    }
    in.number();
    in.number();
  }

  private byte[] nameAfter(byte @Nullable [] previous) throws IOException {
    byte[] name = in.string();
    if (name.length > DataLimits.KEY_BYTES) {
      in.unsupported("a group or consumer whose name exceeds " + DataLimits.KEY_BYTES + " bytes");
    }
    require(
        previous == null || Arrays.compareUnsigned(previous, name) < 0,
        "the names of groups or consumers do not ascend");
    return name;
  }

  private StreamId id() throws IOException {
    return new StreamId(in.number(), in.number());
  }

  private static StreamId rawId(RdbInput from) throws IOException {
    return new StreamId(from.bigEndian(Long.BYTES), from.bigEndian(Long.BYTES));
  }
}

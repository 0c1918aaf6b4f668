package io.github.skywalker.examples.journey.rdb;

import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.rdb.ValueSink.Counters;
import io.github.skywalker.examples.journey.rdb.ValueSink.Pending;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a stream in the layout of Redis 7.0, which {@link StreamReader} describes. Each sequence
 * is collected separately, because its count comes first.
 */
final class StreamWriter {

  /** The limits of a node, which are the defaults of Redis. */
  private static final int NODE_ENTRIES = 100;

  private static final int NODE_BYTES = 4096;

  /** The size and the count at the beginning of a listpack, and the byte at its end. */
  private static final int LISTPACK_OVERHEAD = 7;

  private final RdbOutput nodes = new RdbOutput();
  private final RdbOutput groups = new RdbOutput();
  private final RdbOutput pending = new RdbOutput();
  private final RdbOutput consumers = new RdbOutput();
  private final RdbOutput owned = new RdbOutput();

  /** The elements of the unfinished node, without its counts. */
  private final RdbOutput node = new RdbOutput();

  private final List<byte[]> usualFields = new ArrayList<>();
  private StreamId base = StreamId.ZERO;
  private int nodeEntries;
  private long length;
  private StreamId first = StreamId.ZERO;
  private Counters counters = new Counters(StreamId.ZERO, StreamId.ZERO, 0);

  long size() {
    return (long) nodes.bytes().size()
        + node.bytes().size()
        + groups.bytes().size()
        + pending.bytes().size()
        + consumers.bytes().size()
        + owned.bytes().size();
  }

  void entry(StreamId id, List<byte[]> words) {
    first = length++ == 0 ? id : first;
    if (nodeEntries++ == 0) {
      beginNode(id, words);
    }
    boolean isUsual = words.size() == 2 * usualFields.size();
    for (int i = 0; isUsual && i < usualFields.size(); i++) {
      isUsual = Arrays.equals(words.get(2 * i), usualFields.get(i));
    }
    long start = node.items();
    integer(node, isUsual ? RdbCodes.SAME_FIELDS : 0);
    integer(node, id.millis() - base.millis());
    integer(node, id.sequence() - base.sequence());
    if (!isUsual) {
      integer(node, words.size() / 2);
    }
    for (int i = isUsual ? 1 : 0; i < words.size(); i += isUsual ? 2 : 1) {
      string(node, words.get(i));
    }
    integer(node, node.items() - start);
    if (nodeEntries == NODE_ENTRIES || node.bytes().size() >= NODE_BYTES) {
      endNode();
    }
  }

  private void beginNode(StreamId id, List<byte[]> words) {
    base = id;
    integer(node, words.size() / 2);
    for (int i = 0; i < words.size(); i += 2) {
      usualFields.add(words.get(i));
      string(node, words.get(i));
    }
    integer(node, 0);
  }

  private void endNode() {
    RdbOutput counts = new RdbOutput();
    integer(counts, nodeEntries);
    integer(counts, 0); // The deleted entries.
    int size = LISTPACK_OVERHEAD + counts.bytes().size() + node.bytes().size();
    nodes.item().number(2L * Long.BYTES).rawId(base).number(size).littleEndian(size, 4);
    nodes.littleEndian(Math.min(counts.items() + node.items(), PackedList.UNCOUNTED), 2);
    nodes.take(counts).take(node).unsignedByte(PackedList.END);
    usualFields.clear();
    nodeEntries = 0;
  }

  private static void integer(RdbOutput listpack, long value) {
    listpack.item();
    if (value >>> 7 == 0) {
      listpack.unsignedByte((int) value).unsignedByte(1);
    } else if (value == (short) value) {
      listpack.unsignedByte(0xf1).littleEndian(value, 2).unsignedByte(3);
    } else {
      listpack.unsignedByte(0xf4).littleEndian(value, 8).unsignedByte(9);
    }
  }

  private static void string(RdbOutput listpack, byte[] value) {
    int start = listpack.item().bytes().size();
    if (value.length < 1 << 6) {
      listpack.unsignedByte(0x80 | value.length);
    } else if (value.length < 1 << 12) {
      listpack.bigEndian(0xe000 | value.length, 2);
    } else {
      listpack.unsignedByte(0xf0).littleEndian(value.length, 4);
    }
    int size = listpack.raw(value).bytes().size() - start;
    // The size has 7 bits in each byte. Redis needs another byte for the highest values of 14 and
    // of 21 bits.
    int shift = size < 1 << 7 ? 0 : size < (1 << 14) - 1 ? 7 : size < (1 << 21) - 1 ? 14 : 21;
    listpack.unsignedByte(size >>> shift);
    for (shift -= 7; shift >= 0; shift -= 7) {
      listpack.unsignedByte(0x80 | (size >>> shift));
    }
  }

  void counters(Counters ofStream) {
    counters = ofStream;
  }

  void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    endGroup();
    groups.item().string(name).id(lastDelivered).number(entriesRead);
  }

  void pending(Pending entry) {
    pending.item().rawId(entry.id()).littleEndian(entry.deliveryTime(), Long.BYTES);
    pending.number(entry.deliveries());
  }

  void consumer(byte[] name, long seenTime) {
    endConsumer();
    consumers.item().string(name).littleEndian(seenTime, Long.BYTES);
  }

  void owned(Pending entry) {
    owned.item().rawId(entry.id());
  }

  private void endConsumer() {
    if (consumers.items() > 0) {
      consumers.takeCounted(owned);
    }
  }

  private void endGroup() {
    if (groups.items() > 0) {
      endConsumer();
      groups.takeCounted(pending).takeCounted(consumers);
    }
  }

  void finish(RdbOutput out) {
    if (nodeEntries > 0) {
      endNode();
    }
    endGroup();
    out.takeCounted(nodes).number(length).id(counters.lastId()).id(first);
    out.id(counters.maxDeletedId()).number(counters.entriesAdded()).takeCounted(groups);
  }
}

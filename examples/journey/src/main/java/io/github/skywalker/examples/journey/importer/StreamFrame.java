package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.rdb.PayloadWriter;
import io.github.skywalker.examples.journey.rdb.ValueSink;
import io.github.skywalker.examples.journey.rdb.ValueSink.Pending;
import java.util.Arrays;

/**
 * The payload of a large stream without its entries: its groups, its consumers, and as many pending
 * entries as fit. Unlike XCLAIM, RESTORE can also make an entry pending that the stream has
 * removed. Those are usually the oldest ones.
 */
final class StreamFrame implements ValueSink {

  /** A pending entry needs up to 49 bytes, and a payload has at most 15 MiB. */
  private static final int PENDING_ENTRIES = 250_000;

  private final PayloadWriter writer = new PayloadWriter(bytes -> {});
  private byte[] group = Bytes.EMPTY;
  private int entries;

  /** The group and the id of the last pending entry that is included. */
  private byte[] lastGroup = Bytes.EMPTY;

  private StreamId lastId = StreamId.ZERO;

  @Override
  public void begin(ValueType type) {
    writer.begin(type);
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    group = name;
    writer.group(name, lastDelivered, entriesRead);
  }

  @Override
  public void pending(Pending entry) {
    if (entries < PENDING_ENTRIES) {
      entries++;
      lastGroup = group;
      lastId = entry.id();
      writer.pending(entry);
    }
  }

  @Override
  public void consumer(byte[] name, long seenTime) {
    writer.consumer(name, seenTime);
  }

  @Override
  public void owned(Pending entry) {
    if (has(group, entry)) {
      writer.owned(entry);
    }
  }

  /** Returns whether the payload has a pending entry of a group. */
  boolean has(byte[] groupName, Pending entry) {
    int order = Arrays.compareUnsigned(groupName, lastGroup);
    return order < 0 || (order == 0 && !entry.id().isAfter(lastId));
  }

  byte[] payload() {
    return writer.toArray();
  }
}

package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ConsumerGroup;
import io.github.skywalker.examples.journey.keyspace.Container;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.rdb.RdbException;
import io.github.skywalker.examples.journey.rdb.ValueSink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the value of a RESTORE, without a key. */
final class RestoredValue implements ValueSink {

  private final Keyspace keys;
  private ValueType type = ValueType.NONE;
  private @Nullable Container value;
  private @Nullable ConsumerGroup group;
  private ConsumerGroup.@Nullable Member consumer;

  RestoredValue(Keyspace keys) {
    this.keys = keys;
  }

  @Override
  public void begin(ValueType ofValue) {
    type = ofValue;
    value =
        switch (type) {
          case STRING -> keys.newString(Bytes.EMPTY);
          case LIST -> keys.newList();
          case STREAM -> keys.newStream();
          default -> keys.newTable(type);
        };
  }

  @Override
  public void piece(byte[] piece) {
    StringValue string = (StringValue) requireNonNull(value);
    int offset = string.size();
    string.pad(offset + piece.length);
    string.write(offset, piece);
  }

  @Override
  public void element(byte[] element) throws RdbException {
    if (value instanceof ListValue list) {
      list.push(false, element);
    } else {
      requireNew(table().add(element));
    }
  }

  @Override
  public void field(byte[] name, byte[] content) throws RdbException {
    requireNew(table().put(name, content));
  }

  @Override
  public void member(byte[] name, double score) throws RdbException {
    int before = table().size();
    table().score(name, score);
    requireNew(table().size() > before);
  }

  private static void requireNew(boolean isNew) throws RdbException {
    if (!isNew) {
      throw RdbException.repeatedMember();
    }
  }

  @Override
  public void entry(StreamId id, List<byte[]> words) {
    stream().append(id, words);
  }

  @Override
  public void counters(Counters counters) {
    stream().setCounters(counters.lastId(), counters.maxDeletedId(), counters.entriesAdded());
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    group = stream().addGroup(name, lastDelivered, entriesRead);
  }

  @Override
  public void consumer(byte[] name, long seenTime) {
    consumer = requireNonNull(group).addConsumer(name, seenTime);
  }

  @Override
  public void owned(Pending entry) {
    requireNonNull(group)
        .assign(entry.id(), requireNonNull(consumer), entry.deliveryTime(), entry.deliveries());
  }

  private MemberTable table() {
    return (MemberTable) requireNonNull(value);
  }

  private StreamValue stream() {
    return (StreamValue) requireNonNull(value);
  }

  /** Returns the value. */
  Container finish() throws RdbException {
    Container built = requireNonNull(value);
    if (built.size() == 0 && type != ValueType.STRING) {
      throw new RdbException("the collection is empty");
    }
    return built;
  }
}

package io.github.skywalker.examples.journey.rdb;

import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.io.IOException;
import java.util.List;

/**
 * Receives one value in parts. The arrays belong to the sink afterwards, and must not be modified.
 * By default, a part is ignored.
 *
 * <p>A stream has its entries, then its counters, then its groups in the order of their names. A
 * group is followed by its pending entries and then by its consumers, in the order of their names.
 * A consumer is followed by the pending entries that it owns.
 */
public interface ValueSink {

  /** The ids and the count that a stream keeps besides its entries. */
  record Counters(StreamId lastId, StreamId maxDeletedId, long entriesAdded) {}

  /** An entry that was delivered to a consumer, and is not acknowledged. */
  record Pending(StreamId id, long deliveryTime, long deliveries) {}

  default void begin(ValueType type) throws IOException {}

  /** Receives the next bytes of a string. An empty string has one empty piece. */
  default void piece(byte[] bytes) throws IOException {}

  /** Receives an element of a list, or a member of a set. */
  default void element(byte[] element) throws IOException {}

  default void field(byte[] name, byte[] value) throws IOException {}

  default void member(byte[] name, double score) throws IOException {}

  /** Receives an entry of a stream, with alternating fields and values. */
  default void entry(StreamId id, List<byte[]> words) throws IOException {}

  /** Notes an entry that a node of a stream still contains after its deletion. */
  default void deletedEntry(List<byte[]> words) throws IOException {}

  default void counters(Counters counters) throws IOException {}

  /** Receives a consumer group. {@code entriesRead} is -1 if it is unknown. */
  default void group(byte[] name, StreamId lastDelivered, long entriesRead) throws IOException {}

  default void pending(Pending entry) throws IOException {}

  default void consumer(byte[] name, long seenTime) throws IOException {}

  default void owned(Pending entry) throws IOException {}
}

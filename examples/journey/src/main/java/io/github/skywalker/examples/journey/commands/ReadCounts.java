package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.ConsumerGroup;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;

/**
 * Derives how many entries a consumer group has read, and how many it has still to read. Deleted
 * entries can make both numbers {@link ConsumerGroup#UNKNOWN}.
 */
final class ReadCounts {
  private final StreamValue stream;
  private final StreamId firstId;

  /** The entries of the stream must not change while this object is used. */
  ReadCounts(StreamValue stream) {
    this.stream = stream;
    this.firstId = stream.firstId();
  }

  /** Returns the number of read entries of a group after it has read one more. */
  long afterReading(StreamId id, long readBefore) {
    if (readBefore != ConsumerGroup.UNKNOWN && !hasGapFrom(id)) {
      return readBefore + 1;
    }
    return stream.entriesAdded() == 0 ? readBefore : addedUpTo(id);
  }

  /** Writes the number of entries that a group has not read, or a null. */
  void writeLag(Replies out, ConsumerGroup group) {
    long read = group.entriesRead();
    StreamId position = group.lastDelivered();
    if (stream.entriesAdded() == 0 || read == ConsumerGroup.UNKNOWN || hasGapFrom(position)) {
      read = addedUpTo(position);
    }
    if (read == ConsumerGroup.UNKNOWN) {
      out.nil();
    } else {
      out.integer(stream.entriesAdded() - read);
    }
  }

  private boolean hasGap() {
    StreamId deleted = stream.maxDeletedId();
    return !deleted.equals(StreamId.ZERO) && !firstId.isAfter(deleted);
  }

  private boolean hasGapFrom(StreamId id) {
    return stream.length() > 0 && hasGap() && !id.isAfter(stream.maxDeletedId());
  }

  /** Counts the entries that were ever added up to an ID. Only the ends of a stream tell that. */
  private long addedUpTo(StreamId id) {
    long added = stream.entriesAdded();
    if (added == 0) {
      return 0;
    }
    if (id.isAfter(stream.lastId())) {
      return ConsumerGroup.UNKNOWN;
    }
    if (stream.length() == 0 || id.equals(stream.lastId())) {
      return added;
    }
    if (hasGap() || id.isAfter(firstId)) {
      return ConsumerGroup.UNKNOWN;
    }
    return added - stream.length() + (id.equals(firstId) ? 1 : 0);
  }
}

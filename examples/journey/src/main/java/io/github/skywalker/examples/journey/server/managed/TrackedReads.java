package io.github.skywalker.examples.journey.server.managed;

import com.google.common.hash.Hashing;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.store.GroupEvents;
import io.github.skywalker.examples.journey.store.KeyChanges;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Puts the reads of tracking clients in order with the events of one group. The reply to a read and
 * the events come by different routes. A read that is ahead of the delivered events waits for them,
 * so that an earlier change does not end its tracking. A read that is behind them is invalidated if
 * they have changed its key. Guarded by its {@link EventDelivery}.
 */
final class TrackedReads {

  /** Further keys are invalidated instead of waiting. */
  private static final int MAX_WAITING_BYTES = 1 << 20;

  /** The memory of a waiting read besides its key. */
  private static final int READ_BYTES = 64;

  /** Keys that share a bucket can cause an unnecessary message. */
  private static final int BUCKETS = 4096;

  private record Read(long position, long reader, Bytes key) {
    int bytes() {
      return READ_BYTES + key.array().length;
    }
  }

  private final Audience audience;
  private final Queue<Read> waiting = new PriorityQueue<>(Comparator.comparingLong(Read::position));
  private int waitingBytes;

  /** The position of the last change in each bucket of keys; null before the first change. */
  private long @Nullable [] changedAt;

  private long flushedAt;

  /** The position up to which the events are delivered. */
  private long delivered;

  TrackedReads(Audience audience) {
    this.audience = audience;
  }

  private static int bucket(byte[] key) {
    return Hashing.murmur3_32_fixed().hashBytes(key).asInt() & (BUCKETS - 1);
  }

  /** Takes a read at a position. */
  void add(byte[] key, long reader, long position) {
    Read read = new Read(position, reader, new Bytes(key));
    if (flushedAt > position || (changedAt != null && changedAt[bucket(key)] > position)) {
      audience.invalidate(key, reader);
    } else if (position <= delivered) {
      audience.read(key, reader);
    } else if (waitingBytes + read.bytes() > MAX_WAITING_BYTES) {
      audience.invalidate(key, reader);
    } else {
      waiting.add(read);
      waitingBytes += read.bytes();
    }
  }

  /** Begins to track the reads up to a position, because the events up to it are delivered. */
  void reach(long position) {
    delivered = Math.max(delivered, position);
    while (!waiting.isEmpty() && waiting.element().position() <= position) {
      Read read = waiting.remove();
      waitingBytes -= read.bytes();
      audience.read(read.key().array(), read.reader());
    }
  }

  /** Like {@link #reach}, without the events. The key of an earlier read may have changed. */
  void skip(long position) {
    reach(position);
    flushedAt = Math.max(flushedAt, position);
  }

  /** Delivers an event of the kind {@link GroupEvents.Kind#CHANGES}. */
  void changed(GroupEvents.Event event) {
    long[] positions = changedAt == null ? new long[BUCKETS] : changedAt;
    changedAt = positions;
    reach(event.position() - 1);
    KeyChanges.decode(
        event.message(),
        new KeyChanges.Receiver() {
          @Override
          public void changed(byte[] key, long writer) {
            positions[bucket(key)] = event.position();
            audience.changed(key, writer);
          }

          @Override
          public void read(byte[] key, long reader) {
            audience.read(key, reader);
          }
        });
  }

  /** Delivers a change of any keys at a position. */
  void flushed(long position) {
    reach(position - 1);
    flushedAt = Math.max(flushedAt, position);
    audience.invalidateAll();
  }
}

package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.Validity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The feed of a replica that a test drives without a node. */
public final class EmittedEvents implements Effects {

  private final List<FeedEvent> events = new ArrayList<>();

  /** Executes a value as the next instance, and returns its output. */
  public byte[] execute(ManagedReplica replica, byte[] value, long millis, int version)
      throws IOException {
    return (byte[])
        replica.execute(
            new Execution(
                replica.id(),
                replica.executedUpTo() + 1,
                1,
                ByteBuffer.wrap(value).asReadOnlyBuffer(),
                Instant.ofEpochMilli(millis),
                version,
                false,
                this,
                Optional.empty(),
                Optional.empty(),
                Validity.UNCHECKED,
                /* format= */ 9));
  }

  public FeedPosition end() {
    return events.isEmpty() ? FeedPosition.START : events.get(events.size() - 1).position();
  }

  public List<FeedEvent> after(FeedPosition position) {
    return List.copyOf(events.subList((int) position.number(), events.size()));
  }

  @Override
  public void emit(byte[] key, byte[] value) {
    assertTrue(key.length + value.length <= MAX_EVENT_BYTES);
    long checksum =
        Hashing.murmur3_128()
            .newHasher()
            .putLong(end().checksum())
            .putBytes(key)
            .putBytes(value)
            .hash()
            .asLong();
    events.add(
        new FeedEvent(
            "", new FeedPosition(events.size() + 1L, checksum), 0, Instant.EPOCH, key, value));
  }

  @Override
  public boolean send(String group, byte[] command, int requiredVersion) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int savepoint() {
    return events.size();
  }

  @Override
  public void rollBack(int savepoint) {
    events.subList(savepoint, events.size()).clear();
  }
}

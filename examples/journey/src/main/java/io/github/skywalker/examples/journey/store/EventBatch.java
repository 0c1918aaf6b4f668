package io.github.skywalker.examples.journey.store;

import io.github.skywalker.api.Effects;
import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.store.GroupEvents.Event;
import io.github.skywalker.examples.journey.store.GroupEvents.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events of one topic in one instance, as the feed of a group carries them. A message can
 * exceed {@link Effects#MAX_EVENT_BYTES}, so a batch consists of pieces. The key of a piece has the
 * prefix of the topic, and tells whether the piece is the last one.
 *
 * <p>The feed is replicated state. A change of the events or their encoding needs a new {@link
 * ManagedReplica#version}.
 *
 * @param upTo the position after the instance; see {@link GroupEvents}
 * @param isComplete false if the events were dropped because of their size
 */
public record EventBatch(long upTo, boolean isComplete, List<Event> events) {

  private static final int PIECE_BYTES = 256 << 10;
  private static final byte MORE = '+';
  private static final byte LAST = '.';

  /** The index of a kind is its code. */
  private static final List<Kind> KINDS =
      List.of(Kind.MESSAGE, Kind.SHARD_MESSAGE, Kind.READY, Kind.FLUSHED, Kind.CHANGES);

  /** Joins the pieces of one topic. Not thread-safe. */
  public static final class Reader {
    private ByteChunks pieces = new ByteChunks();

    /** Takes the next event of the feed. Returns the batch that it completes, or null. */
    public @Nullable EventBatch add(byte[] key, byte[] value) {
      if (key[1] == LAST && pieces.size() == 0) {
        return decode(value);
      }
      pieces.put(value, 0, value.length);
      if (key[1] == MORE) {
        return null;
      }
      byte[] whole = pieces.read(0, pieces.size());
      pieces = new ByteChunks();
      return decode(whole);
    }
  }

  /** Returns the events of one topic in an instance that has reached a position. */
  static EventBatch of(InstanceEvents.Sorted events, EventTopic topic, long upTo) {
    InstanceEvents.Sort sort = topic == EventTopic.MESSAGES ? events.messages() : events.keys();
    List<Event> own = new ArrayList<>(0);
    for (Event event : sort.events()) {
      if (topic.includes(event.kind())) {
        own.add(event);
      }
    }
    return new EventBatch(upTo, sort.isComplete(), own);
  }

  /** Whether the feed needs this batch. */
  boolean isEmitted(EventTopic topic) {
    // Tracked reads wait until the changed keys reach their position, also without a change.
    return !events.isEmpty() || !isComplete || topic == EventTopic.CHANGED_KEYS;
  }

  void emit(EventTopic topic, Effects to) {
    ByteChunks bytes = new ByteChunks();
    Encoding.put(bytes, upTo);
    bytes.put((byte) (isComplete ? 1 : 0));
    for (Event event : events) {
      bytes.put((byte) KINDS.indexOf(event.kind()));
      Encoding.put(bytes, event.name(), event.name().length);
      Encoding.put(bytes, event.message(), event.message().length);
    }
    for (int from = 0; from < bytes.size(); from += PIECE_BYTES) {
      int end = Math.min(from + PIECE_BYTES, bytes.size());
      to.emit(
          new byte[] {topic.prefix()[0], end == bytes.size() ? LAST : MORE}, bytes.read(from, end));
      bytes.freeBefore(end);
    }
  }

  private static EventBatch decode(byte[] encoded) {
    ByteBuffer from = ByteBuffer.wrap(encoded);
    long upTo = from.getLong();
    boolean isComplete = from.get() == 1;
    List<Event> events = new ArrayList<>();
    while (from.hasRemaining()) {
      events.add(new Event(upTo, KINDS.get(from.get()), Encoding.get(from), Encoding.get(from)));
    }
    return new EventBatch(upTo, isComplete, events);
  }
}

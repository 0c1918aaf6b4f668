package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.store.EventBatch;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.GroupEvents;
import java.util.List;
import java.util.function.Consumer;

/** Passes the events of one group to the clients of this server. Thread: any. */
final class EventDelivery {

  private final Audience audience;
  private final Consumer<GroupEvents.Event> messages;

  /** Guarded by {@code this}. */
  private final TrackedReads reads;

  EventDelivery(Audience audience, Consumer<GroupEvents.Event> messages) {
    this.messages = messages;
    this.audience = audience;
    this.reads = new TrackedReads(audience);
  }

  boolean isWanted(EventTopic topic) {
    return audience.wants(topic);
  }

  /** Delivers the next events of a topic. */
  synchronized void deliver(EventTopic topic, EventBatch batch) {
    if (!batch.isComplete()) {
      lost(topic, batch.upTo());
    }
    for (GroupEvents.Event event : batch.events()) {
      switch (event.kind()) {
        case MESSAGE, SHARD_MESSAGE -> messages.accept(event);
        case READY -> audience.keyReady(event.name());
        case CHANGES -> reads.changed(event);
        case FLUSHED -> lost(topic, event.position());
        case REPORT, EXPIRED -> throw new IllegalArgumentException(event.kind() + " has no topic");
      }
    }
    if (topic == EventTopic.CHANGED_KEYS) {
      reads.reach(batch.upTo());
    }
  }

  /** Notes that the events of a topic up to a position are not delivered. */
  synchronized void skip(EventTopic topic, long position) {
    if (topic == EventTopic.CHANGED_KEYS) {
      reads.skip(position);
    }
  }

  /** Tells the clients that unknown events of a topic have occurred up to a position. */
  synchronized void lost(EventTopic topic, long position) {
    switch (topic) {
      case MESSAGES -> audience.messagesLost();
      case READY_KEYS -> audience.allKeysReady();
      case CHANGED_KEYS -> reads.flushed(position);
    }
  }

  /** Tracks the keys that a client has read at a position. */
  synchronized void track(List<byte[]> keys, long reader, long position) {
    keys.forEach(key -> reads.add(key, reader, position));
  }
}

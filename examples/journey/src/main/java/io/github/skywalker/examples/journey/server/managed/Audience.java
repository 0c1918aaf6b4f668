package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.store.GroupEvents;
import java.util.Set;

/** The clients of this server that wait for events of the groups. Thread: any. */
public interface Audience {

  /** The events that a client needs at present. A client must count before it relies on them. */
  Set<GroupEvents.Kind> wanted();

  /** Receives the events. It must not block. */
  KeyspaceListener listener();

  /** Called when no replica has messages any more that this server has not delivered. */
  void messagesLost();

  /** Returns the number of subscribers on this server that receive a message on a channel. */
  int receivers(byte[] channel, boolean isSharded);
}

package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.GroupEvents;
import io.github.skywalker.examples.journey.store.KeyChanges;
import java.util.Set;

/**
 * The clients of this server, as the receivers of the events of the groups. A client is named by
 * its id in proposals. Thread: any.
 */
public interface Audience extends KeyChanges.Receiver {

  /** The events that a client needs at present. A client must count before it relies on them. */
  Set<GroupEvents.Kind> wanted();

  /** Receives the events. It must not block. */
  KeyspaceListener listener();

  /** Called when no replica has messages any more that this server has not delivered. */
  void messagesLost();

  /** Returns the number of subscribers on this server that receive a message on a channel. */
  int receivers(byte[] channel, boolean isSharded);

  /** Returns {@link CommandReport#serverOf} for the clients of this server. */
  long server();

  /** Returns the receiver of the statistics. */
  CommandReport.Receiver statistics();

  /** Counts expired keys that a group has removed. */
  void expired(long keys);

  /** Whether the keys that the present command of a client reads must be tracked. */
  boolean tracks(long client);

  /** Tells a client that a key which it has read may have changed, without tracking that key. */
  void invalidate(byte[] key, long reader);
}

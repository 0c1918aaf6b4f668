package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.KeyChanges;

/**
 * The clients of this server, as the receivers of the events of the groups. A client is named by
 * its id in proposals. Thread: any. No method blocks.
 */
public interface Audience extends KeyChanges.Receiver {

  /**
   * Whether a client needs a topic at present. A client must count before it relies on the events.
   */
  boolean wants(EventTopic topic);

  /** Passes a message to the subscribers. */
  void published(byte[] channel, byte[] message, boolean isSharded);

  /** Lets the clients that wait for a key try again. */
  void keyReady(byte[] key);

  /** Lets all blocked clients try again. */
  void allKeysReady();

  /** Tells all tracking clients to empty their caches. */
  void invalidateAll();

  /** Called when no replica has messages any more that this server has not delivered. */
  void messagesLost();

  /**
   * Called when a group was recovered, and may have lost changes. The watched keys, cursors, caches
   * and messages of the clients may then belong to a history that no longer exists.
   */
  void rolledBack();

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

  /**
   * Returns a client of this server; {@link CommandClient#NONE} if it has left, or belongs to
   * another server.
   */
  CommandClient caller(long id);
}

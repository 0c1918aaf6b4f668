package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.store.EventBatch;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import java.util.Map;

/**
 * Passes the results of the replicas on this server to its clients, without the delay of a feed or
 * a question. Thread: apply loop.
 *
 * @param watches by the ids of their groups
 */
record OwnReplicas(Map<Integer, GroupWatch> watches, Audience audience)
    implements ManagedReplica.Listener {

  @Override
  public CommandClient caller(long id) {
    return audience.caller(id);
  }

  @Override
  public void emitted(int id, EventTopic topic, long previous, EventBatch batch) {
    GroupWatch watch = watches.get(id);
    if (watch != null) {
      watch.emitted(topic, previous, batch);
    }
  }

  @Override
  public void executed(ManagedReplica replica, boolean hasStatistics) {
    GroupWatch watch = watches.get(replica.id());
    if (watch != null) {
      watch.executed(replica, hasStatistics);
    }
  }
}

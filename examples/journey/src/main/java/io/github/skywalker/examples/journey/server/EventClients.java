package io.github.skywalker.examples.journey.server;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.server.managed.Audience;
import io.github.skywalker.examples.journey.store.GroupEvents;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The subscribers and blocked clients of a server in a managed cluster. Thread: any. */
record EventClients(Services services) implements Audience {

  @Override
  public Set<GroupEvents.Kind> wanted() {
    Set<GroupEvents.Kind> kinds = EnumSet.noneOf(GroupEvents.Kind.class);
    if (requireNonNull(services.groups.managed()).expectsSubscriber()
        || !services.subscriptions.isEmpty()) {
      Collections.addAll(kinds, GroupEvents.Kind.MESSAGE, GroupEvents.Kind.SHARD_MESSAGE);
    }
    if (!services.blocked.isEmpty()) {
      Collections.addAll(kinds, GroupEvents.Kind.READY, GroupEvents.Kind.FLUSHED);
    }
    return kinds;
  }

  @Override
  public KeyspaceListener listener() {
    return services;
  }

  @Override
  public void messagesLost() {
    services.subscriptions.messagesLost();
  }

  @Override
  public int receivers(byte[] channel, boolean isSharded) {
    return services.subscriptions.receivers(channel, isSharded);
  }
}

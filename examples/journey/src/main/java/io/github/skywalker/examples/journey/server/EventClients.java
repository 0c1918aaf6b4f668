package io.github.skywalker.examples.journey.server;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.server.managed.Audience;
import io.github.skywalker.examples.journey.server.statistics.Statistics;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.GroupEvents;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The clients of a server in a managed cluster. Thread: any. */
record EventClients(Services services) implements Audience, CommandReport.Receiver {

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
    if (services.clients.tracking().clientCount() > 0) {
      Collections.addAll(kinds, GroupEvents.Kind.CHANGES, GroupEvents.Kind.FLUSHED);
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

  @Override
  public boolean tracks(long client) {
    ClientActivity own = services.callers.get(client);
    return own != null && own.tracker().tracksReads();
  }

  @Override
  public void read(byte[] key, long reader) {
    ClientActivity own = services.callers.get(reader);
    if (own != null) {
      own.tracker().hasRead(key);
    }
  }

  @Override
  public void invalidate(byte[] key, long reader) {
    ClientActivity own = services.callers.get(reader);
    if (own != null) {
      own.tracker().invalidate(key);
    }
  }

  @Override
  public void changed(byte[] key, long writer) {
    services.changed(key, services.caller(writer));
  }

  @Override
  public long server() {
    return services.clients.server();
  }

  @Override
  public CommandReport.Receiver statistics() {
    return this;
  }

  @Override
  public void expired(long keys) {
    services.statistics.add(Statistics.Counter.EXPIRED_KEYS, keys);
  }

  @Override
  public void lookedUp(int hits, int misses) {
    services.statistics.lookedUp(hits, misses);
  }

  @Override
  public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
    services.statistics.executed(name, words, nanos, hasFailed);
  }

  @Override
  public void wasSlow(long client, byte[][] words, long nanos) {
    ClientActivity own = services.callers.get(client);
    Services.ClientName sender = own == null ? services.departed.getIfPresent(client) : own.name();
    services.slowLog.add(
        words, nanos, sender == null ? "" : sender.address(), sender == null ? "" : sender.name());
  }
}

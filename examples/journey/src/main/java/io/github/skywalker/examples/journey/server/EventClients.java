package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.server.managed.Audience;
import io.github.skywalker.examples.journey.server.statistics.Statistics;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.EventTopic;

/** The clients of a server in a managed cluster. Thread: any. */
record EventClients(Services services) implements Audience, CommandReport.Receiver {

  @Override
  public boolean wants(EventTopic topic) {
    return switch (topic) {
      case MESSAGES -> !services.subscriptions.isEmpty();
      case READY_KEYS -> !services.blocked.isEmpty();
      case CHANGED_KEYS -> services.clients.tracking().clientCount() > 0;
    };
  }

  @Override
  public void published(byte[] channel, byte[] message, boolean isSharded) {
    services.subscriptions.publish(channel, message, isSharded);
  }

  @Override
  public void keyReady(byte[] key) {
    services.blocked.keyReady(key);
  }

  @Override
  public void allKeysReady() {
    services.blocked.allKeysReady();
  }

  @Override
  public void invalidateAll() {
    services.clients.tracking().invalidateAll();
  }

  @Override
  public void messagesLost() {
    services.subscriptions.messagesLost();
  }

  @Override
  public void rolledBack() {
    services.clients.closeAllButOperators();
  }

  @Override
  public boolean tracks(long client) {
    ClientActivity own = wants(EventTopic.CHANGED_KEYS) ? services.callers.get(client) : null;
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

  @Override
  public CommandClient caller(long id) {
    return services.caller(id);
  }
}

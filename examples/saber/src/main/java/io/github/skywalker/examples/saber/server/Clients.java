package io.github.skywalker.examples.saber.server;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.RateLimiter;
import io.github.skywalker.examples.saber.machine.LocalClients;
import io.github.skywalker.examples.saber.tree.Znode;
import io.github.skywalker.examples.service.net.Addresses;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All clients of this server process. Guarded by the monitor of {@code SaberMachine}. */
final class Clients implements LocalClients {

  private static final Logger LOG = LoggerFactory.getLogger(Clients.class);

  /** The memory for unsent output. All clients with a large backlog share it. */
  private static final long BACKLOG_BYTES =
      Math.min(Runtime.getRuntime().maxMemory() / 8, 256 << 20);

  private static final int LARGE_BACKLOG_BYTES = 2 << 20;

  /**
   * The id of this server process. It is random, so that the connection ids derived from it differ
   * between servers and between restarts.
   */
  private final long process = new SecureRandom().nextLong();

  private final Map<Long, Client> byId = new LinkedHashMap<>();
  private final Multiset<InetAddress> hosts = HashMultiset.create();
  private final Watches watches = new Watches();
  private final Traffic traffic = new Traffic(null);
  private final RateLimiter warnings = RateLimiter.create(5);
  private final Set<Client> backlogged = new HashSet<>();
  private long lastId = process;
  private final long start = System.nanoTime();

  long process() {
    return process;
  }

  /** The time since the start of this server. Thread: any. */
  long ageMillis() {
    return (System.nanoTime() - start) / 1_000_000;
  }

  long nextId() {
    return ++lastId;
  }

  Watches watches() {
    return watches;
  }

  Traffic traffic() {
    return traffic;
  }

  /** Returns a copy, so the caller can close clients while it iterates. */
  List<Client> all() {
    return new ArrayList<>(byId.values());
  }

  void add(Client client, int maxPerHost) {
    byId.put(client.id(), client);
    int others = hosts.add(client.address().getAddress(), 1);
    if (maxPerHost > 0 && others >= maxPerHost) {
      traffic.countRejection();
      client.expel("its host has " + others + " connections (maxClientCnxns)");
    }
  }

  void remove(Client client) {
    byId.remove(client.id());
    hosts.remove(client.address().getAddress());
    backlogged.remove(client);
    watches.removeAll(client);
  }

  /** Whether the unsent output of a client is within its share of the memory. */
  boolean allowsOutput(Client client) {
    long backlog = client.outbox().backlog();
    if (backlog < LARGE_BACKLOG_BYTES) {
      return true;
    }
    backlogged.add(client);
    if (backlog > BACKLOG_BYTES / backlogged.size()) {
      backlogged.removeIf(other -> other.outbox().backlog() < LARGE_BACKLOG_BYTES);
    }
    return backlog * backlogged.size() <= BACKLOG_BYTES;
  }

  /** Logs why a client is disconnected, at most five times a second. Thread: any. */
  void warn(Client client, String reason) {
    if (warnings.tryAcquire()) {
      LOG.warn("Closing the connection of {}: {}", Addresses.show(client.address()), reason);
    }
  }

  @Override
  public @Nullable Client find(long connection) {
    return byId.get(connection);
  }

  @Override
  public void changed(EventType type, Znode node, long zxid) {
    watches.fire(type, node, zxid);
  }

  @Override
  public void closeAll(String reason) {
    all().forEach(client -> client.close(reason));
  }
}

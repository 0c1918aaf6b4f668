package io.github.skywalker.examples.journey.server.session;

import io.github.skywalker.examples.journey.server.tracking.Tracker;
import io.github.skywalker.examples.journey.server.tracking.Tracking;
import io.github.skywalker.examples.journey.server.wire.Limits;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.netty.channel.Channel;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The clients that are connected, and the memory that they use together. Thread: any. */
public final class Clients {

  /** With these bits for the node and the connection, an id is still exact in JavaScript. */
  private static final int NODE_BITS = 17;

  private static final int CONNECTION_BITS = 36;

  private final ClientOptions options;

  /**
   * The ids of this server begin above this number. So a server refuses the id of a client of
   * another one, and does not send the invalidations of REDIRECT to a stranger.
   */
  private final long firstId;

  private final AtomicLong lastId = new AtomicLong();
  private final ConcurrentSkipListMap<Long, ClientState> byId = new ConcurrentSkipListMap<>();
  private final AtomicLong unansweredBytes = new AtomicLong();
  private final Tracking tracking;

  /**
   * Makes the ids in proposals unique. It is positive, and leaves room for 2^39 connections with
   * the same {@link CommandReport#serverOf}.
   */
  private final long firstGlobalId =
      (new SecureRandom().nextLong() >>> 2) & ~(1L << (CommandReport.CLIENT_BITS - 1));

  /** The size of the buffers of each client that has large ones. Guarded by {@code this}. */
  private final Map<ClientState, Long> buffers = new HashMap<>();

  private volatile IdleTimes idleTimes;
  private long bufferBytes;
  private long evicted;

  public Clients(ClientOptions options, int nodeId) {
    this.firstId = (long) Math.floorMod(nodeId - 1, 1 << NODE_BITS) << CONNECTION_BITS;
    this.options = options;
    this.idleTimes = options.idleTimes();
    this.tracking = new Tracking(options.maxMemory() / 8);
  }

  public ClientOptions options() {
    return options;
  }

  /** The present times, which CONFIG SET may have changed since the start. */
  public IdleTimes idleTimes() {
    return idleTimes;
  }

  void changeIdleTimes(Map<IdleSetting, Integer> values) {
    synchronized (this) {
      IdleTimes changed = idleTimes;
      for (Map.Entry<IdleSetting, Integer> value : values.entrySet()) {
        changed = changed.with(value.getKey(), value.getValue());
      }
      idleTimes = changed;
    }
    all().forEach(ClientState::wake);
  }

  public Tracking tracking() {
    return tracking;
  }

  /** Registers a new connection. It is removed when its channel closes. */
  public ClientState add(Channel channel, Connection connection, boolean isOnSentinelPort) {
    long number = lastId.incrementAndGet();
    long id = firstId + number;
    Tracker tracker =
        tracking.connect(id, () -> channel.eventLoop().execute(connection::serveSoon));
    ClientState client =
        new ClientState(
            id,
            firstGlobalId + number,
            channel,
            connection,
            tracker,
            options.password().isEmpty(),
            isOnSentinelPort);
    byId.put(client.id(), client);
    channel
        .closeFuture()
        .addListener(closed -> {
          byId.remove(client.id());
          tracker.close();
          release(client);
        });
    return client;
  }

  /** Counts a change in the size of the unanswered commands. */
  public void countUnanswered(long moreUnansweredBytes) {
    unansweredBytes.addAndGet(moreUnansweredBytes);
  }

  /**
   * Returns the size of the unanswered commands of a connection at which its next command waits.
   */
  public int maxUnansweredBytes() {
    return unansweredBytes.get() < Limits.ALL_PIPELINED_BYTES
        ? Limits.PIPELINED_BYTES
        : Limits.LEAST_PIPELINED_BYTES;
  }

  /**
   * Notes the size of the buffers of a client. While the total exceeds the limit, the clients with
   * the largest buffers are disconnected.
   */
  public synchronized void holds(ClientState client, long bytes) {
    release(client);
    if (bytes > 0 && client.isOpen()) {
      buffers.put(client, bytes);
      bufferBytes += bytes;
    }
    while (bufferBytes > options.maxMemory()) {
      ClientState largest =
          Collections.max(buffers.entrySet(), Map.Entry.comparingByValue()).getKey();
      release(largest);
      evicted++;
      largest.disconnect(
          "the buffers of all clients exceed "
              + options.maxMemory()
              + " bytes, and its buffers are the largest");
    }
  }

  private synchronized void release(ClientState client) {
    Long bytes = buffers.remove(client);
    if (bytes != null) {
      bufferBytes -= bytes;
    }
  }

  /** Returns all clients in the order in which they have connected. */
  Collection<ClientState> all() {
    return byId.values();
  }

  /** Whether an id can only belong to a client of another server. */
  boolean isForeign(long id) {
    return id > 0 && id >>> CONNECTION_BITS != firstId >>> CONNECTION_BITS;
  }

  @Nullable ClientState find(long id) {
    return byId.get(id);
  }

  /** Closes all connections. */
  public void closeAll() {
    all().forEach(ClientState::close);
  }

  /** Closes all connections, except those whose last command is JOURNEY. */
  public void closeAllButOperators() {
    all().stream().filter(client -> !client.isOperator()).forEach(ClientState::close);
  }

  /** Closes the connections that may hold an abandoned write. */
  public void closeWriters() {
    all().stream()
        .filter(client -> !client.isOperator())
        .forEach(ClientState::closeUnlessListening);
  }

  synchronized long bufferBytes() {
    return bufferBytes;
  }

  synchronized long evicted() {
    return evicted;
  }

  /** Returns {@link CommandReport#serverOf} for all clients of this server. */
  public long server() {
    return CommandReport.serverOf(firstGlobalId);
  }
}

package io.github.skywalker.examples.journey.server.session;

import io.github.skywalker.examples.journey.server.wire.Limits;
import io.netty.channel.Channel;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The clients that are connected, and the memory that they use together. Thread: any. */
public final class Clients {

  private final ClientOptions options;
  private final AtomicLong lastId = new AtomicLong();
  private final ConcurrentSkipListMap<Long, ClientState> byId = new ConcurrentSkipListMap<>();
  private final AtomicLong unansweredBytes = new AtomicLong();
  private final LongAdder commands = new LongAdder();

  /** The size of the buffers of each client that has large ones. Guarded by {@code this}. */
  private final Map<ClientState, Long> buffers = new HashMap<>();

  private long bufferBytes;
  private long evicted;

  public Clients(ClientOptions options) {
    this.options = options;
  }

  public ClientOptions options() {
    return options;
  }

  /** Registers a new connection. It is removed when its channel closes. */
  public ClientState add(Channel channel) {
    ClientState client =
        new ClientState(lastId.incrementAndGet(), channel, options.password().isEmpty());
    byId.put(client.id(), client);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              byId.remove(client.id());
              release(client);
            });
    return client;
  }

  /** Counts commands that have begun, and a change in the size of the unanswered commands. */
  public void count(int begun, long moreUnansweredBytes) {
    commands.add(begun);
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

  long totalConnections() {
    return lastId.get();
  }

  long totalCommands() {
    return commands.sum();
  }

  synchronized long bufferBytes() {
    return bufferBytes;
  }

  synchronized long evicted() {
    return evicted;
  }
}

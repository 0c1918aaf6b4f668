package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.server.session.ClientState;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection on which no byte has moved for the time of the setting {@code timeout}. As in
 * Redis, subscribers, monitors and clients that wait for a command stay. Thread: the event loop of
 * the connection.
 */
final class IdleTimeout {
  private final Channel channel;
  private final ClientState client;
  private final BooleanSupplier waitsForServer;
  private int seconds;
  private @Nullable Future<?> check;

  /** The size of the replies that were not in the socket at the last check. */
  private long unsentBytes;

  IdleTimeout(Channel channel, ClientState client, BooleanSupplier waitsForServer) {
    this.channel = channel;
    this.client = client;
    this.waitsForServer = waitsForServer;
  }

  /** Sets the timeout; 0 for none. The time for which the client has been idle counts. */
  void set(int newSeconds) {
    if (newSeconds != seconds) {
      seconds = newSeconds;
      if (check != null) {
        check.cancel(false);
      }
      if (seconds > 0) {
        checkIn(0);
      }
    }
  }

  private void checkIn(long nanos) {
    check = channel.eventLoop().schedule(this::check, nanos, TimeUnit.NANOSECONDS);
  }

  private void check() {
    long timeout = TimeUnit.SECONDS.toNanos(seconds);
    long before = unsentBytes;
    ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
    unsentBytes = unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
    if (client.idleNanos() < timeout) {
      checkIn(timeout - client.idleNanos());
    } else if (unsentBytes != before
        || client.isSubscribed()
        || client.isMonitor()
        || waitsForServer.getAsBoolean()) {
      checkIn(timeout);
    } else {
      client.close();
    }
  }
}

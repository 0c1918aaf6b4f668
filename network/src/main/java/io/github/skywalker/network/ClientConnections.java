package io.github.skywalker.network;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.OptionNames;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The clients that are connected to a node, up to a limit. Thread: network loop. */
final class ClientConnections {
  /**
   * The time after which a silent client is gone, in limits for a stalled transfer. A proxy may
   * keep a connection that the client has closed, which would use up the places of clients.
   */
  private static final int IDLE_FACTOR = 6;

  final boolean hasPolicy;
  final int maxValueBytes;
  private final NetworkContext node;
  private final int maxClients;
  private final ArrivingFrames arriving;
  private final Set<Channel> open = new LinkedHashSet<>();

  ClientConnections(NetworkContext node) {
    NodeOptions options = node.options();
    this.node = node;
    this.maxClients = options.managed().map(ManagedOptions::maxClients).orElse(0);
    this.maxValueBytes = options.managed().map(ManagedOptions::maxClientValueBytes).orElse(0);
    this.hasPolicy = options.managed().flatMap(ManagedOptions::clientPolicy).isPresent();
    this.arriving = new ArrivingFrames(options.maxPendingBytes());
  }

  /** Returns the reason to refuse a further client with a greeting; null if there is none. */
  @Nullable String refusal(Hello hello) {
    if (!hello.getKeepsAlive()) {
      return "the client is older than version 0.8.0, which this node needs: upgrade the client";
    }
    if (maxClients == 0) {
      return "this node accepts no clients; set " + OptionNames.of("ManagedOptions.maxClients");
    }
    return open.size() < maxClients
        ? null
        : "the limit of "
            + maxClients
            + " clients is reached ("
            + OptionNames.of("ManagedOptions.maxClients")
            + ")";
  }

  /**
   * Takes over a connection whose handshake is complete.
   *
   * @param answer sends the last message of the handshake, on the loop of the connection
   */
  void add(
      Channel channel,
      ChannelHandler greeter,
      String name,
      String certifiedName,
      Visitors visitors,
      Runnable answer) {
    ConnectionLoops loops = node.loops();
    int stallMillis = node.transport().timeouts.stallMillis();
    ClientConnection client =
        new ClientConnection(
            channel,
            name,
            certifiedName,
            visitors,
            node.reporter(),
            Clock.SYSTEM,
            maxValueBytes,
            node.options().maxOutgoingBytes());
    channel.pipeline().replace(greeter, "client", client);
    FrameDecoder frames = channel.pipeline().get(FrameDecoder.class);
    frames.limit(maxValueBytes + 2 * Batches.MAX_BYTES);
    String decoder = channel.pipeline().context(frames).name();
    ChannelHandler counter = arriving.counterOf(frames, () -> client.fail(ArrivingFrames.FULL));
    channel.pipeline().addBefore(decoder, "arriving", counter);
    open.add(channel);
    channel.closeFuture().addListener(closed -> loops.onNetworkLoop(() -> open.remove(channel)));
    loops.adopt(
        channel,
        ConnectionLoops.Use.CLIENT,
        () -> {
          StallDetector.watchReceiving(channel, frames, stallMillis, client::stalledInFrame);
          StallDetector.watchSending(
              channel, stallMillis, () -> client.fail("it does not read its replies"));
          StallDetector.watchInflow(channel, frames, IDLE_FACTOR * stallMillis);
          answer.run();
        });
  }

  void close() {
    for (Channel channel : List.copyOf(open)) {
      var _ = channel.close();
    }
  }
}

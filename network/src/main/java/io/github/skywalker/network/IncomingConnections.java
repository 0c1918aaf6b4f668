package io.github.skywalker.network;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Accepts incoming connections, up to a limit. At the limit, a new connection replaces the oldest
 * one that has not completed its handshake. So connections that never complete a handshake cannot
 * keep other nodes from connecting. Thread: network loop.
 */
final class IncomingConnections extends ChannelInitializer<Channel> {

  private final NetworkContext node;
  final Peers peers;

  /** The clients, which do not count towards the limit of connections after their handshake. */
  final ClientConnections clients;

  private final SequencedSet<IncomingConnection> greeting = new LinkedHashSet<>();
  private final Set<IncomingConnection> open = new LinkedHashSet<>();

  /** The number of all connections, for other threads. */
  private volatile int count;

  IncomingConnections(NetworkContext node, Peers peers) {
    this.node = node;
    this.peers = peers;
    this.clients = new ClientConnections(node);
  }

  boolean isManaged() {
    return node.options().managed().isPresent();
  }

  @Override
  protected void initChannel(Channel channel) {
    int limit = node.options().maxConnections();
    if (greeting.size() + open.size() >= limit) {
      String reason = "the limit of " + limit + " connections is reached";
      if (greeting.isEmpty()) {
        node.reporter().refused(Party.of("a connection"), reason);
        var _ = channel.close();
        return;
      }
      greeting.getFirst().fail(reason + ", and this one has not completed its handshake");
    }
    IncomingConnection incoming = new IncomingConnection(node, this);
    greeting.add(incoming);
    count = greeting.size() + open.size();
    Tls tls = node.transport().tls;
    if (tls != null) {
      tls.accept(channel);
    }
    int maxHelloBytes = isManaged() ? Handshake.MAX_CARD_BYTES : Handshake.MAX_HELLO_BYTES;
    channel.pipeline().addLast(new FrameDecoder(maxHelloBytes), incoming);
  }

  /** Returns the number of incoming connections. Thread: any. */
  int count() {
    return count;
  }

  /**
   * Called when the handshake of a connection is complete. Raises the limit of its frames, which
   * was the size of a handshake message until then.
   *
   * @param answer sends the last message of the handshake, on the loop of the connection
   */
  void opened(IncomingConnection incoming, Runnable answer) {
    FrameDecoder frames = incoming.channel().pipeline().get(FrameDecoder.class);
    frames.limit(node.options().maxFrameBytes());
    greeting.remove(incoming);
    open.add(incoming);
    node.loops()
        .adopt(
            incoming.channel(),
            ConnectionLoops.Use.of(incoming.lane()),
            () -> {
              StallDetector.watchReceiving(
                  incoming.channel(),
                  frames,
                  node.transport().timeouts.stallMillis(),
                  () -> incoming.fail("it stopped in the middle of a frame"));
              answer.run();
            });
  }

  /** Called when a connection has ended, or has become that of a client. */
  void ended(IncomingConnection incoming) {
    greeting.remove(incoming);
    open.remove(incoming);
    count = greeting.size() + open.size();
  }

  void close() {
    List.copyOf(greeting).forEach(IncomingConnection::close);
    List.copyOf(open).forEach(IncomingConnection::close);
    clients.close();
  }
}

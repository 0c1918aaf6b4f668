package io.github.skywalker.network;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.NodeCard;
import io.netty.channel.Channel;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The network over TCP.
 *
 * <p>For each lane there are two connections between two nodes. Each node sends on the connection
 * that it has opened, and receives on the one that the other node has opened. Therefore a node
 * never has unread data on the connection on which it sends. If it had, the operating system would
 * reset this connection when the node closes it, and could discard data that was already written.
 *
 * <p>In the handshake, each end states its identity, which {@link Admission} checks. This identity
 * determines the sender of all messages on the connection. If an unknown node is admitted, it
 * becomes a known peer, with the address that it advertises.
 *
 * <p>The network loop establishes all connections and calls the receiver. It also serves the open
 * connections, unless there are {@link ConnectionLoops}. Any thread can add messages to the queue
 * of a connection, which is limited in size. The loop sends a single message immediately, and
 * combines messages that wait together into few frames. Messages are dropped, and reported to
 * {@code NodeObserver.dropped}, if the queue is full or there is no connection. The bulk lane is an
 * exception: its first message waits until the connection that it needs is open.
 *
 * <p>With TLS, the sender of a message has presented a certificate with its node id, and messages
 * are encrypted. Without TLS, anyone who can reach the port and knows the name of the cluster can
 * act as a node.
 */
public final class NettyNetwork implements Network {

  private static final int CLOSE_SECONDS = 2;

  private final Channel listening;
  private final NetworkContext self;
  private final TcpTransport transport;
  private final Reporter reporter;
  private final Peers peers;
  final IncomingConnections incomingConnections;
  private final Dialer dialer;
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * Starts to serve connections.
   *
   * @param listening the listening socket; closed together with the network
   */
  NettyNetwork(Channel listening, NetworkContext self) {
    this.listening = listening;
    this.self = self;
    this.transport = self.transport();
    this.reporter = self.reporter();
    this.peers = new Peers(self);
    this.incomingConnections = new IncomingConnections(self, peers);
    this.dialer = new Dialer(transport, self.options().clusterName());
    transport.watchTls();
  }

  @Override
  public void send(int node, Lane lane, Envelope message) {
    send(node, lane, OutgoingMessage.of(message), false);
  }

  @Override
  public void sendFirst(int node, Envelope message) {
    send(node, Lane.PROMPT, OutgoingMessage.of(message), true);
  }

  @Override
  public void sendEncoded(int node, EncodedEnvelope message, boolean isFirst) {
    send(node, Lane.PROMPT, message, isFirst);
  }

  private void send(int node, Lane lane, OutgoingMessage message, boolean isFirst) {
    Peer peer = peers.find(node);
    String reason = peer == null ? "unknown node" : peer.link(lane).outbox.offer(message, isFirst);
    if (reason != null) {
      reporter.dropped(node, reason);
    }
  }

  @Override
  public void know(Member peer) {
    know(peer, AddressSource.LOG);
  }

  @Override
  public void know(Member peer, AddressSource source) {
    execute(() -> peers.know(peer, source));
  }

  @Override
  public void setMembers(Collection<Member> members) {
    execute(() -> peers.setMembers(members));
  }

  @Override
  public void forget(int node) {
    execute(() -> peers.forget(node));
  }

  @Override
  public Optional<String> failure(int node) {
    return peer(node).map(Peer::failure);
  }

  @Override
  public long inflow(int node) {
    return peer(node).map(Peer::inflow).orElse(0L);
  }

  @Override
  public void redial(int node, Lane lane) {
    execute(() -> peer(node).ifPresent(peer -> peer.link(lane).redial()));
  }

  @Override
  public void closeIncoming(int node) {
    execute(() -> peer(node).ifPresent(Peer::closeIncoming));
  }

  @Override
  public CompletableFuture<List<Address>> resolve(Address name) {
    return transport.resolver.resolveAll(name);
  }

  @Override
  public CompletableFuture<NodeCard> visit(Address address, NodeCard own) {
    CompletableFuture<NodeCard> answer = new CompletableFuture<>();
    execute(() -> dialer.visit(address, own, answer));
    return answer;
  }

  @Override
  public Traffic traffic() {
    return new Traffic(
        peers.connected(),
        incomingConnections.count(),
        peers.longestQueueBytes(),
        reporter.droppedMessages(),
        reporter.refusals());
  }

  @Override
  public Optional<Member> presentAddress(int node) {
    return peer(node).map(Peer::presentAddress);
  }

  private Optional<Peer> peer(int node) {
    return Optional.ofNullable(peers.find(node));
  }

  /**
   * Closes all connections and frees the port. First writes as many waiting messages as the sockets
   * accept. Waits up to two seconds until that is done, unless it is called on the network loop.
   * Repeated calls have no effect.
   */
  @Override
  public void close() {
    self.receiver().close();
    if (!closed.getAndSet(true)) {
      if (transport.loop.inEventLoop()) {
        closeConnections();
      } else {
        transport
            .loop
            .submit(this::closeConnections)
            .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
      }
      self.loops().close();
      transport.close();
    }
  }

  private void closeConnections() {
    var _ = listening.close();
    peers.close();
    incomingConnections.close();
    dialer.close();
  }

  /** Runs a task on the network loop, unless the network is closed. */
  private void execute(Runnable task) {
    Dialer.executeUnlessClosed(
        transport.loop,
        () -> {
          if (!closed.get()) {
            task.run();
          }
        });
  }
}

package io.github.skywalker.network;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.network.Admission.Verdict;
import io.github.skywalker.network.FrameDecoder.Payload;
import io.github.skywalker.proto.Hello;
import io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/**
 * A connection that this node has opened. It carries messages from this node to the peer. Thread:
 * network loop.
 */
final class OutgoingConnection extends Connection {

  private final Link link;

  /** The id of the expected node, and the address that this connection leads to. */
  final Member address;

  private boolean established;

  /** The reason why the connection has failed; null if none is known. */
  private volatile @Nullable String failure;

  OutgoingConnection(NetworkContext node, Link link, Member address) {
    super(node);
    this.link = link;
    this.address = address;
  }

  /** Starts to connect. The link gets the result. */
  void connect() {
    Address to = new Address(address.host(), address.port());
    transport.connect(to, 0, Handshake.MAX_HELLO_BYTES, this, () -> !isClosed(), this::unreachable);
  }

  /** Whether no node was behind the address. A proxy accepts the connection then, and closes it. */
  boolean foundNobody() {
    return !established || failure == null;
  }

  @Override
  Party party() {
    return Party.of(address.nodeId());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    established = true;
    super.channelActive(context);
  }

  /** Sends the handshake message, if the certificate of the other end names the expected node. */
  @Override
  void secured() {
    String flaw = flawOfCertificate(address.nodeId());
    if (flaw != null) {
      refused(flaw);
      return;
    }
    send(handshake.introduction(link.lane, address, link.addresses.isLogged(address)));
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    link.write(context.channel());
    context.fireChannelWritabilityChanged();
  }

  @Override
  void greeted(Hello answer) {
    if (!answer.getRefusal().isEmpty()) {
      failing("it refuses this node: " + Reporter.printable(answer.getRefusal()));
      reporter.refusedBy(party(), answer.getRefusalKind(), answer.getRefusal());
      handshake.admission().refusedBy(address.nodeId(), answer);
      close();
      return;
    }
    String flaw = handshake.flawOfAnswer(answer, address.nodeId());
    if (flaw != null) {
      refused(flaw);
      return;
    }
    admit(answer);
  }

  @Override
  void refused(Verdict verdict) {
    fail(verdict.kind(), verdict.reason());
  }

  @Override
  void admitted(Identity peer) {
    open();
    loops.adopt(
        channel(),
        ConnectionLoops.Use.of(link.lane),
        () -> {
          StallDetector.watchSending(channel(), transport.timeouts.stallMillis(), this::close);
          loops.onNetworkLoop(() -> begin(peer));
        });
  }

  private void begin(Identity peer) {
    if (link.peer.isStale(peer.boot())) {
      refused(STALE_BOOT);
    } else if (!isClosed()) {
      link.opened(this, peer);
    }
  }

  /**
   * Rejects all frames after the handshake, because the other end never sends any on this
   * connection.
   */
  @Override
  void frame(Payload payload) {
    fail(UNEXPECTED_FRAME);
  }

  @Override
  void failing(String reason) {
    if (failure == null) {
      failure = reason;
    }
  }

  private void unreachable(String reason) {
    failing(reason);
    close();
    ended();
  }

  /**
   * Reports the end to the link. If no TCP connection was established, {@link #unreachable} does
   * this later, when the reason is known.
   */
  @Override
  void ended() {
    if (established || failure != null) {
      link.ended(this, failure == null ? "it has closed the connection" : failure);
    }
  }
}

package io.github.skywalker.network;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Member;
import io.github.skywalker.network.Admission.Verdict;
import io.github.skywalker.network.FrameDecoder.Payload;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.network.Network.Receiver;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.util.NotInlined;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A connection that a peer has opened. It carries messages from the peer to this node. Thread: see
 * {@link Connection}.
 */
final class IncomingConnection extends Connection {

  private static final int MAX_PASSED_BYTES = 4 << 20;

  private final IncomingConnections incomingConnections;
  private final Receiver receiver;

  /** The size of the messages that wait for the network loop. */
  private final AtomicLong passedBytes = new AtomicLong();

  private Lane lane = Lane.PROMPT;
  private @Nullable Identity peer;

  IncomingConnection(NetworkContext node, IncomingConnections incomingConnections) {
    super(node);
    this.incomingConnections = incomingConnections;
    this.receiver = node.receiver();
  }

  Lane lane() {
    return lane;
  }

  int boot() {
    return identity().boot();
  }

  /** The number of bytes that have arrived; 0 once the connection is closed. */
  long receivedBytes() {
    FrameDecoder frames = channel().pipeline().get(FrameDecoder.class);
    return frames == null ? 0 : frames.receivedBytes();
  }

  /** The id of the peer, and the address that it states. */
  Member member() {
    return identity().member();
  }

  @Override
  Party party() {
    return peer != null ? Party.of(peer.nodeId()) : Party.of(withOrigin("a connection"));
  }

  private String withOrigin(String noun) {
    return channel().remoteAddress() instanceof InetSocketAddress address
        ? noun + " from " + address.getAddress().getHostAddress()
        : noun;
  }

  /** Does nothing, because the other end sends the first message. */
  @Override
  void secured() {}

  @Override
  void greeted(Hello hello) {
    if (hello.getClient() || hello.hasCard()) {
      greetedByVisitor(hello);
      return;
    }
    String flaw = handshake.flawOfIntroduction(hello);
    if (flaw == null) {
      flaw = flawOfCertificate(hello.getNodeId());
    }
    if (flaw == null) {
      flaw = handshake.flawOfExpectation(hello);
    }
    if (flaw != null) {
      fail(flaw, handshake.refusal(hello, flaw));
      return;
    }
    lane = Lane.of(hello.getLane());
    peer = Handshake.identity(hello);
    admit(hello);
  }

  private void greetedByVisitor(Hello hello) {
    Visitors visitors = handshake.admission().visitors();
    ClientConnections clients = incomingConnections.clients;
    String flaw = handshake.flawOfProgram(hello);
    if (flaw == null && tls != null) {
      flaw =
          hello.getClient()
              ? tls.flawOfClient(channel(), clients.hasPolicy)
              : tls.flawOfAnyNode(channel());
    }
    if (flaw == null && hello.getClient()) {
      flaw = clients.refusal(hello);
    }
    if (flaw == null
        && visitors == null
        && (incomingConnections.isManaged() || asksForNote(hello))) {
      // The card or the note is provided just after the network has started. The visitor asks
      // again.
      Hello later = Handshake.refusal(Verdict.refused(RefusalKind.OTHER_REASON, "it is starting"));
      sendAndClose(later);
      return;
    }
    if (flaw != null || visitors == null || (hello.getClient() && !visitors.servesClients())) {
      String reason = flaw != null ? flaw : "this node lacks NodeOptions.managed";
      fail(reason, handshake.refusal(hello, reason));
      return;
    }
    if (!hello.getClient()) {
      visitors.visited(hello.getCard());
    }
    Hello answer =
        Hello.newBuilder()
            .setCard(visitors.card())
            .setMaxValueBytes(clients.maxValueBytes)
            .setTakesQueryRuns(hello.getClient())
            .setRelays(hello.getClient())
            .setKeepsAlive(hello.getClient())
            .build();
    if (hello.getClient()) {
      open();
      incomingConnections.ended(this);
      String name = withOrigin("a client");
      // A node without a policy needs the name too, for the nodes to which it relays.
      String certifiedName =
          tls != null && tls.flawOfClient(channel(), true) == null
              ? tls.nameOfClient(channel())
              : "";
      clients.add(channel(), this, name, certifiedName, visitors, () -> send(answer));
    } else {
      sendAndClose(answer);
    }
  }

  /** Whether the visitor is a program with static groups. A managed node shows its own card. */
  private static boolean asksForNote(Hello hello) {
    return !hello.getClient() && hello.getCard().equals(NodeCard.getDefaultInstance());
  }

  @Override
  void refused(Verdict verdict) {
    fail(verdict.reason(), Handshake.refusal(verdict));
  }

  @Override
  void admitted(Identity admitted) {
    Peer known = incomingConnections.peers.findOrAdd(admitted.member());
    if (known.isStale(admitted.boot())) {
      refused(STALE_BOOT);
      return;
    }
    Hello answer = handshake.answer(lane, admitted.nodeId());
    open();
    incomingConnections.opened(this, () -> send(answer));
    known.add(this);
  }

  @Override
  void frame(Payload payload) throws InvalidProtocolBufferException {
    Frames.read(payload.bytes(), payload.offset(), payload.length(), this::take);
  }

  @Override
  void ended() {
    incomingConnections.ended(this);
    Peer known = peer == null ? null : incomingConnections.peers.find(peer.nodeId());
    if (known != null) {
      known.remove(this);
    }
  }

  @NotInlined
  private void take(byte[] bytes, int offset, int length) throws InvalidProtocolBufferException {
    if (!isClosed() && !receiver.receivedEncoded(identity().nodeId(), bytes, offset, length)) {
      pass(Envelope.parser().parseFrom(bytes, offset, length), length);
    }
  }

  /** Passes a message to the network loop, and stops reading while that loop lags. */
  private void pass(Envelope message, int length) {
    long cost = (long) length + Outbox.MESSAGE_OVERHEAD_BYTES;
    long waiting = passedBytes.addAndGet(cost);
    if (waiting > MAX_PASSED_BYTES && waiting > cost) {
      channel().config().setAutoRead(false);
    }
    loops.onNetworkLoop(() -> {
      if (passedBytes.addAndGet(-cost) == 0) {
        channel().config().setAutoRead(true);
      }
      take(message);
    });
  }

  private void take(Envelope message) {
    if (message.getMessageCase() == Envelope.MessageCase.MESSAGE_NOT_SET) {
      reporter.refused(party(), "it sent a message of an unknown kind");
    } else if (!isClosed()) {
      receiver.received(identity().nodeId(), identity().boot(), message);
    }
  }

  private Identity identity() {
    return Objects.requireNonNull(peer, "No node has been admitted on this connection");
  }
}

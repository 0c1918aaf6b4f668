package io.github.skywalker.network;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.network.Admission.Verdict;
import io.github.skywalker.network.FrameDecoder.Payload;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.RefusalKind;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a connection, from its handshake to its end. Any failure or violation of the protocol
 * closes the connection.
 *
 * <p>Thread: network loop. Once the connection is open, its frames and failures arrive on its own
 * loop; see {@link ConnectionLoops}.
 */
abstract class Connection extends SimpleChannelInboundHandler<Payload> {

  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  static final String UNEXPECTED_FRAME = "it sent an unexpected frame";
  static final String STALE_BOOT = "its boot count is lower than that of an earlier connection";

  private enum Phase {
    /** The handshake message of the other end has not arrived yet. */
    GREETING,
    /** The admission check for the other end is running. */
    ADMITTING,
    /** The handshake is complete. */
    OPEN,
    /** The connection is closed, or will be closed when the last message is written. */
    CLOSED
  }

  final ConnectionLoops loops;
  final Handshake handshake;
  final @Nullable Tls tls;
  final Reporter reporter;
  final TcpTransport transport;
  private volatile Phase phase = Phase.GREETING;
  private @Nullable Channel channel;
  private @Nullable Future<?> timeout;

  Connection(NetworkContext node) {
    this.loops = node.loops();
    this.handshake = node.handshake();
    this.tls = node.transport().tls;
    this.reporter = node.reporter();
    this.transport = node.transport();
  }

  /** The name of the other end, for the log. */
  abstract Party party();

  /**
   * Called when messages can be sent. With TLS, the other end has presented a trusted certificate.
   */
  abstract void secured();

  /**
   * Called when the handshake message of the other end has arrived. The method closes the
   * connection or calls {@link #admit}.
   */
  abstract void greeted(Hello hello);

  /**
   * Called when the other end is admitted. The method calls {@link #open} or closes the connection.
   */
  abstract void admitted(Identity peer);

  abstract void refused(Verdict verdict);

  /** Refuses the other end with {@link RefusalKind#OTHER_REASON}. */
  final void refused(String reason) {
    refused(Verdict.refused(RefusalKind.OTHER_REASON, reason));
  }

  /** Called when a frame has arrived on the open connection. */
  abstract void frame(Payload payload) throws InvalidProtocolBufferException;

  /** Called with the reason before the connection is closed because of a failure. */
  void failing(String reason) {}

  abstract void ended();

  /**
   * Returns the channel.
   *
   * @throws IllegalStateException if there is none yet
   */
  final Channel channel() {
    return Objects.requireNonNull(channel, "There is no channel yet");
  }

  final boolean isClosed() {
    return phase == Phase.CLOSED;
  }

  /** Starts the admission check for the other end. */
  final void admit(Hello hello) {
    phase = Phase.ADMITTING;
    handshake.admit(
        hello,
        channel().eventLoop(),
        verdict -> {
          if (phase != Phase.ADMITTING) {
            return;
          }
          if (verdict.isAdmitted()) {
            admitted(Handshake.identity(hello));
          } else {
            refused(verdict);
          }
        });
  }

  /**
   * Returns the reason why the certificate of the other end does not prove that it is the given
   * node; null if it does, or if TLS is not used.
   */
  final @Nullable String flawOfCertificate(int node) {
    return tls == null ? null : tls.flaw(channel(), node);
  }

  /** Completes the handshake. From now on, frames are accepted. */
  final void open() {
    phase = Phase.OPEN;
    cancelTimeout();
  }

  /** Refuses the other end and closes the connection. */
  final void fail(String reason) {
    fail(RefusalKind.OTHER_REASON, reason);
  }

  final void fail(RefusalKind kind, String reason) {
    if (phase != Phase.CLOSED) {
      failing(reason);
      reporter.refused(party(), kind, reason);
      close();
    }
  }

  /** Refuses the other end, sends it a last message, and then closes the connection. */
  final void fail(String reason, Hello lastMessage) {
    if (phase != Phase.CLOSED) {
      phase = Phase.CLOSED;
      reporter.refused(party(), lastMessage.getRefusalKind(), reason);
      sendAndClose(lastMessage);
    }
  }

  /** Closes the connection. {@link #ended} follows when the channel is closed. */
  final void close() {
    phase = Phase.CLOSED;
    if (channel != null) {
      var _ = channel.close();
    }
  }

  final void send(Hello hello) {
    var _ = channel().writeAndFlush(Frames.of(channel().alloc(), hello), channel().voidPromise());
  }

  final void sendAndClose(Hello last) {
    channel()
        .writeAndFlush(Frames.of(channel().alloc(), last))
        .addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = context.channel();
    channel.closeFuture().addListener(done -> loops.onNetworkLoop(this::channelClosed));
    timeout =
        channel
            .eventLoop()
            .schedule(this::timedOut, transport.timeouts.handshakeMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (tls == null || tls.isPlain(context.channel())) {
      secured();
    }
    context.fireChannelActive();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshaken && phase != Phase.CLOSED) {
      if (handshaken.isSuccess()) {
        secured();
      } else {
        // The TLS handler closes the channel after it has sent the reason to the other end.
        encryptionFailed(handshaken.cause());
        phase = Phase.CLOSED;
      }
    }
    context.fireUserEventTriggered(event);
  }

  private void encryptionFailed(Throwable cause) {
    String reason = Tls.reason(cause);
    if (reason == null) {
      return; // The other end has closed the connection.
    }
    failing(reason);
    // No type of exception marks an alert of the other end. Otherwise the server counts as
    // refusing.
    if (this instanceof OutgoingConnection && !Tls.isOwnRefusal(cause)) {
      reporter.refusedBy(party(), RefusalKind.OTHER_REASON, reason);
    } else {
      reporter.refused(party(), reason);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Payload payload) {
    try {
      switch (phase) {
        case GREETING -> greeted(payload.parse(Hello.parser()));
        case ADMITTING -> fail(UNEXPECTED_FRAME);
        case OPEN -> frame(payload);
        case CLOSED -> {}
      }
    } catch (InvalidProtocolBufferException invalid) {
      fail("a frame cannot be parsed");
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof BadFrameException) {
      fail(String.valueOf(cause.getMessage()));
      return;
    }
    if (phase == Phase.CLOSED) {
      return; // The failure that closed the connection was already reported.
    }
    if (Tls.reason(cause) != null) {
      encryptionFailed(cause);
    } else if (!(cause instanceof IOException)) {
      log.error(
          "An unexpected error closes a connection. Peer: {}.",
          party().describe(reporter.labels),
          printable(cause));
    }
    close();
  }

  private void timedOut() {
    fail("the handshake took longer than " + transport.timeouts.handshakeMillis() + " ms");
    // fail() has no effect if the last message is still being written.
    close();
  }

  private void channelClosed() {
    phase = Phase.CLOSED;
    cancelTimeout();
    ended();
  }

  private void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
      timeout = null;
    }
  }
}

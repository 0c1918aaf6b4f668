package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of a client. It passes requests to the {@link Client} and sends its output. It stops
 * reading while requests wait. Thread: the loop of the connection, except for {@link #wake}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel.
final class Connection extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  private static final int MAX_INPUT_BYTES = 512 << 10;

  /** The time in which a client must read its last replies. */
  private static final int LINGER_SECONDS = 2;

  /** The progress of the first request. */
  private enum Start {
    NO_REQUEST,
    AWAITS_PASS,
    BEGUN
  }

  private final Channel channel;
  private final Shared server;
  private final Client client;
  private final Queue<Request> input = new ArrayDeque<>(2);
  private final AtomicBoolean isAwake = new AtomicBoolean();
  private int inputBytes;
  private boolean hasNewInput;
  private boolean isClosing;
  private Start start = Start.NO_REQUEST;

  Connection(Channel channel, Shared server) {
    this.channel = channel;
    this.server = server;
    synchronized (server.machine()) {
      client =
          new Client(
              server,
              (InetSocketAddress) channel.remoteAddress(),
              new Outbox(channel::bytesBeforeWritable, this::wake));
      server.clients().add(client, server.settings().maxConnectionsPerHost());
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (isClosing) {
      return;
    }
    if (message instanceof byte[] frame) {
      Request request = Request.of(frame, System.nanoTime());
      input.add(request);
      hasNewInput = true;
      inputBytes += request.weight();
      if (inputBytes > MAX_INPUT_BYTES) {
        channel.config().setAutoRead(false);
      }
    } else {
      channel.write(Unpooled.copiedBuffer(answer((String) message), UTF_8));
      closeAfterOutput();
    }
  }

  private String answer(String word) {
    return server.settings().access().allowsWord(word)
        ? new FourLetterWords(server).answer(word)
        : word + " is not executed because it is not in the whitelist.\n";
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake
        && handshake.isSuccess()
        && context.pipeline().get(ClientPorts.SECURE) instanceof SslHandler tls) {
      try {
        X500Principal subject = (X500Principal) tls.engine().getSession().getPeerPrincipal();
        synchronized (server.machine()) {
          client.authentication().certify(subject);
        }
      } catch (SSLPeerUnverifiedException none) { // The setting ssl.clientAuth allows this.
        LOG.debug("The client {} has no certificate", client.address(), none);
      }
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (start == Start.NO_REQUEST && !input.isEmpty()) {
      // The connect request may have waited in the accept queue of a paused server. It must not
      // take the session from the client's next connection. A task that another task schedules
      // runs after a further pass over the sockets, which shows whether the client has left.
      start = Start.AWAITS_PASS;
      channel.eventLoop().execute(() -> channel.eventLoop().schedule(this::begin, 0, SECONDS));
    }
    serve();
  }

  private void begin() {
    if (channel.isActive()) {
      start = Start.BEGUN;
      serve();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable()) {
      wake();
    }
  }

  private void wake() {
    if (!isAwake.get() && isAwake.compareAndSet(false, true)) {
      try {
        channel.eventLoop().execute(this::serve);
      } catch (RejectedExecutionException stopped) {
        LOG.debug("The client port has closed", stopped);
      }
    }
  }

  private void serve() {
    if (isClosing || start == Start.AWAITS_PASS) {
      return;
    }
    ByteBuffer output;
    byte[] proposal;
    boolean isClosed;
    boolean hasMore;
    synchronized (server.machine()) {
      isAwake.set(true); // Suppresses wake(): this call sends the new output itself.
      if (hasNewInput) {
        hasNewInput = false;
        client.endSilence();
      }
      if (channel.isWritable()) {
        inputBytes -= client.admit(input, inputBytes);
      }
      proposal = client.takeProposal();
      output = client.outbox().take();
      isClosed = client.isClosed();
      hasMore = !input.isEmpty() && client.hasRoom();
      isAwake.set(false);
    }
    if (proposal != null) {
      server.proposer().propose(proposal, client::fail);
    }
    if (output != null) {
      channel.writeAndFlush(Unpooled.wrappedBuffer(output), channel.voidPromise());
    }
    if (isClosed) {
      closeAfterOutput();
      return;
    }
    channel.config().setAutoRead(inputBytes <= MAX_INPUT_BYTES);
    if (hasMore && channel.isWritable()) {
      // Unlike an immediate task, a scheduled one lets the loop read from other clients first.
      channel.eventLoop().schedule(this::serve, 0, SECONDS);
    }
  }

  private void closeAfterOutput() {
    isClosing = true;
    input.clear();
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    if (channel.isOpen()) {
      channel.eventLoop().schedule(() -> channel.close(), LINGER_SECONDS, SECONDS);
    }
  }

  @Override
  public void channelUnregistered(ChannelHandlerContext context) {
    client.fail("the connection has closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    if (failure instanceof DecoderException && failure.getCause() instanceof IOException cause) {
      server.clients().warn(client, String.valueOf(cause.getMessage()));
    } else if (failure instanceof IOException) {
      LOG.debug("The connection of {} has failed", client.address(), failure);
    } else {
      LOG.error("Cannot serve the client {}", client.address(), failure);
    }
    channel.close();
  }
}

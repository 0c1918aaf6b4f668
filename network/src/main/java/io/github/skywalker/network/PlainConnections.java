package io.github.skywalker.network;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.util.OptionNames;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The connections without TLS of a node with {@link NodeOptions#tlsAllowPlain}. Such a node uses
 * TLS with each program that has it. Thread: network loop, unless a method says otherwise.
 */
final class PlainConnections {

  /** The first byte of TLS. That of a frame with a handshake message is 0. */
  private static final byte HANDSHAKE_RECORD = 0x16;

  private static final int MAX_SHOWN_HOSTS = 5;

  /** The host of each open incoming connection without TLS. */
  private final Map<Channel, String> hosts = new ConcurrentHashMap<>();

  /** Returns a handler that decides by the first byte of an incoming connection. */
  ChannelHandler detector(Supplier<SslHandler> tls) {
    return new ByteToMessageDecoder() {
      /* The next handler receives the bytes when this one leaves the pipeline. */
      @Override
      protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
          context.pipeline().replace(this, "tls", tls.get());
        } else {
          Channel channel = context.channel();
          hosts.put(channel, Tls.hostOf(channel));
          channel.closeFuture().addListener(closed -> hosts.remove(channel));
          context.pipeline().remove(this);
        }
      }
    };
  }

  /**
   * Tries a TLS handshake on a connection of its own. A node without TLS closes that connection
   * without an answer. After any other failure, the caller uses TLS, and so reports that failure.
   */
  static void probe(TcpTransport transport, InetSocketAddress peer, Consumer<Boolean> lacksTls) {
    Probe probe = new Probe();
    ChannelFuture connected = transport.open(peer, true, probe);
    connected.addListener(done -> {
      if (done.isSuccess()) {
        connected.channel().closeFuture().addListener(closed -> lacksTls.accept(!probe.hasMetTls));
      } else {
        lacksTls.accept(false);
      }
    });
  }

  private static final class Probe extends SimpleChannelInboundHandler<Object> {
    private boolean hasMetTls;

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent done) {
        hasMetTls |= done.isSuccess() || Tls.reason(done.cause()) != null;
        var _ = context.close();
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {}

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      hasMetTls |= Tls.reason(cause) != null;
      var _ = context.close();
    }
  }

  /** Returns the warning for the health of the node. Thread: any. */
  String warning() {
    List<String> shown =
        hosts.values().stream().distinct().sorted().limit(MAX_SHOWN_HOSTS).toList();
    return "its port also accepts connections without TLS. "
        + (shown.isEmpty() ? "None is open" : "Some are open, from " + String.join(", ", shown))
        + ". When all nodes and clients have TLS, restart each node without "
        + OptionNames.of("NodeOptions.tlsAllowPlain", "--tls-allow-plain");
  }
}

package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a client on another computer of a server without a password, unless the client has a
 * certificate. Thread: the event loop of the connection.
 */
final class ProtectedMode extends ChannelInboundHandlerAdapter {

  private static final String DENIED =
      "-DENIED journey is running in protected mode because protected mode is enabled and no"
          + " password is set. In this mode connections are only accepted from the loopback"
          + " interface, and from clients with a certificate. To connect from other computers,"
          + " restart the server with one of the following: 1) A password, in --requirepass-file or"
          + " JOURNEY_PASSWORD. 2) TLS with --tls, and a certificate for each client. 3) The option"
          + " '--protected-mode no', however MAKE SURE that you trust every program that can reach"
          + " the server if you do so.\r\n";

  private final boolean hasTls;
  private boolean isRefused;

  /** Creates the handler. On a port with TLS, it decides at the first request. */
  ProtectedMode(boolean hasTls) {
    this.hasTls = hasTls;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.fireChannelActive();
    if (!hasTls) {
      refuse(context);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (hasCertificate(context.pipeline().get(SslHandler.class))) {
      context.fireChannelRead(message);
      context.pipeline().remove(this);
    } else {
      ReferenceCountUtil.release(message);
      refuse(context);
    }
  }

  private static boolean hasCertificate(@Nullable SslHandler tls) {
    try {
      return tls != null && tls.engine().getSession().getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException none) {
      return false;
    }
  }

  private void refuse(ChannelHandlerContext context) {
    if (!isRefused) {
      isRefused = true;
      var _ =
          context
              .writeAndFlush(Unpooled.copiedBuffer(DENIED, US_ASCII))
              .addListener(ChannelFutureListener.CLOSE);
    }
  }
}

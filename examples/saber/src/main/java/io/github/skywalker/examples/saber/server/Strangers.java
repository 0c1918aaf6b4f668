package io.github.skywalker.examples.saber.server;

import io.github.skywalker.examples.saber.config.NetworkTrust;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.service.net.Addresses;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the callers on other computers that have no certificate, unless the network is trusted.
 * They get only the public words, and a session only if the server then requires a login.
 *
 * <p>Thread: any.
 */
final class Strangers {
  private static final Logger LOG = LoggerFactory.getLogger(Strangers.class);
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Settings settings;
  private final AtomicLong nextWarning = new AtomicLong(System.nanoTime());

  Strangers(Settings settings) {
    this.settings = settings;
  }

  static String refusalOf(String word) {
    return word
        + " is not executed for other computers, because 4lw.commands.whitelist does not name it.";
  }

  /** Call it after the first input, at which a TLS handshake has ended. */
  boolean isStranger(Channel caller) {
    return !settings.trust().isTrusted()
        && !Addresses.isLoopback((InetSocketAddress) caller.remoteAddress())
        && !hasCertificate(caller);
  }

  private static boolean hasCertificate(Channel caller) {
    SslHandler tls = caller.pipeline().get(SslHandler.class);
    try {
      return tls != null && tls.engine().getSession().getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException none) { // The setting ssl.clientAuth allows this.
      return false;
    }
  }

  /** Returns the handler of one connection, for the place after its {@link FrameDecoder}. */
  ChannelHandler gate() {
    return new Gate();
  }

  private void warn(Channel caller) {
    long now = System.nanoTime();
    long due = nextWarning.get();
    if (now - due >= 0 && nextWarning.compareAndSet(due, now + WARNING_NANOS)) {
      LOG.warn(
          "Refused the client {}, which is on another computer and has no credential. {}",
          Addresses.show((InetSocketAddress) caller.remoteAddress()),
          NetworkTrust.CLIENT_ADVICE);
    }
  }

  private final class Gate extends ChannelInboundHandlerAdapter {
    private boolean hasRefused;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (hasRefused) {
        return;
      }
      if (!isStranger(context.channel())) {
        context.pipeline().remove(this);
        context.fireChannelRead(message);
      } else if (message instanceof String word && !settings.access().isPublic(word)) {
        refuse(context, refusalOf(word) + "\n");
      } else if (message instanceof String || settings.access().requiresSecret()) {
        context.fireChannelRead(message);
      } else {
        warn(context.channel());
        refuse(context, ""); // The answer to a connect request has no place for a reason.
      }
    }

    private void refuse(ChannelHandlerContext context, String answer) {
      hasRefused = true;
      context
          .writeAndFlush(Unpooled.copiedBuffer(answer, StandardCharsets.UTF_8))
          .addListener(ChannelFutureListener.CLOSE);
    }
  }
}

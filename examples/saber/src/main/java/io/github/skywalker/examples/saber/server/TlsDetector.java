package io.github.skywalker.examples.saber.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Supplier;

/**
 * Decides by the first byte of a connection whether it uses TLS, for {@code
 * client.portUnification}. A plain connection begins with a zero byte or with a letter. Thread: the
 * loop of the connection.
 */
final class TlsDetector extends ByteToMessageDecoder {

  private static final byte HANDSHAKE_RECORD = 0x16;

  private final Supplier<SslHandler> tls;

  TlsDetector(Supplier<SslHandler> tls) {
    this.tls = tls;
  }

  /** The next handler receives the bytes when this one leaves the pipeline. */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
      context.pipeline().replace(this, ClientPorts.SECURE, tls.get());
    } else {
      context.pipeline().remove(this);
    }
  }
}

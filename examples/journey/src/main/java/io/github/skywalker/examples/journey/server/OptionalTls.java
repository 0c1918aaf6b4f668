package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.service.net.ClientTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Encrypts a connection if its client begins with TLS. Thread: the event loop of the connection.
 */
final class OptionalTls extends ByteToMessageDecoder {

  /** The first byte of TLS. No command begins with it. */
  private static final byte HANDSHAKE_RECORD = 0x16;

  private final ClientTls tls;

  OptionalTls(ClientTls tls) {
    this.tls = tls;
  }

  /** The next handler receives the bytes when this one leaves the pipeline. */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
      context.pipeline().replace(this, "tls", tls.handler());
    } else {
      context.pipeline().remove(this);
    }
  }
}

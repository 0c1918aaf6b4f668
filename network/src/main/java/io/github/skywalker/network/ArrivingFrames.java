package io.github.skywalker.network;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory for the incomplete frames of all clients of a node. A connection that needs
 * more is closed, and its client repeats its requests. Rule Q10. Thread: any.
 */
final class ArrivingFrames {
  /** A connection may always hold this much, so that large values do not end small requests. */
  static final int FREE_BYTES = 16 << 10;

  /** The reason for which a connection is closed. */
  static final String FULL =
      "too many large requests of clients arrive at once; raise NodeOptions.maxPendingBytes";

  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();

  ArrivingFrames(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the handler that counts the frames of one connection. Its place is before the decoder.
   */
  ChannelHandler counterOf(FrameDecoder frames, Runnable close) {
    return new ChannelInboundHandlerAdapter() {
      private int counted;

      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message);
        int held = frames.bytesOfNext();
        if (!count(held > FREE_BYTES && context.channel().isActive() ? held : 0)) {
          var _ = count(0);
          close.run();
        }
      }

      @Override
      public void channelInactive(ChannelHandlerContext context) {
        var _ = count(0);
        context.fireChannelInactive();
      }

      /* Returns false if the connection has grown beyond the bound. A single frame always fits. */
      private boolean count(int now) {
        int more = now - counted;
        counted = now;
        return more == 0 || bytes.addAndGet(more) <= Math.max(maxBytes, now) || more < 0;
      }
    };
  }
}

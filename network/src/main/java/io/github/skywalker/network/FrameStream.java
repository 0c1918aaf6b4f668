package io.github.skywalker.network;

import com.google.protobuf.MessageLite;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;

/** Encodes and checks frames like a node, for tests that modify bytes in transit. */
public final class FrameStream {

  private FrameStream() {}

  public static byte[] frame(Envelope message) {
    return frame(Frame.newBuilder().addMessages(message).build());
  }

  public static byte[] frame(MessageLite payload) {
    ByteBuf frame = Frames.of(UnpooledByteBufAllocator.DEFAULT, payload);
    byte[] bytes = ByteBufUtil.getBytes(frame);
    frame.release();
    return bytes;
  }

  /** Whether a node that receives these bytes closes the connection without accepting any frame. */
  public static boolean isRefused(byte[] bytes, int maxPayloadBytes) {
    EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(maxPayloadBytes));
    try {
      channel.writeInbound(Unpooled.wrappedBuffer(bytes));
      return false;
    } catch (BadFrameException refused) {
      return channel.inboundMessages().isEmpty();
    } finally {
      channel.finishAndReleaseAll();
    }
  }
}

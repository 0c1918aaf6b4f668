package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.GroupRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rule Q10. */
final class ArrivingFramesTest {
  private static final int BOUND = 100_000;

  private final ArrivingFrames frames = new ArrivingFrames(BOUND);
  private final List<Upload> uploads = new ArrayList<>();

  /** A client that has sent a frame without its last byte. */
  private final class Upload {
    final EmbeddedChannel channel = new EmbeddedChannel();
    private final ByteBuf frame;

    Upload(int bytes) {
      uploads.add(this);
      FrameDecoder decoder = new FrameDecoder(1 << 20);
      Runnable close =
          () -> {
            var _ = channel.close();
          };
      channel.pipeline().addLast(frames.counterOf(decoder, close), decoder);
      frame =
          Frames.of(
              UnpooledByteBufAllocator.DEFAULT,
              GroupRequest.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])).build());
      channel.writeInbound(frame.readRetainedSlice(frame.readableBytes() - 1));
    }

    void finish() {
      channel.writeInbound(frame.retain());
      assertNotNull(channel.inboundMessages().peek());
    }
  }

  @AfterEach
  void release() {
    for (Upload each : uploads) {
      each.channel.finishAndReleaseAll();
      each.frame.release();
    }
  }

  @Test
  void aConnectionBeyondTheBoundIsClosedAndTheOthersContinue() {
    Upload first = new Upload(60_000);

    assertFalse(new Upload(60_000).channel.isOpen());

    new Upload(30_000).finish();
    first.finish();
    assertTrue(new Upload(90_000).channel.isOpen());
  }

  @Test
  void oneLargeFrameAndAllSmallOnesFit() {
    Upload large = new Upload(2 * BOUND);

    new Upload(ArrivingFrames.FREE_BYTES / 2).finish();
    large.finish();
  }

  @Test
  void aClosedConnectionFreesItsPart() {
    var _ = new Upload(90_000).channel.close();

    new Upload(90_000).finish();
  }
}

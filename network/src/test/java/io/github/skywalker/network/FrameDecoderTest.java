package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the format of frames, and how they are decoded. */
@ExtendWith(NoLeaks.class)
@Tag("real-time")
class FrameDecoderTest {

  private static final int LIMIT = 1_000;

  private final Frame first =
      Frame.newBuilder().addMessages(Messages.number(1)).addMessages(Messages.number(2)).build();
  private final Frame second =
      Frame.newBuilder().addMessages(Messages.value(new byte[LIMIT - 20])).build();

  @Test
  void framesAreWrittenInTheDocumentedFormat() {
    List<Envelope> messages = first.getMessagesList();
    int bytes =
        messages.stream().mapToInt(each -> Frames.sizeInFrame(each.getSerializedSize())).sum();
    ByteBuf frame =
        Frames.of(
            UnpooledByteBufAllocator.DEFAULT,
            messages.stream().map(OutgoingMessage::of).toList(),
            bytes);
    assertArrayEquals(RawNode.frame(first), ByteBufUtil.getBytes(frame));
    frame.release();
  }

  @Test
  void framesAreDecodedWhereverTheirBytesAreSplit() {
    byte[] both = concat(RawNode.frame(first), RawNode.frame(second));
    for (int cut = 0; cut <= both.length; cut++) {
      EmbeddedChannel channel = decoder(LIMIT);
      channel.writeInbound(Unpooled.copiedBuffer(both, 0, cut));
      channel.writeInbound(Unpooled.copiedBuffer(both, cut, both.length - cut));
      assertArrayEquals(first.toByteArray(), next(channel));
      assertArrayEquals(second.toByteArray(), next(channel));
      assertNull(channel.readInbound());
      channel.finishAndReleaseAll();
    }
  }

  @Test
  void aFrameMayBeExactlyAsLargeAsTheLimit() {
    EmbeddedChannel channel = decoder(10);
    channel.writeInbound(Unpooled.wrappedBuffer(RawNode.frame(new byte[10])));
    assertEquals(10, next(channel).length);
    assertThrows(
        BadFrameException.class,
        () -> channel.writeInbound(Unpooled.wrappedBuffer(RawNode.frame(new byte[11]))));
    channel.finishAndReleaseAll();
  }

  @Test
  void nothingIsDecodedAfterABadFrame() {
    EmbeddedChannel channel = decoder(LIMIT);
    byte[] bad = concat(RawNode.frame(0, 0, new byte[0]), RawNode.frame(first));
    assertThrows(BadFrameException.class, () -> channel.writeInbound(Unpooled.wrappedBuffer(bad)));
    assertNull(channel.readInbound());
    channel.finishAndReleaseAll();
  }

  /** If a longer length were accepted, the following frames would be lost without an error. */
  @Test
  void aFrameWithAFlippedBitIsRefusedAsSoonAsItHasArrived() {
    byte[] frame = RawNode.frame(first);
    for (int bit = 0; bit < frame.length * Byte.SIZE; bit++) {
      byte[] mutated = frame.clone();
      mutated[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      EmbeddedChannel channel = decoder(LIMIT);
      assertThrows(
          BadFrameException.class,
          () -> channel.writeInbound(Unpooled.wrappedBuffer(mutated)),
          "bit " + bit);
      channel.finishAndReleaseAll();
    }
  }

  @Test
  void mutatedBytesAreRefusedAndNothingElseIsThrown() {
    byte[] both = concat(RawNode.frame(first), RawNode.frame(second));
    Random random = new Random(5);
    int refused = 0;
    for (int i = 0; i < 5_000; i++) {
      byte[] mutated = both.clone();
      for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
        mutated[random.nextInt(mutated.length)] ^= (byte) (1 << random.nextInt(8));
      }
      if (i % 4 == 0) {
        mutated = Arrays.copyOf(mutated, random.nextInt(mutated.length));
      }
      EmbeddedChannel channel = decoder(LIMIT);
      try {
        channel.writeInbound(Unpooled.wrappedBuffer(mutated));
      } catch (BadFrameException expected) {
        refused++;
      }
      for (byte[] payload = next(channel); payload != null; payload = next(channel)) {
        if (!Arrays.equals(payload, first.toByteArray())) {
          assertArrayEquals(second.toByteArray(), payload);
        }
      }
      channel.finishAndReleaseAll();
    }
    assertTrue(refused > 3_000, "refused " + refused);
  }

  @Test
  void aStreamOfFramesIsDecodedInPiecesOfAnySize() {
    Random random = new Random(7);
    List<byte[]> payloads = new ArrayList<>();
    byte[] stream = new byte[0];
    for (int i = 0; i < 300; i++) {
      byte[] payload = new byte[1 + random.nextInt(i % 10 == 0 ? LIMIT : 30)];
      random.nextBytes(payload);
      payloads.add(payload);
      stream = concat(stream, RawNode.frame(payload));
    }
    for (int longest : new int[] {1, 20, 300, 5 * LIMIT}) {
      EmbeddedChannel channel = decoder(LIMIT);
      int at = 0;
      while (at < stream.length) {
        int piece = Math.min(stream.length - at, 1 + random.nextInt(longest));
        channel.writeInbound(Unpooled.copiedBuffer(stream, at, piece));
        at += piece;
      }
      payloads.forEach(payload -> assertArrayEquals(payload, next(channel)));
      assertNull(next(channel));
      channel.finishAndReleaseAll();
    }
  }

  /** Returns a channel that collects a copy of each payload. */
  private static EmbeddedChannel decoder(int limit) {
    return new EmbeddedChannel(
        new FrameDecoder(limit),
        new SimpleChannelInboundHandler<FrameDecoder.Payload>() {
          @Override
          protected void channelRead0(ChannelHandlerContext context, FrameDecoder.Payload payload) {
            int end = payload.offset() + payload.length();
            context.fireChannelRead(Arrays.copyOfRange(payload.bytes(), payload.offset(), end));
          }
        });
  }

  private static byte[] next(EmbeddedChannel channel) {
    return channel.readInbound();
  }

  private static byte[] concat(byte[] a, byte[] b) {
    byte[] both = Arrays.copyOf(a, a.length + b.length);
    System.arraycopy(b, 0, both, a.length, b.length);
    return both;
  }
}

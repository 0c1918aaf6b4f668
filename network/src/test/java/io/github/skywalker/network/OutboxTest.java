package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.proto.BulkMark;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the queue of outgoing messages. */
@ExtendWith(NoLeaks.class)
class OutboxTest {

  private static final int MAX_PAYLOAD_BYTES = 64 << 10;

  private final AtomicInteger wakeUps = new AtomicInteger();
  private final Outbox outbox = new Outbox(1 << 20, MAX_PAYLOAD_BYTES, wakeUps::incrementAndGet);

  @BeforeEach
  void open() {
    outbox.accepting(true);
  }

  @Test
  void theLoopIsWokenOnceForAllWaitingMessages() {
    for (int i = 0; i < 10; i++) {
      assertNull(offer(outbox, Messages.number(i)));
    }
    assertEquals(1, wakeUps.get());
    assertFalse(outbox.sleep());
    assertEquals(10, outbox.clear());
    assertTrue(outbox.sleep());
    offer(outbox, Messages.number(1));
    assertEquals(2, wakeUps.get());
    outbox.clear();
  }

  @Test
  void messagesAreCombinedIntoFewFramesInOrder() throws InvalidProtocolBufferException {
    List<Envelope> sent = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      // Some messages almost fill a frame.
      sent.add(Messages.value(new byte[i % 50 == 7 ? MAX_PAYLOAD_BYTES - 100 : 100 + i]));
      assertNull(offer(outbox, sent.get(i)));
    }
    List<Envelope> got = new ArrayList<>();
    int frames = 0;
    for (ByteBuf frame = next(); frame != null; frame = next()) {
      int payload = frame.getInt(0);
      assertEquals(frame.readableBytes() - Frames.HEADER_BYTES, payload);
      assertTrue(payload <= MAX_PAYLOAD_BYTES);
      got.addAll(Frame.parseFrom(frame.nioBuffer(Frames.HEADER_BYTES, payload)).getMessagesList());
      frame.release();
      frames++;
    }
    assertEquals(sent, got);
    assertTrue(frames <= 9, "frames: " + frames);
  }

  @Test
  void aFullQueueRefusesMessagesUntilThereIsRoom() {
    Envelope message = Messages.value(new byte[10_000]);
    int taken = 0;
    while (offer(outbox, message) == null) {
      taken++;
    }
    int cost = message.getSerializedSize() + Outbox.MESSAGE_OVERHEAD_BYTES;
    assertEquals((1 << 20) / 4 * 3 / cost, taken);
    assertEquals((long) taken * cost, outbox.queuedBytes());
    assertEquals(Outbox.FULL, offer(outbox, message));
    next().release();
    assertNull(offer(outbox, message));
    assertEquals(taken - 5, outbox.clear());
    assertEquals(0, outbox.queuedBytes());
    assertNull(offer(outbox, message));
    outbox.clear();
  }

  /** Rule Q8. */
  @Test
  void firstMessagesOvertakeOthersEvenIfTheQueueIsFull() throws InvalidProtocolBufferException {
    while (offer(outbox, Messages.value(new byte[10_000])) == null) {
      assertFalse(outbox.sleep());
    }
    assertNull(outbox.offer(OutgoingMessage.of(Messages.number(1)), true));
    assertNull(outbox.offer(OutgoingMessage.of(Messages.number(2)), true));

    ByteBuf frame = next();
    List<Envelope> sent =
        Frame.parseFrom(frame.nioBuffer(Frames.HEADER_BYTES, frame.getInt(0))).getMessagesList();
    assertEquals(List.of(Messages.number(1), Messages.number(2)), sent.subList(0, 2));
    assertEquals(Messages.value(new byte[10_000]), sent.get(2));
    frame.release();

    while (outbox.offer(OutgoingMessage.of(Messages.value(new byte[10_000])), true) == null) {
      assertTrue(outbox.queuedBytes() <= 1 << 20);
    }
    assertTrue(outbox.queuedBytes() > 1_000_000);
    outbox.clear();
    assertEquals(0, outbox.queuedBytes());
    assertTrue(outbox.sleep());
  }

  @Test
  void anEmptyQueueAcceptsAMessageLargerThanTheLimit() {
    Outbox tiny = new Outbox(1, MAX_PAYLOAD_BYTES, wakeUps::incrementAndGet);
    tiny.accepting(true);
    assertNull(offer(tiny, Messages.number(1)));
    assertEquals(Outbox.FULL, offer(tiny, Messages.number(2)));
    tiny.clear();
  }

  @Test
  void aMessageMayFillAFrameExactly() {
    int around = Frames.sizeInFrame(Messages.value(new byte[60_000]).getSerializedSize()) - 60_000;
    assertNull(offer(outbox, Messages.value(new byte[MAX_PAYLOAD_BYTES - around])));
    assertEquals(
        Outbox.TOO_LARGE, offer(outbox, Messages.value(new byte[MAX_PAYLOAD_BYTES - around + 1])));
    ByteBuf frame = next();
    assertEquals(MAX_PAYLOAD_BYTES, frame.getInt(0));
    frame.release();
  }

  @Test
  void messagesAreRefusedWithoutAConnection() {
    outbox.accepting(false);
    assertEquals(Outbox.NOT_CONNECTED, offer(outbox, Messages.number(1)));
    assertEquals(0, wakeUps.get());
  }

  private ByteBuf next() {
    return outbox.nextFrame(UnpooledByteBufAllocator.DEFAULT);
  }

  @Test
  void aFrameEndsAfterAMarkSoThatItsReceiptWaitsForNoLaterData() {
    Outbox queue = new Outbox(1 << 20, 1 << 20, () -> {});
    queue.accepting(true);
    Envelope mark = Envelope.newBuilder().setBulkMark(BulkMark.getDefaultInstance()).build();
    assertNull(offer(queue, mark));
    assertNull(offer(queue, mark));

    queue.nextFrame(ByteBufAllocator.DEFAULT).release();

    assertEquals(1, queue.clear());
  }

  private static String offer(Outbox to, Envelope message) {
    return to.offer(OutgoingMessage.of(message), false);
  }
}

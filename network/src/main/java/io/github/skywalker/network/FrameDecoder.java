package io.github.skywalker.network;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.github.skywalker.util.ByteReader;
import io.github.skywalker.util.NotInlined;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.lang.ref.WeakReference;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Splits the received bytes into frames, and passes each {@link Payload} to the next handler. It
 * checks the header before it waits for the payload, so a damaged length cannot block a connection.
 * Memory is allocated only for bytes that have arrived, so a false length cannot exhaust it.
 */
final class FrameDecoder extends ChannelInboundHandlerAdapter {

  /** The payload of a frame. The array is used again when the handler has returned. */
  record Payload(byte[] bytes, int offset, int length) {

    <T> T parse(Parser<T> parser) throws InvalidProtocolBufferException {
      return parser.parseFrom(bytes, offset, length);
    }
  }

  private static final byte[] EMPTY = new byte[0];

  private final CRC32C crc = new CRC32C();
  private int maxPayloadBytes;
  private long frames;
  private volatile long receivedBytes;

  /** Holds the bytes that are not decoded yet, from {@link #start} to {@link #end}. */
  private byte[] bytes = EMPTY;

  private int start;
  private int end;

  /** Offers the last array for the next frame. So an idle connection keeps no memory. */
  private WeakReference<byte[]> last = new WeakReference<>(EMPTY);

  FrameDecoder(int maxPayloadBytes) {
    this.maxPayloadBytes = maxPayloadBytes;
  }

  /** Sets the maximum payload of later frames, in bytes. */
  void limit(int newMaxPayloadBytes) {
    this.maxPayloadBytes = newMaxPayloadBytes;
  }

  long frames() {
    return frames;
  }

  /** The number of all bytes that have arrived. Thread: any. */
  long receivedBytes() {
    return receivedBytes;
  }

  /** The number of bytes of the next, incomplete frame that have arrived. */
  int bytesOfNext() {
    return end - start;
  }

  @Override
  @NotInlined
  public void channelRead(ChannelHandlerContext context, Object message) {
    append((ByteBuf) message);
    for (int length = nextLength(); length > 0; length = nextLength()) {
      Payload payload = new Payload(bytes, start + Frames.HEADER_BYTES, length);
      start = payload.offset + length;
      frames++;
      context.fireChannelRead(payload);
    }
    if (start == end) {
      clear();
    }
  }

  @NotInlined
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the loop of the connection writes.
  private void append(ByteBuf received) {
    try {
      int count = received.readableBytes();
      if (count > bytes.length - end) {
        makeRoom(count);
      }
      received.getBytes(received.readerIndex(), bytes, end, count);
      end += count;
      receivedBytes += count;
    } finally {
      received.release();
    }
  }

  private void makeRoom(int count) {
    int kept = bytesOfNext();
    long needed = (long) kept + count;
    byte[] array = Objects.requireNonNullElse(last.get(), EMPTY);
    if (needed > array.length) {
      long doubled = Math.min(2 * needed, (long) Frames.HEADER_BYTES + maxPayloadBytes + count);
      array = new byte[Math.toIntExact(Math.max(needed, doubled))];
      last = new WeakReference<>(array);
    }
    System.arraycopy(bytes, start, array, 0, kept);
    bytes = array;
    start = 0;
    end = kept;
  }

  /** Checks the next frame, and returns the length of its payload; 0 if it is incomplete. */
  @NotInlined
  private int nextLength() {
    if (bytesOfNext() < Integer.BYTES) {
      return 0;
    }
    ByteReader header = new ByteReader(bytes, start);
    int length = header.getInt();
    if (length <= 0 || length > maxPayloadBytes) {
      throw bad("a frame has an invalid length: it is empty or exceeds the limit");
    }
    if (bytesOfNext() < Frames.HEADER_BYTES) {
      return 0;
    }
    int ofPayload = header.getInt();
    if (header.getInt() != Frames.checksum(crc, bytes, start, Frames.CHECKED_HEADER_BYTES)) {
      throw bad("a frame has a wrong header checksum");
    }
    if (bytesOfNext() - Frames.HEADER_BYTES < length) {
      return 0;
    }
    if (ofPayload != Frames.checksum(crc, bytes, header.position(), length)) {
      throw bad("a frame has a wrong checksum");
    }
    return length;
  }

  /** Discards the remaining bytes and returns the exception to throw. */
  private BadFrameException bad(String reason) {
    clear();
    return new BadFrameException(reason);
  }

  private void clear() {
    bytes = EMPTY;
    start = 0;
    end = 0;
  }
}

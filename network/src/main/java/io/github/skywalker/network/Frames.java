package io.github.skywalker.network;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.github.skywalker.proto.Frame;
import io.github.skywalker.util.ByteWriter;
import io.github.skywalker.util.NotInlined;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes frames. A frame consists of:
 *
 * <ol>
 *   <li>the length of the payload (4 bytes)
 *   <li>the CRC32C of the payload (4 bytes)
 *   <li>the CRC32C of the previous 8 bytes (4 bytes)
 *   <li>the payload
 * </ol>
 *
 * <p>The header has its own checksum, so that a damaged length is detected before the receiver
 * waits for that many bytes. Messages are written directly into the buffer of the socket.
 */
final class Frames {

  static final int CHECKED_HEADER_BYTES = 2 * Integer.BYTES;
  static final int HEADER_BYTES = CHECKED_HEADER_BYTES + Integer.BYTES;

  private static final int MESSAGES_TAG =
      Frame.MESSAGES_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private Frames() {}

  /**
   * Returns the number of payload bytes for a message of this size, including its tag and length.
   */
  static int sizeInFrame(int messageBytes) {
    return CodedOutputStream.computeTagSize(Frame.MESSAGES_FIELD_NUMBER)
        + CodedOutputStream.computeUInt32SizeNoTag(messageBytes)
        + messageBytes;
  }

  /**
   * Returns a frame with several messages.
   *
   * @param payloadBytes the sum of their {@link #sizeInFrame}
   */
  static ByteBuf of(ByteBufAllocator buffers, List<OutgoingMessage> messages, int payloadBytes) {
    return frame(
        buffers,
        payloadBytes,
        out -> {
          for (int i = 0; i < messages.size(); i++) {
            OutgoingMessage message = messages.get(i);
            out.writeUInt32NoTag(MESSAGES_TAG);
            out.writeUInt32NoTag(message.size());
            message.writeTo(out);
          }
        });
  }

  static ByteBuf of(ByteBufAllocator buffers, MessageLite message) {
    return frame(buffers, message.getSerializedSize(), message::writeTo);
  }

  /** Receives the bytes of each message of a frame. */
  interface Taker {
    void take(byte[] bytes, int offset, int length) throws InvalidProtocolBufferException;
  }

  /** Splits the payload of a frame into its messages. */
  @NotInlined
  static void read(byte[] payload, int offset, int length, Taker taker)
      throws InvalidProtocolBufferException {
    CodedInputStream in = CodedInputStream.newInstance(payload, offset, length);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (tag == MESSAGES_TAG) {
          int size = in.readRawVarint32();
          int start = offset + in.getTotalBytesRead();
          in.skipRawBytes(size); // Checks the size.
          taker.take(payload, start, size);
        } else if (!in.skipField(tag)) {
          throw new InvalidProtocolBufferException("An end-group tag without a start-group tag");
        }
      }
    } catch (InvalidProtocolBufferException invalid) {
      throw invalid;
    } catch (IOException impossible) {
      throw new IllegalStateException("A buffer in memory cannot be read", impossible);
    }
  }

  static int checksum(CRC32C crc, byte[] bytes, int offset, int length) {
    crc.reset();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /** Returns the header of a frame whose payload consists of two arrays. */
  static byte[] header(byte[] start, byte[] rest) {
    CRC32C crc = new CRC32C();
    crc.update(start);
    crc.update(rest);
    return header(start.length + rest.length, crc);
  }

  private static byte[] header(ByteBuffer payload) {
    int length = payload.remaining();
    CRC32C crc = new CRC32C();
    crc.update(payload);
    return header(length, crc);
  }

  private static byte[] header(int length, CRC32C crc) {
    byte[] header = new byte[HEADER_BYTES];
    ByteWriter out = new ByteWriter(header);
    out.putInt(length);
    out.putInt((int) crc.getValue());
    out.putInt(checksum(crc, header, 0, CHECKED_HEADER_BYTES));
    return header;
  }

  @NotInlined
  private static ByteBuf frame(ByteBufAllocator buffers, int payloadBytes, Payload payload) {
    ByteBuf frame = buffers.directBuffer(HEADER_BYTES + payloadBytes);
    boolean written = false;
    try {
      ByteBuffer place = frame.internalNioBuffer(0, HEADER_BYTES + payloadBytes);
      int start = place.position();
      CodedOutputStream out = CodedOutputStream.newInstance(place.position(start + HEADER_BYTES));
      payload.write(out);
      out.flush();
      out.checkNoSpaceLeft();
      place.put(start, header(place.position(start + HEADER_BYTES)));
      frame.writerIndex(HEADER_BYTES + payloadBytes);
      written = true;
      return frame;
    } catch (IOException impossible) {
      throw new IllegalStateException(
          "A message has a different size than it has reported", impossible);
    } finally {
      if (!written) {
        frame.release();
      }
    }
  }

  private interface Payload {
    void write(CodedOutputStream out) throws IOException;
  }
}

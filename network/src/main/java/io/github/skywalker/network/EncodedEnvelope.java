package io.github.skywalker.network;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.util.Arrays;

/**
 * The bytes of an {@link Envelope}, in two parts, so that a value is not copied before it is sent.
 * The arrays must not change.
 *
 * @param head holds the first part, from {@code start} to its end
 */
public record EncodedEnvelope(byte[] head, int start, byte[] body) implements OutgoingMessage {
  @Override
  public int size() {
    return head.length - start + body.length;
  }

  @Override
  public void writeTo(CodedOutputStream out) throws IOException {
    out.writeRawBytes(head, start, head.length - start);
    out.writeRawBytes(body);
  }

  /** Returns a copy of both parts. */
  public byte[] toBytes() {
    byte[] bytes = Arrays.copyOfRange(head, start, start + size());
    System.arraycopy(body, 0, bytes, head.length - start, body.length);
    return bytes;
  }

  public Envelope parse() {
    try {
      return Envelope.parseFrom(toBytes());
    } catch (InvalidProtocolBufferException invalid) {
      throw new IllegalStateException("This node has encoded an invalid message", invalid);
    }
  }
}

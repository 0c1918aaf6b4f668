package io.github.skywalker.network;

import com.google.protobuf.CodedOutputStream;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;

/** A message that waits for a connection, and writes itself as an {@link Envelope}. */
interface OutgoingMessage {
  /** The number of bytes that {@link #writeTo} writes. */
  int size();

  void writeTo(CodedOutputStream out) throws IOException;

  /** Whether the receiver must get this message without waiting for the bytes of later ones. */
  default boolean endsFrame() {
    return false;
  }

  static OutgoingMessage of(Envelope message) {
    return new OutgoingMessage() {
      @Override
      public int size() {
        return message.getSerializedSize();
      }

      @Override
      public void writeTo(CodedOutputStream out) throws IOException {
        message.writeTo(out);
      }

      @Override
      public boolean endsFrame() {
        return message.hasBulkMark();
      }
    };
  }
}

package io.github.skywalker.examples.saber.server;

import io.github.skywalker.examples.saber.wire.Decoder;
import java.nio.ByteBuffer;
import org.apache.zookeeper.ZooDefs.OpCode;

/**
 * A request of a client.
 *
 * @param frame the header and the body
 * @param arrival the time of arrival, by {@link System#nanoTime}
 */
record Request(int xid, int type, byte[] frame, long arrival) {

  static final int HEADER_BYTES = 8;

  static Request of(byte[] frame, long arrival) {
    ByteBuffer header = ByteBuffer.wrap(frame);
    return new Request(header.getInt(), header.getInt(), frame, arrival);
  }

  /** Whether requests of this type change the tree. */
  static boolean isWrite(int type) {
    return switch (type) {
      case OpCode.create,
          OpCode.create2,
          OpCode.createContainer,
          OpCode.createTTL,
          OpCode.delete,
          OpCode.setData,
          OpCode.setACL,
          OpCode.multi ->
          true;
      default -> false;
    };
  }

  Decoder body() {
    return new Decoder(ByteBuffer.wrap(frame).position(HEADER_BYTES));
  }

  /** The approximate memory that the request takes, in bytes. */
  int weight() {
    return frame.length + 128;
  }
}

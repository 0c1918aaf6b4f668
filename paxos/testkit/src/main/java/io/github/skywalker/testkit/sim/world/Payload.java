package io.github.skywalker.testkit.sim.world;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The payload of simulated proposals: the number of the operation, then bytes that are computed
 * from it. In an {@link Experiment}, a user's command follows the number, whose bits are inverted.
 */
public final class Payload {

  public static final int MIN_BYTES = Long.BYTES;

  private Payload() {}

  public static byte[] of(long operation, int length) {
    ByteBuffer bytes = ByteBuffer.allocate(Math.max(MIN_BYTES, length));
    bytes.putLong(operation);
    while (bytes.hasRemaining()) {
      bytes.put((byte) (operation * 31 + bytes.position()));
    }
    return bytes.array();
  }

  /** Returns a payload that carries a user's command. */
  public static byte[] carrying(long operation, byte[] command) {
    return ByteBuffer.allocate(MIN_BYTES + command.length).putLong(~operation).put(command).array();
  }

  /** Returns the user's command in a payload. */
  public static byte[] command(ByteBuffer payload) {
    byte[] command = new byte[payload.remaining() - MIN_BYTES];
    payload.duplicate().position(payload.position() + MIN_BYTES).get(command);
    return command;
  }

  /**
   * Returns the number of the operation, or -1 if these bytes are not a payload of the simulator.
   */
  public static long operation(ByteBuffer payload) {
    if (payload.remaining() < MIN_BYTES) {
      return -1;
    }
    ByteBuffer bytes = payload.duplicate();
    long operation = bytes.getLong();
    if (operation < 0) {
      return ~operation;
    }
    while (bytes.hasRemaining()) {
      int at = bytes.position();
      if (bytes.get() != (byte) (operation * 31 + at)) {
        return -1;
      }
    }
    return operation;
  }

  /** Overwrites a proposed array, as a caller may do once it has its result. */
  public static void reuse(byte[] proposed) {
    Arrays.fill(proposed, (byte) -1);
  }
}

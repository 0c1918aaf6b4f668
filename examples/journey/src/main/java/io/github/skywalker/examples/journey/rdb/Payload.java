package io.github.skywalker.examples.journey.rdb;

import io.github.skywalker.examples.journey.keyspace.CommandException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.LongConsumer;

/** Reads the argument of RESTORE: a type, a value, the version of the format, and a checksum. */
public final class Payload {

  private static final int VERSION_BYTES = 2;

  /** The length of the version and the checksum. */
  static final int FOOTER_BYTES = VERSION_BYTES + Long.BYTES;

  private Payload() {}

  /** Returns whether the version is known and the checksum is right. */
  public static boolean isIntact(byte[] payload) {
    if (payload.length < FOOTER_BYTES) {
      return false;
    }
    Crc64 crc = new Crc64();
    crc.update(payload, 0, payload.length - Long.BYTES);
    return RdbCodes.isKnownVersion(version(payload)) && crc.value() == checksum(payload);
  }

  /**
   * Passes the value of an intact payload to a sink.
   *
   * @param expands receives the length of each compressed string before it is expanded
   * @throws RdbException if the value is damaged
   * @throws CommandException if journey cannot store the value
   */
  public static void read(byte[] payload, LongConsumer expands, ValueSink sink) throws IOException {
    RdbInput.Listener listener =
        new RdbInput.Listener() {
          @Override
          public void expands(long bytes) {
            expands.accept(bytes);
          }

          @Override
          public void unsupported(String content) {
            throw new CommandException("ERR journey cannot store " + content);
          }
        };
    RdbInput in = new RdbInput(payload, payload.length - FOOTER_BYTES, listener);
    new ValueReader(in, version(payload), sink).read(in.unsignedByte());
  }

  /** Returns the version in an array that ends with a footer. */
  static int version(byte[] payload) {
    return littleEndian(payload).getChar(payload.length - FOOTER_BYTES);
  }

  static long checksum(byte[] payload) {
    return littleEndian(payload).getLong(payload.length - Long.BYTES);
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}

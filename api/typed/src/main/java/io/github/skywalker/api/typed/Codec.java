package io.github.skywalker.api.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Converts values to bytes and back. Both directions must be deterministic. Commands stay in the
 * log, so later releases must decode the bytes of earlier ones. Thread: any.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {

  /** Returns the bytes of a value. The codec must not change the array afterwards. */
  byte[] encode(T value);

  /**
   * Returns the value of some bytes. They can come from any client, so check a length in them
   * before allocating memory for it. A later call must not change the value.
   *
   * @throws IOException if the bytes are invalid. A {@link RuntimeException} has the same effect.
   */
  T decode(byte[] bytes) throws IOException;

  /**
   * Decodes a query, or a command that has not entered the log yet. So it may have stricter limits
   * than {@link #decode}, which must accept all that an earlier release has stored. Default: calls
   * that method.
   *
   * @throws IOException as {@link #decode}
   * @throws RefusedException to give the caller a reason
   */
  default T decodeRequest(byte[] bytes) throws IOException {
    return decode(bytes);
  }

  /**
   * Returns whether one machine may call this codec on several threads at once, to check new
   * commands while it executes others. Default: false, so that it uses a lock.
   */
  default boolean isThreadSafe() {
    return false;
  }

  /** Returns the codec of a protobuf message, for example {@code protobuf(Deposit.parser())}. */
  static <M extends MessageLite> Codec<M> protobuf(Parser<M> parser) {
    return new ProtobufCodec<>(parser);
  }

  /** Returns the codec of text in UTF-8. It does not decode malformed bytes. */
  static Codec<String> text() {
    return new Codec<>() {
      @Override
      public boolean isThreadSafe() {
        return true;
      }

      @Override
      public byte[] encode(String text) {
        return text.getBytes(UTF_8);
      }

      @Override
      public String decode(byte[] bytes) throws IOException {
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      }
    };
  }
}

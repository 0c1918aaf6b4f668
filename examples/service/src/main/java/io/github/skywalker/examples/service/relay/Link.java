package io.github.skywalker.examples.service.relay;

/**
 * Decides how a {@link Relay} treats one direction of its connections. A piece consists of the
 * bytes that the relay reads at once. Thread: any.
 */
public interface Link {

  /** Returns the delay of the next piece, or of the end. A piece never passes an earlier one. */
  long delayNanos();

  /** Whether all bytes and the end of the stream must wait. */
  default boolean isBlocked() {
    return false;
  }

  /** Returns the number of waiting bytes at which the relay stops reading from a sender. */
  default long maxWaitingBytes() {
    return Long.MAX_VALUE;
  }

  /** Passes on a piece, which is not empty and may be changed. Thread: the reader of the relay. */
  default void pass(byte[] piece, Pipe pipe) {
    pipe.send(piece);
  }
}

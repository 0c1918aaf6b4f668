package io.github.skywalker.api.typed;

import java.io.IOException;

/**
 * Encodes the {@linkplain RefusedException#reason() reasons} of refusals; see {@link
 * Codecs#withRefusals}. A service of records needs no implementation of its own. Thread: any.
 */
public interface RefusalCodec {
  /**
   * Returns the bytes of a reason, which must be equal on all replicas.
   *
   * @throws IllegalArgumentException if it cannot be encoded
   */
  byte[] encode(Object reason);

  /** Returns a text for callers that cannot decode a reason, after {@link #encode} has taken it. */
  String nameOf(Object reason);

  /**
   * Returns the reason in the result of {@link #encode}.
   *
   * @throws IOException if this release does not know it
   */
  Object decode(byte[] bytes) throws IOException;
}

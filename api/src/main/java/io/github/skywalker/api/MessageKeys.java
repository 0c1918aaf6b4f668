package io.github.skywalker.api;

import java.util.Optional;

/**
 * The keys that are stored with a message of {@link Effects#sendToKey}, as the bytes that {@link
 * Shard#indexOf} takes.
 *
 * @param target selects the shard that executes the message
 * @param sender the key on whose behalf the message is sent, and to which its reply belongs
 */
@SuppressWarnings("ArrayRecordComponent") // Like a MessageReply.
public record MessageKeys(byte[] target, Optional<byte[]> sender) {
  /** The most bytes of each key. */
  public static final int MAX_BYTES = 16 << 10;

  /** Returns whether both keys are within {@link #MAX_BYTES}. */
  public boolean fit() {
    return target.length <= MAX_BYTES && sender.map(key -> key.length).orElse(0) <= MAX_BYTES;
  }

  /** Returns the same keys in new arrays. */
  public MessageKeys copy() {
    return new MessageKeys(target.clone(), sender.map(byte[]::clone));
  }
}

package io.github.skywalker.storage.disk;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Maps a random id, of a data directory or of a start of a node, to a number. */
public final class IdHash {

  private IdHash() {}

  /** Returns the first eight bytes of the SHA-256 hash of an id. */
  public static long of(byte[] id) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(id)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This Java runtime does not support SHA-256", e);
    }
  }
}

package io.github.skywalker.storage.disk;

import io.github.skywalker.util.Checksum;
import java.nio.ByteBuffer;

/** Maps a random id, of a data directory or of a start of a node, to a number. */
public final class IdHash {

  private IdHash() {}

  /** Returns the first eight bytes of the SHA-256 hash of an id. */
  public static long of(byte[] id) {
    return ByteBuffer.wrap(Checksum.sha256().digest(id)).getLong();
  }
}

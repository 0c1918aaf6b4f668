package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys that consecutive commands have changed, and those that tracking clients have read
 * between the changes. They are packed into one array, because a group emits them for each write.
 * Not thread-safe.
 */
public final class KeyChanges {

  /** Takes the keys in their order. A client is named by its {@link CommandClient#id}. */
  public interface Receiver {
    void changed(byte[] key, long writer);

    void read(byte[] key, long reader);
  }

  private static final byte CHANGED = 0;
  private static final byte READ = 1;

  private final ByteChunks bytes = new ByteChunks();

  /** The key and the client of the last entry, if that is a change. */
  private byte @Nullable [] lastKey;

  private long lastWriter;

  KeyChanges() {}

  int size() {
    return bytes.size();
  }

  void changed(byte[] key, long writer) {
    if (writer != lastWriter || !Arrays.equals(key, lastKey)) {
      add(CHANGED, key, writer);
      lastKey = key;
      lastWriter = writer;
    }
  }

  void read(byte[] key, long reader) {
    add(READ, key, reader);
    lastKey = null;
  }

  private void add(byte kind, byte[] key, long client) {
    bytes.put(kind);
    Encoding.put(bytes, client);
    Encoding.put(bytes, key, key.length);
  }

  byte[] encode() {
    return bytes.read(0, bytes.size());
  }

  public static void decode(byte[] encoded, Receiver receiver) {
    ByteBuffer from = ByteBuffer.wrap(encoded);
    while (from.hasRemaining()) {
      byte kind = from.get();
      long client = from.getLong();
      if (kind == READ) {
        receiver.read(Encoding.get(from), client);
      } else {
        receiver.changed(Encoding.get(from), client);
      }
    }
  }
}

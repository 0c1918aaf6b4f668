package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A queue of entries that consist of arrays. It keeps the newest entries in memory, and the others
 * in temporary records. It must be empty at the end of each instance.
 */
final class Spool {
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int ARRAY_OVERHEAD = 32;

  private final Records records;
  private final byte type;
  private final List<byte[][]> newest = new ArrayList<>();
  private long newestBytes;
  private long chunks;

  /** Creates a queue whose records have a type of the {@link Layout}. */
  Spool(Records records, byte type) {
    this.records = records;
    this.type = type;
  }

  void add(byte[]... entry) {
    if (newestBytes > CHUNK_BYTES) {
      storeNewest();
    }
    newest.add(entry);
    for (byte[] array : entry) {
      newestBytes += (long) ARRAY_OVERHEAD + array.length;
    }
  }

  private void storeNewest() {
    ByteArrayDataOutput out = ByteStreams.newDataOutput((int) newestBytes);
    for (byte[][] entry : newest) {
      out.writeByte(entry.length);
      for (byte[] array : entry) {
        out.writeInt(array.length);
        out.write(array);
      }
    }
    newest.clear();
    newestBytes = 0;
    records.put(keyOf(chunks++), out.toByteArray());
  }

  /** Passes all entries to an action, the oldest first. */
  void forEach(Consumer<byte[][]> action) {
    for (long chunk = 0; chunk < chunks; chunk++) {
      ByteBuffer from = ByteBuffer.wrap(requireNonNull(records.get(keyOf(chunk))));
      while (from.hasRemaining()) {
        byte[][] entry = new byte[from.get()][];
        for (int i = 0; i < entry.length; i++) {
          entry[i] = new byte[from.getInt()];
          from.get(entry[i]);
        }
        action.accept(entry);
      }
    }
    newest.forEach(action);
  }

  void clear() {
    while (chunks > 0) {
      records.delete(keyOf(--chunks));
    }
    newest.clear();
    newestBytes = 0;
  }

  private byte[] keyOf(long chunk) {
    return Layout.numbered(type, chunk, Bytes.EMPTY);
  }
}

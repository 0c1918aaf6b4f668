package io.github.skywalker.machine.tables;

import com.google.common.primitives.Longs;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Computes the other entries of a {@link Layout} from its rows and timers. Not thread-safe. */
final class DerivedEntries {
  private final Digest digest = new Digest();
  private byte @Nullable [] nextDue;

  /** The value of {@link Layout#IMPORTED_TYPES}; null if there is none. */
  private final byte @Nullable [] types;

  DerivedEntries(byte @Nullable [] types) {
    this.types = types;
  }

  /** Takes a row or a timer. Each key must come once. */
  void add(byte[] key, byte[] value, BiConsumer<byte[], byte[]> output) {
    digest.change(key, null, value);
    if (Layout.isTimer(key)) {
      byte[] due = Layout.due(Longs.fromByteArray(value), key);
      output.accept(due, new byte[0]);
      nextDue = nextDue == null || Layout.isBefore(due, nextDue) ? due : nextDue;
    }
  }

  /** Passes on the last entries, and returns the digest. */
  byte[] end(BiConsumer<byte[], byte[]> output) {
    if (nextDue != null) {
      output.accept(Layout.NEXT_DUE, nextDue);
    }
    if (types != null) {
      output.accept(Layout.IMPORTED_TYPES, types);
    }
    return digest.toBytes();
  }
}

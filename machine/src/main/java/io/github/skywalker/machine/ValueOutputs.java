package io.github.skywalker.machine;

import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the large outputs of one value, from their commands until the callers have their results.
 * Rule Q12. Thread: apply loop.
 */
final class ValueOutputs implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ValueOutputs.class);

  private final SpillStore store;

  /** Whether a caller may get the arrays of the outputs, and change them. */
  final boolean hasCallers;

  /** The oldest output first; null until there is one. */
  private @Nullable ArrayDeque<HeldBytes> held;

  private long heldBytes;

  /** Null if the value has no steps of the feed. */
  private @Nullable FeedPass messages;

  /** The last result of {@link #copyNewest}. */
  private Map<HeldBytes, byte[]> copied = Map.of();

  /**
   * Begins a value.
   *
   * @param hasCallers if false, only the outputs for {@link #copyNewest} are needed
   */
  ValueOutputs(SpillStore store, boolean hasCallers) {
    this.store = store;
    this.hasCallers = hasCallers;
  }

  /** Returns a pass, whose results of messages {@link #close} then releases too. */
  FeedPass own(FeedPass pass) {
    messages = pass;
    return pass;
  }

  /** Returns {@link HeldBytes} in place of a large array, and any other output as it is. */
  @Nullable Object hold(@Nullable Object output) {
    return output instanceof byte[] bytes && bytes.length > HeldBytes.MAX_PLAIN_BYTES
        ? holdLarge(bytes)
        : output;
  }

  private HeldBytes holdLarge(byte[] bytes) {
    if (held == null) {
      held = new ArrayDeque<>();
    }
    heldBytes += bytes.length;
    while (!hasCallers && !held.isEmpty() && heldBytes > StoredResults.MAX_LARGE_BYTES) {
      heldBytes -= held.element().length();
      held.remove().release();
    }
    HeldBytes output = store.hold(bytes);
    held.add(output);
    return output;
  }

  /** Returns the result of a repeated request, with its large output held like any other. */
  @Nullable FirstResult holdRepeated(@Nullable FirstResult result) {
    return result instanceof FirstResult.Executed first
            && first.output() instanceof byte[] bytes
            && bytes.length > HeldBytes.MAX_PLAIN_BYTES
        ? new FirstResult.Executed(first.instance(), holdLarge(bytes), true)
        : result;
  }

  /**
   * Returns copies of the newest outputs, as many as {@link StoredResults} can keep. Repeated calls
   * return the same arrays, which must not be changed.
   */
  Map<HeldBytes, byte[]> copyNewest() {
    if (held == null) {
      return Map.of();
    }
    Map<HeldBytes, byte[]> copies = new HashMap<>();
    long room = StoredResults.MAX_LARGE_BYTES;
    for (Iterator<HeldBytes> newest = held.descendingIterator(); newest.hasNext() && room > 0; ) {
      HeldBytes output = newest.next();
      room -= output.length();
      try {
        if (room >= 0 && output.length() <= SessionTable.MAX_OUTPUT_BYTES) {
          copies.put(output, copyOf(output));
        }
      } catch (IOException lost) {
        log.debug("An output is not stored for repetitions", lost); // Its caller is told.
      }
    }
    copied = copies;
    return Collections.unmodifiableMap(copies);
  }

  private byte[] copyOf(HeldBytes output) throws IOException {
    byte[] earlier = copied.get(output);
    if (earlier != null) {
      return earlier;
    }
    return hasCallers && output.isOnHeap() ? output.read().clone() : output.read();
  }

  @Override
  public void close() {
    if (messages != null) {
      messages.close();
      messages = null;
    }
    if (held != null) {
      held.forEach(HeldBytes::release);
      held = null;
      copied = Map.of();
    }
  }
}

package io.github.skywalker.machine;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Creates read-only views of the payloads of one value. The entries of a received value share an
 * array, so each entry needs only one slice of a shared buffer.
 */
final class Payloads {
  private byte @Nullable [] array;
  private @Nullable ByteBuffer whole;

  /** Returns the same as {@link Entry#payload}. */
  ByteBuffer of(Entry entry) {
    if (entry.length() == entry.bytes().length) {
      return ByteBuffer.wrap(entry.bytes()).asReadOnlyBuffer();
    }
    if (whole == null || array != entry.bytes()) {
      array = entry.bytes();
      whole = ByteBuffer.wrap(array).asReadOnlyBuffer();
    }
    return whole.slice(entry.offset(), entry.length());
  }
}

package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A growing sequence of bytes in arrays of limited size. Unlike a single array, it needs neither
 * contiguous memory nor a second copy while it grows. Not thread-safe.
 */
public final class ByteChunks {
  private static final int CHUNK_BITS = 17;
  private static final int CHUNK_BYTES = 1 << CHUNK_BITS;

  /** Receives bytes, and keeps no reference to the array. */
  public interface Sink {
    void put(byte[] array, int offset, int length);
  }

  /** All chunks but the last one are full. */
  private final List<byte[]> chunks = new ArrayList<>(1);

  private byte[] last;
  private int lastStart;
  private int size;

  public ByteChunks() {
    last = new byte[64];
    chunks.add(last);
  }

  public int size() {
    return size;
  }

  public byte get(int index) {
    return index >= lastStart
        ? last[index - lastStart]
        : chunks.get(index >>> CHUNK_BITS)[index & (CHUNK_BYTES - 1)];
  }

  public void put(byte value) {
    if (size - lastStart == last.length) {
      grow(1);
    }
    last[size++ - lastStart] = value;
  }

  public void put(byte[] array, int offset, int length) {
    if (length <= last.length - (size - lastStart)) {
      System.arraycopy(array, offset, last, size - lastStart, length);
      size += length;
      return;
    }
    for (int done = 0; done < length; ) {
      if (size - lastStart == last.length) {
        grow(length - done);
      }
      int count = Math.min(length - done, last.length - (size - lastStart));
      System.arraycopy(array, offset + done, last, size - lastStart, count);
      size += count;
      done += count;
    }
  }

  /** Appends one byte for each character. */
  public void put(String text) {
    for (int i = 0; i < text.length(); i++) {
      put((byte) text.charAt(i));
    }
  }

  private void grow(int more) {
    if (last.length < CHUNK_BYTES) {
      last = Arrays.copyOf(last, (int) Math.min(CHUNK_BYTES, 2L * last.length + more));
      chunks.set(chunks.size() - 1, last);
    } else {
      last = new byte[CHUNK_BYTES];
      lastStart = size;
      chunks.add(last);
    }
  }

  /** Passes a range to a sink, in one or more pieces. */
  public void copy(int from, int to, Sink sink) {
    for (int at = from; at < to; ) {
      int offset = at & (CHUNK_BYTES - 1);
      int count = Math.min(to - at, CHUNK_BYTES - offset);
      sink.put(chunks.get(at >>> CHUNK_BITS), offset, count);
      at += count;
    }
  }

  /** Returns a copy of a range. */
  public byte[] read(int from, int to) {
    ByteBuffer copy = ByteBuffer.allocate(to - from);
    copy(from, to, copy::put);
    return copy.array();
  }

  /** Removes the bytes from an index on. */
  public void truncate(int length) {
    while (length < lastStart) {
      chunks.remove(chunks.size() - 1);
      last = chunks.get(chunks.size() - 1);
      lastStart -= CHUNK_BYTES;
    }
    size = length;
  }

  /** Frees the whole chunks before an index. Their bytes must not be read again. */
  public void freeBefore(int index) {
    for (int i = Math.min(index, lastStart) / CHUNK_BYTES - 1;
        i >= 0 && chunks.get(i).length > 0;
        i--) {
      chunks.set(i, Bytes.EMPTY);
    }
  }

  /** Frees the unused room, if it is larger than the content. */
  public void trim() {
    if (last.length > 2L * size + 512) {
      last = Arrays.copyOf(last, size);
      chunks.set(0, last);
    }
  }

  /** Returns the allocated bytes. */
  public int capacity() {
    return lastStart + last.length;
  }
}

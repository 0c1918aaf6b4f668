package io.github.skywalker.paxos.runtime.codec;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the array out of a {@link ByteString} without a copy, if the string consists of one whole
 * array. Otherwise the bytes are copied.
 */
final class BackingArray extends ByteOutput {

  private final int size;
  private byte @Nullable [] array;

  private BackingArray(int size) {
    this.size = size;
  }

  /**
   * Returns the bytes. The caller must not change them, since the string may use the same array.
   */
  static byte[] of(ByteString string) {
    BackingArray taken = new BackingArray(string.size());
    try {
      UnsafeByteOperations.unsafeWriteTo(string, taken);
    } catch (IOException impossible) {
      throw new AssertionError("Nothing was written", impossible);
    }
    byte[] whole = taken.array;
    return whole != null ? whole : string.toByteArray();
  }

  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    if (offset == 0 && length == value.length && length == size) {
      array = value;
    }
  }

  @Override
  public void write(byte[] value, int offset, int length) {}

  @Override
  public void write(byte value) {}

  @Override
  public void write(ByteBuffer value) {}

  @Override
  public void writeLazy(ByteBuffer value) {}
}

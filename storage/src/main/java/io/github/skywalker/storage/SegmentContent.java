package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a segment file, of which at most 1 MiB is in memory. They are read in chunks.
 *
 * <p>An offset always has the same byte, so a caller can verify a batch first and use it later. If
 * a chunk is read again and differs, the call throws a {@link DamagedException}.
 *
 * <p>Thread: one at a time.
 */
final class SegmentContent {

  /** Fills a buffer with the bytes at an offset. */
  @FunctionalInterface
  interface Source {
    void read(ByteBuffer into, int offset) throws IOException;
  }

  static final int CHUNK_BYTES = 256 << 10;
  static final int CHUNKS_IN_MEMORY = 4;

  private final String name;
  private final int length;
  private final Source source;
  private final @Nullable ByteBuffer[] buffers = new ByteBuffer[CHUNKS_IN_MEMORY];

  /** The number of the chunk in each buffer; -1 if there is none. */
  private final int[] buffered = new int[CHUNKS_IN_MEMORY];

  /** The checksum of each chunk in {@link #readBefore}. */
  private final int[] checksums;

  private final BitSet readBefore = new BitSet();

  SegmentContent(String name, int length, Source source) {
    this.name = name;
    this.length = length;
    this.source = source;
    this.checksums = new int[length / CHUNK_BYTES + 1];
    Arrays.fill(buffered, -1);
  }

  /** Like {@link #of(SegmentFile, int)}, for the whole file. */
  static SegmentContent of(SegmentFile file) {
    return of(file, file.capacity());
  }

  /** Returns the first bytes of a file. */
  static SegmentContent of(SegmentFile file, int length) {
    return new SegmentContent(file.toString(), length, file::read);
  }

  int length() {
    return length;
  }

  int getInt(int offset) throws IOException {
    int at = offset % CHUNK_BYTES;
    return at + Integer.BYTES <= CHUNK_BYTES
        ? chunkAt(offset).getInt(at)
        : ByteBuffer.wrap(bytes(offset, Integer.BYTES)).getInt();
  }

  long getLong(int offset) throws IOException {
    int at = offset % CHUNK_BYTES;
    return at + Long.BYTES <= CHUNK_BYTES
        ? chunkAt(offset).getLong(at)
        : ByteBuffer.wrap(bytes(offset, Long.BYTES)).getLong();
  }

  /** Returns a copy of some bytes. The count must come from bytes whose checksum was verified. */
  byte[] bytes(int offset, int count) throws IOException {
    byte[] copy = new byte[count];
    forEachPart(offset, count, (part, at) -> part.get(copy, at - offset, part.remaining()));
    return copy;
  }

  /** Adds some bytes to a checksum. */
  void update(CRC32C crc, int offset, int count) throws IOException {
    forEachPart(offset, count, (part, at) -> crc.update(part));
  }

  /** Writes all bytes to a position in a file. */
  void writeTo(Disk.DiskFile file, long position) throws IOException {
    forEachPart(0, length, (part, at) -> file.write(part, position + at));
  }

  @FunctionalInterface
  private interface PartVisitor {
    void part(ByteBuffer part, int offset) throws IOException;
  }

  private void forEachPart(int offset, int count, PartVisitor visitor) throws IOException {
    Objects.checkFromIndexSize(offset, count, length);
    int end = offset + count;
    int at = offset;
    while (at < end) {
      int bytes = Math.min(end - at, CHUNK_BYTES - at % CHUNK_BYTES);
      visitor.part(chunkAt(at).slice(at % CHUNK_BYTES, bytes), at);
      at += bytes;
    }
  }

  private ByteBuffer chunkAt(int offset) throws IOException {
    int chunk = offset / CHUNK_BYTES;
    int slot = chunk % CHUNKS_IN_MEMORY;
    ByteBuffer buffer = buffers[slot];
    if (buffer == null) {
      buffer = ByteBuffer.allocate(Math.min(length, CHUNK_BYTES));
      buffers[slot] = buffer;
    }
    if (buffered[slot] != chunk) {
      buffered[slot] = -1;
      load(chunk, buffer);
      buffered[slot] = chunk;
    }
    return buffer;
  }

  private void load(int chunk, ByteBuffer into) throws IOException {
    int offset = chunk * CHUNK_BYTES;
    int bytes = Math.min(CHUNK_BYTES, length - offset);
    source.read(into.clear().limit(bytes), offset);
    into.put(new byte[into.remaining()]); // The file may have been cut.
    into.flip();
    int checksum = BatchFormat.crcOf(into, 0, bytes);
    if (readBefore.get(chunk) && checksums[chunk] != checksum) {
      throw new DamagedException(name + " changed while it was read. Try again.");
    }
    readBefore.set(chunk);
    checksums[chunk] = checksum;
  }
}

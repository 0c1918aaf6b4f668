package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.ByteWriter;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes batches, and writes each of them with one call.
 *
 * <p>If possible, it writes whole pages, which bypass the page cache of the operating system. The
 * first page may begin with the end of the previous batch, which is then written again. If this
 * writer has not written that part, it does not know its content, and writes only the batch.
 */
final class BatchWriter {

  private static final int PAGE_BYTES = Disk.PAGE_BYTES;

  /** The maximum size of the buffer that is kept after a batch was written. */
  private static final int MAX_KEPT_BYTES = 32 << 20;

  private static final byte[] ZEROS = new byte[PAGE_BYTES];
  private static final int MIN_BYTES = 256 << 10;

  private final long dataIdHash;
  private final CRC32C crc = new CRC32C();
  private final byte[] recordHeader = new byte[BatchFormat.RECORD_HEADER_BYTES];

  /**
   * A direct buffer that starts at a page boundary, or a heap buffer if there is not enough direct
   * memory. Begins with the known content of the page where the next batch begins.
   */
  private ByteBuffer pages = allocatePages(MIN_BYTES);

  /**
   * The range that this writer has written without a gap: from an offset to the end of the log in
   * this file.
   */
  private Disk.@Nullable DiskFile knownFile;

  private int knownFrom;
  private int knownTo;

  BatchWriter(long dataIdHash) {
    this.dataIdHash = dataIdHash;
  }

  /**
   * Returns the size of a batch on disk.
   *
   * @throws IllegalArgumentException if a file cannot have this size
   */
  @NotInlined
  static int size(Batch batch, int[] groups, List<RecentGroups.Range> earlierGroups) {
    long size = headBytes(groups, earlierGroups) + batch.recordBytes();
    if (size > Integer.MAX_VALUE - 4 * PAGE_BYTES) {
      throw new IllegalArgumentException("A batch of " + size + " bytes is too large for a file");
    }
    return BatchFormat.align((int) size);
  }

  private static int headBytes(int[] groups, List<RecentGroups.Range> earlierGroups) {
    return BatchFormat.HEADER_BYTES
        + GroupSet.encodedSize(groups)
        + RecentGroups.encodedSize(earlierGroups);
  }

  /**
   * Writes a batch, and sets the offsets of its records.
   *
   * @param capacity the size of the file, which never grows
   * @param offset the offset in the file where the batch begins
   * @param base the base of its segment
   * @param oldest the number of the oldest batch that is needed
   * @param groups the groups with a record in the batch
   * @param earlierGroups the groups of earlier batches, which this batch also stores
   * @return the offset in the file after the written bytes, including zeros that fill the last page
   */
  @NotInlined
  int write(
      Disk.DiskFile file,
      int capacity,
      int offset,
      Batch batch,
      long number,
      long base,
      long oldest,
      int[] groups,
      List<RecentGroups.Range> earlierGroups)
      throws IOException {
    int recordsAt = headBytes(groups, earlierGroups);
    int size = size(batch, groups, earlierGroups);
    int lead = offset % PAGE_BYTES;
    makeRoom(lead, size);
    byte[] head = new byte[recordsAt];
    ByteBuffer groupsBlock = ByteBuffer.wrap(head).position(BatchFormat.HEADER_BYTES);
    GroupSet.encode(groups, groupsBlock);
    RecentGroups.encode(earlierGroups, groupsBlock);
    int salt = BatchFormat.salt(base);
    long hash = 0;
    int end = recordsAt;
    for (int i = 0; i < batch.count(); i++) {
      batch.setOffset(i, end);
      int sum = batch.checksum(i) ^ salt;
      hash = BatchFormat.mix(hash, sum);
      end = put(lead + end, batch, i, sum) - lead;
    }
    batch.setOffset(batch.count(), end);
    zero(lead + end, lead + size);
    BatchFormat.Header header =
        new BatchFormat.Header(
            number,
            base,
            oldest,
            offset,
            recordsAt - BatchFormat.HEADER_BYTES,
            end - recordsAt,
            BatchFormat.fold(hash));
    BatchFormat.putHeader(head, header, dataIdHash, crc);
    copy(lead, head, head.length);
    int written = writePages(file, capacity, offset, size);
    keepLastPage(lead + size);
    return written;
  }

  /** Encodes a record. Returns the index after it. */
  private int put(int at, Batch batch, int index, int sum) {
    LogRecord record = batch.record(index);
    byte[] head = record.head();
    byte[] body = record.body();
    new ByteWriter(recordHeader).putInt(sum);
    BatchFormat.putRecordHeader(
        recordHeader,
        Integer.BYTES,
        batch.code(index),
        batch.group(index),
        batch.instance(index),
        head,
        body);
    int headAt = copy(at, recordHeader, recordHeader.length);
    int bodyAt = copy(headAt, head, head.length);
    return copy(bodyAt, body, body.length);
  }

  /** Copies the first bytes of an array to the buffer. Returns the index after them. */
  @NotInlined
  private int copy(int at, byte[] bytes, int length) {
    pages.put(at, bytes, 0, length);
    return at + length;
  }

  /**
   * Writes the batch from the buffer. Includes the part of the first page before the batch if its
   * content is known.
   */
  @NotInlined
  private int writePages(Disk.DiskFile file, int capacity, int offset, int size)
      throws IOException {
    boolean follows = file.equals(knownFile) && offset == knownTo;
    if (!follows) {
      knownFile = file;
      knownFrom = offset;
    }
    int lead = offset % PAGE_BYTES;
    int end = offset + size;
    knownTo = end;
    int pageEnd = (int) Math.min(capacity, (end + PAGE_BYTES - 1L) / PAGE_BYTES * PAGE_BYTES);
    if (offset - lead < knownFrom || pageEnd % PAGE_BYTES != 0) {
      file.write(pages.limit(lead + size).position(lead), offset);
      return end;
    }
    int used = lead + pageEnd - offset;
    zero(lead + size, used);
    file.write(pages.limit(used).position(0), offset - (long) lead);
    return pageEnd;
  }

  private void zero(int from, int to) {
    pages.clear();
    for (int i = from; i < to; i += ZEROS.length) {
      copy(i, ZEROS, Math.min(ZEROS.length, to - i));
    }
  }

  /** Moves the content of the last page to the beginning of the buffer, for the next batch. */
  private void keepLastPage(int used) {
    int rest = used % PAGE_BYTES;
    boolean tooLarge = pages.capacity() > MAX_KEPT_BYTES;
    ByteBuffer kept = tooLarge ? allocatePages(MIN_BYTES) : pages;
    if (tooLarge || used > rest) {
      kept.clear().put(0, pages.clear(), used - rest, rest);
    }
    pages = kept;
  }

  /**
   * Ensures that the buffer has room for a batch that begins at {@code lead}, and for zeros that
   * fill its last page.
   */
  private void makeRoom(int lead, int size) {
    long needed = (long) lead + size + PAGE_BYTES;
    if (needed > pages.capacity()) {
      long bytes = Math.max(needed, Math.min(2L * pages.capacity(), MAX_KEPT_BYTES));
      pages = allocatePages(Math.toIntExact(bytes)).put(0, pages.clear(), 0, lead);
    }
    pages.clear();
  }

  private static ByteBuffer allocatePages(int bytes) {
    int room = bytes + 2 * PAGE_BYTES;
    try {
      return ByteBuffer.allocateDirect(room).alignedSlice(PAGE_BYTES);
    } catch (OutOfMemoryError limit) {
      return ByteBuffer.allocate(room); // Writing from it is slower.
    }
  }
}

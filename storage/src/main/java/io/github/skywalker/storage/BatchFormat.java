package io.github.skywalker.storage;

import io.github.skywalker.util.ByteWriter;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of batches and records in a segment. Numbers are big-endian.
 *
 * <pre>
 * batch, at a multiple of 8 bytes:
 *    0  magic and format version
 *    8  number of the batch, rising by one through the whole log
 *   16  base: the number of the first batch in this segment, which identifies the segment
 *   24  number of the oldest batch that was needed when this one was written
 *   32  hash of the data id
 *   40  length of the groups block in bytes
 *   44  length of the records in bytes
 *   48  hash of the checksums of the records, in their order
 *   52  CRC32C of all above and of the groups block, XOR a hash of the offset in the file
 *   56  groups block: the groups of this batch, and of earlier ones (see RecentGroups)
 *       records
 *
 * record:
 *    0  CRC32C of all below, XOR a hash of the segment's base
 *    4  kind (1 byte), length of the head in bytes (3 bytes)
 *    8  length of the body in bytes
 *   12  group
 *   16  instance
 *   24  head, body
 * </pre>
 */
final class BatchFormat {

  /** "SKYWLOG" and the format version. */
  static final long MAGIC = 0x534B59574C4F4701L;

  static final int HEADER_BYTES = 56;
  static final int RECORD_HEADER_BYTES = 24;
  static final int ALIGNMENT = 8;
  static final int MAX_HEAD_BYTES = (1 << 24) - 1;

  static final byte STATE = 1;
  static final byte VALUE = 2;
  static final byte CLEAN = 3;
  static final byte DROP = 4;

  /**
   * A copy of a {@link #CLEAN} record. It stores up to which instance the group has cleaned, and
   * deletes no values when it is read.
   */
  static final byte CLEANED = 5;

  private static final int CRC_AT = 52;

  private BatchFormat() {}

  /**
   * The header of a batch. Its checksum was verified.
   *
   * @param base the base of its segment
   * @param oldest the number of the oldest batch that was needed
   * @param offset the offset of the batch in its file
   * @param recordsHash the hash of the checksums of the records
   */
  record Header(
      long number,
      long base,
      long oldest,
      int offset,
      int groupBytes,
      int recordBytes,
      int recordsHash) {

    int groupsAt() {
      return offset + HEADER_BYTES;
    }

    int recordsAt() {
      return offset + HEADER_BYTES + groupBytes;
    }

    int recordsEnd() {
      return recordsAt() + recordBytes;
    }

    /** Returns the offset where the next batch begins. */
    int end() {
      return align(recordsEnd());
    }

    int[] groups(SegmentContent file) throws IOException {
      return GroupSet.decode(ByteBuffer.wrap(file.bytes(groupsAt(), groupBytes)));
    }

    /** Returns the groups of earlier batches, which this batch stores. */
    List<RecentGroups.Range> earlierGroups(SegmentContent file) throws IOException {
      ByteBuffer block = ByteBuffer.wrap(file.bytes(groupsAt(), groupBytes));
      GroupSet.decode(block);
      return RecentGroups.decode(block, number);
    }

    /**
     * Returns whether the records are intact. Each record has its own checksum. The hash of all
     * checksums detects a record that an earlier batch left in the file.
     */
    boolean recordsIntact(SegmentContent file, CRC32C crc) throws IOException {
      return recordsIntact(file, crc, (code, group, instance, offset, length) -> {});
    }

    /** Like the other method, and passes each record to a visitor before it is verified. */
    boolean recordsIntact(SegmentContent file, CRC32C crc, SegmentReplay.Visitor visitor)
        throws IOException {
      int at = recordsAt();
      int end = recordsEnd();
      if (end > file.length()) {
        return false;
      }
      long hash = 0;
      while (end - at >= RECORD_HEADER_BYTES) {
        long length = recordLength(file.getInt(at + 4), file.getInt(at + 8));
        if (length < RECORD_HEADER_BYTES || length > end - at) {
          return false;
        }
        int stored = file.getInt(at);
        var _ = SegmentReplay.record(file, at, visitor);
        crc.reset();
        file.update(crc, at + Integer.BYTES, (int) length - Integer.BYTES);
        if (((int) crc.getValue() ^ salt(base)) != stored) {
          return false;
        }
        hash = mix(hash, stored);
        at += (int) length;
      }
      return at == end && fold(hash) == recordsHash;
    }
  }

  /** Returns the length of a record, from the second and third field of its header. */
  static long recordLength(int kindAndHead, int bodyLength) {
    return (long) RECORD_HEADER_BYTES + (kindAndHead & MAX_HEAD_BYTES) + bodyLength;
  }

  /**
   * Returns the code of a kind on disk. A repeated {@link LogRecord.Kind#CLEAN} has another one:
   * {@link #CLEANED}.
   */
  static byte code(LogRecord.Kind kind) {
    return switch (kind) {
      case STATE -> STATE;
      case VALUE -> VALUE;
      case CLEAN -> CLEAN;
      case DROP -> DROP;
    };
  }

  /** Returns the checksum of a record, before it is combined with the base of its segment. */
  @NotInlined
  static int checksum(byte code, int group, long instance, byte[] head, byte[] body) {
    byte[] header = new byte[RECORD_HEADER_BYTES - Integer.BYTES];
    putRecordHeader(header, 0, code, group, instance, head, body);
    CRC32C crc = new CRC32C();
    crc.update(header, 0, header.length);
    crc.update(head, 0, head.length);
    crc.update(body, 0, body.length);
    return (int) crc.getValue();
  }

  /** Writes the header of a record, after its checksum. */
  @NotInlined
  static void putRecordHeader(
      byte[] into, int at, byte code, int group, long instance, byte[] head, byte[] body) {
    ByteWriter out = new ByteWriter(into);
    out.skip(at);
    out.putInt(code << 24 | head.length);
    out.putInt(body.length);
    out.putInt(group);
    out.putLong(instance);
  }

  /** Adds the checksum of a record to the hash of the records before it. */
  static long mix(long hash, int recordCrc) {
    return (hash ^ (recordCrc & 0xFFFFFFFFL)) * 0x9E3779B97F4A7C15L + 1;
  }

  static int fold(long hash) {
    return (int) (hash >>> 32) ^ (int) hash;
  }

  static int align(int position) {
    return (position + ALIGNMENT - 1) & -ALIGNMENT;
  }

  /**
   * Writes the header of a batch. The array must already contain the groups block.
   *
   * @param head the header and the groups block
   * @param header the header, with the offset of the batch in its file
   */
  @NotInlined
  static void putHeader(byte[] head, Header header, long dataIdHash, CRC32C crc) {
    ByteWriter out = new ByteWriter(head);
    out.putLong(MAGIC);
    out.putLong(header.number);
    out.putLong(header.base);
    out.putLong(header.oldest);
    out.putLong(dataIdHash);
    out.putInt(header.groupBytes);
    out.putInt(header.recordBytes);
    out.putInt(header.recordsHash);
    crc.reset();
    crc.update(head, 0, CRC_AT);
    crc.update(head, HEADER_BYTES, header.groupBytes);
    out.putInt((int) crc.getValue() ^ salt(header.offset));
  }

  /** Returns whether the bytes at this offset look like a batch. Checks only the magic number. */
  static boolean mayBegin(SegmentContent file, int offset) throws IOException {
    return offset + HEADER_BYTES <= file.length() && file.getLong(offset) == MAGIC;
  }

  /**
   * Reads a header.
   *
   * @param file the content of the whole file, or its beginning
   * @return null if there is no header, or if its checksum is wrong. The checksum is also wrong if
   *     the batch was written at another offset.
   */
  static @Nullable Header header(SegmentContent file, int offset, CRC32C crc) throws IOException {
    return header(file, offset, offset, crc);
  }

  /**
   * Reads a header from a part of a file.
   *
   * @param offset the offset in the part, which the result contains
   * @param written the offset in the file
   */
  static @Nullable Header header(SegmentContent file, int offset, int written, CRC32C crc)
      throws IOException {
    if (!mayBegin(file, offset)) {
      return null;
    }
    int groupBytes = file.getInt(offset + 40);
    int recordBytes = file.getInt(offset + 44);
    if (groupBytes < 0
        || recordBytes < 0
        || (long) offset + HEADER_BYTES + groupBytes > file.length()
        || (headerCrc(file, offset, groupBytes, crc) ^ salt(written))
            != file.getInt(offset + CRC_AT)) {
      return null;
    }
    return new Header(
        file.getLong(offset + 8),
        file.getLong(offset + 16),
        file.getLong(offset + 24),
        offset,
        groupBytes,
        recordBytes,
        file.getInt(offset + 48));
  }

  static long dataIdHash(SegmentContent file, Header header) throws IOException {
    return file.getLong(header.offset + 32);
  }

  private static int headerCrc(SegmentContent file, int offset, int groupBytes, CRC32C crc)
      throws IOException {
    crc.reset();
    file.update(crc, offset, CRC_AT);
    file.update(crc, offset + HEADER_BYTES, groupBytes);
    return (int) crc.getValue();
  }

  static int crcOf(ByteBuffer bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), bytes.arrayOffset() + offset, length);
    return (int) crc.getValue();
  }

  static byte[] head(SegmentContent file, int offset) throws IOException {
    return file.bytes(offset + RECORD_HEADER_BYTES, file.getInt(offset + 4) & MAX_HEAD_BYTES);
  }

  static byte[] body(SegmentContent file, int offset) throws IOException {
    int headBytes = file.getInt(offset + 4) & MAX_HEAD_BYTES;
    return file.bytes(offset + RECORD_HEADER_BYTES + headBytes, file.getInt(offset + 8));
  }

  /**
   * Returns the hash that is combined with a checksum. For a record, it is a hash of the segment's
   * base, which detects records of an earlier segment in the same file. For a header, it is a hash
   * of its offset in the file.
   */
  static int salt(long number) {
    return fold(mix(0, (int) number ^ (int) (number >>> 32)));
  }
}

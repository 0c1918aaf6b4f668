package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads single records, and verifies that each is the expected one. */
final class RecordReader {

  private RecordReader() {}

  /** Returns the newest state of a group, or value of an instance; null if there is none. */
  static @Nullable LogRecord newest(
      JournalIndex index, int group, LogRecord.Kind kind, long instance) throws IOException {
    while (true) {
      RecordPosition place =
          kind == LogRecord.Kind.STATE ? index.state(group) : index.find(group, instance);
      LogRecord record = place == null ? null : read(place, group, kind, instance);
      if (place == null || record != null) {
        return record;
      }
    }
  }

  /**
   * Reads a record.
   *
   * @return null if the segment was retired in the meantime, so that its file may contain other
   *     records
   * @throws DamagedException if the record is not there
   */
  static @Nullable LogRecord read(
      RecordPosition place, int group, LogRecord.Kind kind, long instance) throws IOException {
    Segment segment = place.segment();
    ByteBuffer bytes = ByteBuffer.allocate(place.length());
    try {
      segment.file.read(bytes, place.offset());
    } catch (IOException e) {
      if (segment.retired()) {
        return null;
      }
      throw e;
    }
    bytes.flip();
    if (isRecord(bytes, place, group, BatchFormat.code(kind), instance)) {
      byte[] head = new byte[bytes.getInt(4) & BatchFormat.MAX_HEAD_BYTES];
      byte[] body = new byte[bytes.getInt(8)];
      bytes.position(BatchFormat.RECORD_HEADER_BYTES).get(head).get(body);
      return new LogRecord(group, kind, instance, head, body, checksum(bytes, segment));
    }
    if (segment.retired()) {
      return null;
    }
    throw new DamagedException(
        String.format(
            "The record of group %s at instance %s, at offset %s of %s, is damaged. Nothing was"
                + " changed. Stop the node and check the disk.",
            group, instance, place.offset(), segment.file));
  }

  private static boolean isRecord(
      ByteBuffer bytes, RecordPosition place, int group, int code, long instance) {
    return bytes.limit() == place.length()
        && BatchFormat.crcOf(bytes, 4, place.length() - 4) == checksum(bytes, place.segment())
        && bytes.get(4) == code
        && bytes.getInt(12) == group
        && bytes.getLong(16) == instance
        && BatchFormat.recordLength(bytes.getInt(4), bytes.getInt(8)) == place.length();
  }

  /** Returns the stored checksum of a record, without the salt of its segment. */
  private static int checksum(ByteBuffer record, Segment segment) {
    return record.getInt(0) ^ BatchFormat.salt(segment.base);
  }
}

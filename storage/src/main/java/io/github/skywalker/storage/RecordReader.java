package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads single records, and verifies that each is the expected one. */
final class RecordReader {

  private RecordReader() {}

  /**
   * Reads a record.
   *
   * @param code the code of the record's kind on disk
   * @return null if the segment was retired in the meantime, so that its file may contain other
   *     records
   * @throws DamagedException if the record is not there
   */
  static @Nullable LogRecord read(
      RecordPosition place, int group, LogRecord.Kind kind, int code, long instance)
      throws IOException {
    Segment segment = place.segment();
    ByteBuffer bytes = ByteBuffer.allocate(place.length());
    try {
      segment.file().read(bytes, place.offset());
    } catch (IOException e) {
      if (segment.retired()) {
        return null;
      }
      throw e;
    }
    bytes.flip();
    if (isRecord(bytes, place, segment.base(), group, code, instance)) {
      int checksum = bytes.getInt(0) ^ BatchFormat.salt(segment.base());
      return new LogRecord(
          group, kind, instance, BatchFormat.head(bytes, 0), BatchFormat.body(bytes, 0), checksum);
    }
    if (segment.retired()) {
      return null;
    }
    throw new DamagedException(
        String.format(
            "The record of group %s at instance %s, at offset %s of %s, is damaged. Nothing was"
                + " changed. Stop the node and check the disk.",
            group, instance, place.offset(), segment.file()));
  }

  private static boolean isRecord(
      ByteBuffer bytes, RecordPosition place, long base, int group, int code, long instance) {
    return bytes.limit() == place.length()
        && BatchFormat.recordCrc(new CRC32C(), base, bytes, 0, place.length()) == bytes.getInt(0)
        && bytes.get(4) == code
        && bytes.getInt(12) == group
        && bytes.getLong(16) == instance
        && SegmentReplay.length(bytes.getInt(4), bytes.getInt(8)) == place.length();
  }
}

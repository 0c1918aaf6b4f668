package io.github.skywalker.storage;

import io.github.skywalker.util.NotInlined;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * The records of one batch. The data that is needed to write them is also copied to arrays, so that
 * the log writer accesses each {@link LogRecord} only once. The instance is reused for each batch.
 */
final class Batch {

  /**
   * The number of recent groups with which each record's group is compared. Other duplicates are
   * removed at the end.
   */
  private static final int RECENT_GROUPS = 16;

  private List<LogRecord> records = List.of();
  private int count;
  private long recordBytes;
  private int[] groups = new int[64];
  private long[] instances = new long[64];
  private byte[] codes = new byte[64];
  private int[] checksums = new int[64];
  private int[] offsets = new int[65];
  private int[] distinct = new int[64];
  private int distinctCount;

  /**
   * Replaces the records.
   *
   * @param cleanedUpTo returns the instance up to which a group has cleaned
   * @throws IllegalArgumentException if a record is invalid
   */
  @NotInlined
  void take(List<LogRecord> batch, IntToLongFunction cleanedUpTo) {
    records = batch;
    count = batch.size();
    recordBytes = 0;
    distinctCount = 0;
    if (count > groups.length) {
      int room = Math.max(count, 2 * groups.length);
      groups = new int[room];
      instances = new long[room];
      codes = new byte[room];
      checksums = new int[room];
      offsets = new int[room + 1];
      distinct = new int[room];
    }
    for (int i = 0; i < count; i++) {
      LogRecord record = batch.get(i);
      check(record);
      groups[i] = record.group();
      instances[i] = record.instance();
      codes[i] = code(record, cleanedUpTo);
      checksums[i] = checksum(record, codes[i]);
      recordBytes += BatchFormat.RECORD_HEADER_BYTES + record.bytes();
      addGroup(record.group());
    }
  }

  private static void check(LogRecord record) {
    boolean valid =
        switch (record.kind()) {
          case STATE -> record.instance() == 0;
          case VALUE -> record.instance() > 0;
          case CLEAN -> record.instance() >= 0 && record.bytes() == 0;
          case DROP -> record.instance() == 0 && record.bytes() == 0;
        };
    if (!valid
        || record.group() < 0
        || (record.bytes() > BatchFormat.MAX_HEAD_BYTES
            && record.head().length > BatchFormat.MAX_HEAD_BYTES)) {
      throw new IllegalArgumentException(
          String.format(
              "Invalid record: group %s, %s, instance %s, head of %s bytes.",
              record.group(), record.kind(), record.instance(), record.head().length));
    }
  }

  /**
   * Returns the code of a record on disk. A record that repeats an earlier {@link
   * LogRecord.Kind#CLEAN} gets another code, so that it deletes no values when it is read again.
   */
  private static byte code(LogRecord record, IntToLongFunction cleanedUpTo) {
    return record.kind() == LogRecord.Kind.CLEAN
            && record.instance() <= cleanedUpTo.applyAsLong(record.group())
        ? BatchFormat.CLEANED
        : BatchFormat.code(record.kind());
  }

  private static int checksum(LogRecord record, byte code) {
    return code == BatchFormat.CLEANED
        ? BatchFormat.checksum(
            code, record.group(), record.instance(), record.head(), record.body())
        : record.checksum();
  }

  private void addGroup(int group) {
    for (int i = distinctCount - 1; i >= Math.max(0, distinctCount - RECENT_GROUPS); i--) {
      if (distinct[i] == group) {
        return;
      }
    }
    distinct[distinctCount++] = group;
  }

  int count() {
    return count;
  }

  boolean isEmpty() {
    return count == 0;
  }

  LogRecord record(int at) {
    return records.get(at);
  }

  int group(int at) {
    return groups[at];
  }

  long instance(int at) {
    return instances[at];
  }

  /** Returns the code of the record's kind on disk. */
  byte code(int at) {
    return codes[at];
  }

  /**
   * Returns the checksum of the record on disk, before it is combined with the base of the segment.
   */
  int checksum(int at) {
    return checksums[at];
  }

  /** Returns the groups with a record in this batch. */
  int[] groupSet() {
    return GroupSet.sorted(Arrays.copyOf(distinct, distinctCount), distinctCount);
  }

  /** Returns the size of all records on disk in bytes. */
  long recordBytes() {
    return recordBytes;
  }

  /**
   * Returns the offset of a record in the batch. For {@link #count}, returns the offset after the
   * last record.
   */
  int offset(int at) {
    return offsets[at];
  }

  void setOffset(int at, int offset) {
    offsets[at] = offset;
  }

  /** Releases the records. */
  void clear() {
    records = List.of();
  }
}

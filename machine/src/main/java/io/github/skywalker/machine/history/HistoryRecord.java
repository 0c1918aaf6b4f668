package io.github.skywalker.machine.history;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The notes about an instance, or one part of them, in the content of a history file. The page
 * {@code storage/docs/format.md} has the layout.
 *
 * @param offset the place of the record in the file
 */
record HistoryRecord(ByteBuffer file, int offset) {
  // The places of the fields. The checksum is first, and covers all others.
  private static final int LENGTH = 4;
  private static final int GROUP = 8;
  private static final int INSTANCE = 12;
  private static final int MILLIS = 20;
  private static final int MILLIS_BEFORE = 28;
  private static final int PART = 36;

  static final int HEADER_BYTES = 40;

  /** The lengths of the key and the content of a note. */
  static final int NOTE_BYTES = Character.BYTES + Integer.BYTES;

  /** Stands for the instance in a record that voids the earlier ones of its group. */
  private static final long VOIDING = 0;

  /** Returns a record that voids the earlier ones of a group. */
  static ByteBuffer voiding(int group) {
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES).position(HEADER_BYTES);
    seal(record, group, VOIDING, 0, 0, 0, true);
    return record.flip();
  }

  boolean voidsEarlier(int group) {
    return group() == group && instance() == VOIDING;
  }

  /** Fills in the header before the notes in a buffer, which end at its position. */
  static void seal(
      ByteBuffer record,
      int group,
      long instance,
      long millis,
      long millisBefore,
      int part,
      boolean isLast) {
    record
        .putInt(LENGTH, record.position())
        .putInt(GROUP, group)
        .putLong(INSTANCE, instance)
        .putLong(MILLIS, millis)
        .putLong(MILLIS_BEFORE, millisBefore)
        .putInt(PART, part << 1 | (isLast ? 1 : 0));
    record.putInt(0, checksum(record, 0, record.position()));
  }

  private static int checksum(ByteBuffer bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), bytes.arrayOffset() + offset + LENGTH, length - LENGTH);
    return (int) crc.getValue();
  }

  /** Returns the records of a file, up to the first one that is incomplete or damaged. */
  static List<HistoryRecord> allIn(ByteBuffer file) {
    List<HistoryRecord> records = new ArrayList<>();
    for (int at = 0; file.limit() - at >= HEADER_BYTES; at += file.getInt(at + LENGTH)) {
      int length = file.getInt(at + LENGTH);
      if (length < HEADER_BYTES
          || length > file.limit() - at
          || file.getInt(at) != checksum(file, at, length)) {
        break;
      }
      records.add(new HistoryRecord(file, at));
    }
    return records;
  }

  int group() {
    return file.getInt(offset + GROUP);
  }

  long instance() {
    return file.getLong(offset + INSTANCE);
  }

  long millis() {
    return file.getLong(offset + MILLIS);
  }

  /** Returns the time of the group at the instance before this one; 0 if it had none. */
  long millisBefore() {
    return file.getLong(offset + MILLIS_BEFORE);
  }

  int part() {
    return file.getInt(offset + PART) >> 1;
  }

  boolean isLastPart() {
    return (file.getInt(offset + PART) & 1) != 0;
  }

  /** Returns the contents of the notes with a key, in their order. */
  @SuppressWarnings("ByteBufferBackingArray") // The file fills its own array.
  List<byte[]> notes(byte[] key) {
    List<byte[]> found = new ArrayList<>(0);
    byte[] bytes = file.array();
    int end = offset + file.getInt(offset + LENGTH);
    for (int at = offset + HEADER_BYTES; at < end; ) {
      int content = at + NOTE_BYTES + file.getChar(at);
      int next = content + file.getInt(at + Character.BYTES);
      if (Arrays.equals(bytes, at + NOTE_BYTES, content, key, 0, key.length)) {
        found.add(Arrays.copyOfRange(bytes, content, next));
      }
      at = next;
    }
    return found;
  }
}

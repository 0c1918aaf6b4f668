package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code mark}, which stores the number of a batch that was synced. A log that ends before
 * this batch has lost its newest segment, which the segments alone would not show.
 *
 * <p>Two slots are written and synced in the background from time to time. They are used in turn,
 * so that one of them survives a crash. A third slot is written after the sync of each batch, and
 * is not synced. It outlasts a kill, and so tells damage in the last batch from an interrupted
 * write. A power cut can only leave an older number in it. Rule X1.
 *
 * <p>When the log is closed, the file also stores the groups of the last segment. If the end of
 * that segment is lost while the log is closed, only these groups are affected.
 */
final class HighWaterMark {

  private static final String NAME = "mark";
  private static final long MAGIC = 0x534B594D41524B01L;
  private static final int SLOT_BYTES = 4096;
  private static final int DURABLE_SLOTS = 2;
  private static final long NEWEST_AT = (long) DURABLE_SLOTS * SLOT_BYTES;
  private static final int USED_BYTES = 8 + 8 + 8 + 1;

  /** The position of the last segment in a slot. Earlier versions write and read less than this. */
  private static final int LAST_SEGMENT_AT = 64;

  /** The bytes before the groups of the last segment: two batch numbers, and the length. */
  private static final int LAST_SEGMENT_HEADER_BYTES = 8 + 8 + 4;

  private static final Logger log = LoggerFactory.getLogger(HighWaterMark.class);

  /**
   * A batch that was synced.
   *
   * @param last the last segment, if this batch was the last one when the log was closed; else null
   */
  record SyncedBatch(long batch, boolean empty, @Nullable LastSegment last) {

    SyncedBatch(long batch, boolean empty) {
      this(batch, empty, null);
    }

    private boolean isNewerThan(@Nullable SyncedBatch other) {
      return other == null
          || batch > other.batch
          || (batch == other.batch && last != null && other.last == null);
    }
  }

  /**
   * The segment at the end of a closed log.
   *
   * @param groups the groups with a record in it
   */
  record LastSegment(long first, int[] groups) {}

  private final Disk.DiskFile file;
  private final long dataIdHash;
  private @Nullable SyncedBatch highest;
  private int next;

  /** Whether the file is closed, or can no longer be written. */
  private boolean stopped;

  /** Writes the third slot without the lock, which is held during syncs. Thread: the log writer. */
  private Disk.@Nullable DiskFile unsynced;

  private final ByteBuffer newest = ByteBuffer.allocate(USED_BYTES + 4);
  private boolean hasWarned;

  private HighWaterMark(Disk.DiskFile file, long dataIdHash) {
    this.file = file;
    this.dataIdHash = dataIdHash;
  }

  static HighWaterMark open(Disk disk, Path directory, long dataIdHash) throws IOException {
    Path path = directory.resolve(NAME);
    boolean fresh = !disk.exists(path);
    HighWaterMark mark = new HighWaterMark(disk.open(path), dataIdHash);
    if (fresh) {
      mark.file.write(ByteBuffer.allocate((DURABLE_SLOTS + 1) * SLOT_BYTES), 0);
      mark.file.force();
      disk.syncDirectory(directory);
    } else {
      mark.load(path);
    }
    mark.unsynced = disk.open(path);
    return mark;
  }

  /** Reads the file without changing it. Returns null if it has no valid slot. */
  static @Nullable SyncedBatch read(Disk disk, Path directory, long dataIdHash) throws IOException {
    Path path = directory.resolve(NAME);
    if (!disk.exists(path)) {
      return null;
    }
    try (Disk.DiskFile file = disk.open(path)) {
      HighWaterMark mark = new HighWaterMark(file, dataIdHash);
      mark.load(path);
      return mark.highest;
    }
  }

  private void load(Path path) throws IOException {
    boolean blank = true;
    for (int slot = 0; slot <= DURABLE_SLOTS; slot++) {
      ByteBuffer read = ByteBuffer.allocate(SLOT_BYTES);
      file.read(read, (long) slot * SLOT_BYTES);
      read.flip();
      if (read.limit() < USED_BYTES + 4
          || read.getLong(0) != MAGIC
          || BatchFormat.crcOf(read, 0, USED_BYTES) != read.getInt(USED_BYTES)) {
        // A slot that was never written has only zeros.
        blank &= read.clear().limit(USED_BYTES + 4).equals(ByteBuffer.allocate(USED_BYTES + 4));
        continue;
      }
      if (read.getLong(8) != dataIdHash) {
        throw new DamagedException(
            path
                + " belongs to the log of another data directory. Nothing was changed. Restore the"
                + " right files.");
      }
      long batch = read.getLong(16);
      SyncedBatch found = new SyncedBatch(batch, read.get(24) != 0, lastSegment(read, batch));
      if (found.isNewerThan(highest)) {
        highest = found;
        next = slot < DURABLE_SLOTS ? 1 - slot : next;
      }
    }
    if (highest == null && !blank) {
      log.warn(
          "{} cannot be read. So it is unknown whether the log has lost its newest segment.", path);
    }
  }

  /** Reads the last segment from a slot; null if the slot has none for this batch. */
  private static @Nullable LastSegment lastSegment(ByteBuffer slot, long batch) {
    int groupsAt = LAST_SEGMENT_AT + LAST_SEGMENT_HEADER_BYTES;
    if (slot.limit() < SLOT_BYTES || slot.getLong(LAST_SEGMENT_AT) != batch) {
      return null;
    }
    int bytes = slot.getInt(groupsAt - 4);
    if (bytes < 0 || bytes > SLOT_BYTES - 4 - groupsAt) {
      return null;
    }
    int length = LAST_SEGMENT_HEADER_BYTES + bytes;
    int crc = BatchFormat.crcOf(slot, LAST_SEGMENT_AT, length);
    return crc == slot.getInt(LAST_SEGMENT_AT + length)
        ? new LastSegment(
            slot.getLong(LAST_SEGMENT_AT + 8), GroupSet.decode(slot.slice(groupsAt, bytes)))
        : null;
  }

  /** Adds the last segment to a slot, unless it has too many groups. */
  private static void putLastSegment(ByteBuffer slot, LastSegment last, long batch) {
    int bytes = GroupSet.encodedSize(last.groups);
    int length = LAST_SEGMENT_HEADER_BYTES + bytes;
    if (length > SLOT_BYTES - 4 - LAST_SEGMENT_AT) {
      return;
    }
    slot.position(LAST_SEGMENT_AT).putLong(batch).putLong(last.first).putInt(bytes);
    GroupSet.encode(last.groups, slot);
    slot.putInt(BatchFormat.crcOf(slot, LAST_SEGMENT_AT, length));
  }

  /** Returns whether the file says that the log is closed. */
  synchronized boolean isClosed() {
    return highest != null && highest.last != null;
  }

  /** Returns the highest batch in a readable slot; null if there is none. */
  synchronized @Nullable SyncedBatch reached() {
    return highest;
  }

  /**
   * Stores that a batch was synced. After an error, this file is not written any more. The log
   * continues.
   */
  synchronized void write(SyncedBatch now) {
    if (stopped || !now.isNewerThan(highest)) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
    putBatch(bytes, now.batch, now.empty);
    if (now.last != null) {
      putLastSegment(bytes, now.last, now.batch);
    }
    bytes.clear();
    try {
      file.write(bytes, (long) next * SLOT_BYTES);
      file.force();
      highest = now;
      next = 1 - next;
    } catch (IOException e) {
      stopped = true;
      log.warn(
          "The file log/mark cannot be written any more: {}. If the log loses its newest segment,"
              + " the next start may not notice it.",
          ExceptionText.rawMessage(e));
    }
  }

  /**
   * Notes a batch after its sync, and before its acknowledgements. The log continues after an
   * error. Thread: the log writer.
   */
  @NotInlined
  void noteSynced(long batch, boolean empty) {
    putBatch(newest.clear(), batch, empty);
    try {
      Objects.requireNonNull(unsynced).write(newest.clear(), NEWEST_AT);
    } catch (IOException e) {
      if (!hasWarned) {
        hasWarned = true;
        log.warn(
            "The file log/mark cannot be written: {}. Damage in the last batch of the log may look"
                + " like an interrupted write. Check the disk.",
            ExceptionText.rawMessage(e));
      }
    }
  }

  private void putBatch(ByteBuffer slot, long batch, boolean empty) {
    slot.putLong(MAGIC).putLong(dataIdHash).putLong(batch).put((byte) (empty ? 1 : 0));
    int crc = BatchFormat.crcOf(slot, 0, USED_BYTES);
    slot.putInt(crc);
  }

  synchronized void close() throws IOException {
    stopped = true;
    try (file) {
      if (unsynced != null) {
        unsynced.close();
      }
    }
  }
}

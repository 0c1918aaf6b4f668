package io.github.skywalker.machine.history;

import io.github.skywalker.api.HistoryPage;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.HistoryDirectory;
import io.github.skywalker.storage.disk.HistoryDirectory.Segment;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history of all groups of a node. Records are written and synced in the background, so a
 * machine waits only if it is faster than the disk. A crash or a failure of the disk can lose
 * records. Thread: any.
 */
public final class HistoryFiles {
  private static final long WRITE_DELAY_NANOS = 250_000_000;
  private static final long SYNC_DELAY_NANOS = 1_000_000_000;

  /** A machine that finds so many unwritten bytes writes them itself. */
  private static final int MAX_WAITING_BYTES = 1 << 20;

  /** The most files that are read for one page. */
  private static final int PAGE_FILES = 8;

  private static final int GROUP_HASHES = 4096;

  private static final Logger log = LoggerFactory.getLogger(HistoryFiles.class);

  private interface DiskTask {
    void run() throws IOException;
  }

  private final HistoryDirectory directory;
  private final boolean isOff;
  private final Clock clock;
  private final RunLoop background;
  private final Executor slowTasks;

  /** The unwritten records by their time of retention. Guarded by this object. */
  private Map<Long, ByteBuffer> waiting = new TreeMap<>();

  private int waitingBytes;

  /** The buffer of the last write, which the next records use. Guarded by this object. */
  private ByteBuffer spare = ByteBuffer.allocate(0);

  /* Guarded by the directory. */
  private boolean isSyncDue;
  private long trimAt = Long.MAX_VALUE;

  private volatile boolean hasWarned;

  /**
   * Creates access to a directory, which need not exist. Reads no file.
   *
   * @param reserveBytes the free space that the files leave on the disk
   */
  public HistoryFiles(
      Disk disk,
      Path directory,
      long maxBytes,
      long reserveBytes,
      Clock clock,
      RunLoop background,
      Executor slowTasks)
      throws IOException {
    this.directory = new HistoryDirectory(disk, directory, maxBytes, reserveBytes);
    this.isOff = maxBytes == 0;
    this.clock = clock;
    this.background = background;
    this.slowTasks = slowTasks;
    if (disk.exists(directory)) {
      trimLater(0);
    }
  }

  /**
   * Begins the notes about an instance. Returns null if the node would not keep them.
   *
   * @param millis the time of the group at the instance; 0 if it has none
   * @param millisBefore its time at the instance before
   */
  public @Nullable InstanceNotes notes(
      long keptMillis, int group, long instance, long millis, long millisBefore) {
    return isOff || keptMillis == 0 || (millis != 0 && millis + keptMillis < clock.wallMillis())
        ? null
        : new InstanceNotes(this, keptMillis, group, instance, millis, millisBefore);
  }

  void append(long keptMillis, byte[] record, int length) {
    int before;
    synchronized (this) {
      ByteBuffer records = waiting.get(keptMillis);
      if (records == null) {
        records = spare;
        spare = ByteBuffer.allocate(0);
      }
      if (records.remaining() < length) {
        records = ByteBuffer.allocate(2 * records.position() + length).put(records.flip());
      }
      waiting.put(keptMillis, records.put(record, 0, length));
      before = waitingBytes;
      waitingBytes += length;
    }
    if (before + length >= MAX_WAITING_BYTES) {
      write();
    } else if (before == 0) {
      background.at(clock.nanos() + WRITE_DELAY_NANOS, this::write);
    }
  }

  /** Writes the waiting records, so that they outlast a kill of the process. */
  public void write() {
    synchronized (directory) { // Keeps the order of the records.
      Map<Long, ByteBuffer> taken;
      synchronized (this) {
        taken = waiting;
        waiting = new TreeMap<>();
        waitingBytes = 0;
      }
      long now = clock.wallMillis();
      taken.forEach((kept, records) -> onDisk(() -> directory.write(kept, records.flip(), now)));
      synchronized (this) {
        taken.values().forEach(written -> spare = written.clear());
      }
      if (!taken.isEmpty() && !isSyncDue) {
        isSyncDue = true;
        background.at(clock.nanos() + SYNC_DELAY_NANOS, () -> slowTasks.execute(this::sync));
      }
    }
  }

  /**
   * Durably hides the present records of a group from all readers, because a faulty state may have
   * made them. Thread: one that may block.
   */
  public void forget(long keptMillis, int group) throws IOException {
    synchronized (directory) {
      write();
      if (directory.atMost(Long.MAX_VALUE) == null) {
        return;
      }
      directory.write(keptMillis, HistoryRecord.voiding(group), clock.wallMillis());
    }
    directory.sync();
    trimLater(0);
  }

  private void sync() {
    synchronized (directory) {
      isSyncDue = false;
    }
    onDisk(directory::sync);
    trim();
  }

  private void trim() {
    onDisk(() -> trimLater(directory.trim(clock.wallMillis())));
  }

  private void trimLater(long millis) {
    synchronized (directory) {
      if (millis >= trimAt) {
        return;
      }
      trimAt = millis;
    }
    long delay = TimeUnit.MILLISECONDS.toNanos(Math.max(0, millis - clock.wallMillis()));
    background.at(
        clock.nanos() + Math.min(delay, Long.MAX_VALUE / 4),
        () ->
            slowTasks.execute(() -> {
              synchronized (directory) {
                trimAt = trimAt == millis ? Long.MAX_VALUE : trimAt;
              }
              trim();
            }));
  }

  /** Deletes the oldest file, because its space is needed. Returns whether there was one. */
  public boolean release() throws IOException {
    return directory.deleteOldest();
  }

  /** See {@code ClusterControl.readHistory}. Thread: one that may block. */
  public HistoryPage read(int group, byte[] key, HistoryPage.Position from, long sinceMillis)
      throws IOException {
    write();
    HistoryScan scan = new HistoryScan(group, key, from, sinceMillis);
    int files = 0;
    for (Segment segment = directory.atMost(from.file());
        segment != null;
        segment = directory.atMost(segment.number - 1)) {
      BitSet groups = segment.groups;
      if (groups != null && !groups.get(Math.floorMod(group, GROUP_HASHES))) {
        continue;
      } else if (++files > PAGE_FILES) {
        return scan.end(segment.number, Integer.MAX_VALUE, true);
      }
      for (HistoryRecord record : recordsOf(segment).reversed()) {
        if (segment.number < from.file() || record.offset() < from.offset()) {
          if (record.voidsEarlier(group)) {
            return scan.end(0, 0, false);
          }
          scan.take(record);
          if (scan.isComplete() || scan.isFull()) {
            return scan.end(segment.number, record.offset(), true);
          }
        }
      }
    }
    return scan.end(0, 0, false);
  }

  private List<HistoryRecord> recordsOf(Segment segment) throws IOException {
    boolean isFinal = !directory.isGrowing(segment);
    List<HistoryRecord> records = HistoryRecord.allIn(directory.read(segment));
    if (isFinal) {
      BitSet groups = new BitSet();
      records.forEach(record -> groups.set(Math.floorMod(record.group(), GROUP_HASHES)));
      segment.groups = groups;
    }
    return records;
  }

  private void onDisk(DiskTask task) {
    // Code of the application may have interrupted the thread, which would close the channel.
    boolean wasInterrupted = Thread.interrupted();
    try {
      task.run();
    } catch (IOException failed) {
      if (!hasWarned) {
        hasWarned = true;
        log.warn(
            "The history may have gaps; only its first failure is logged: {}", failed.toString());
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Writes the waiting records, and ends all access to the files. */
  public void close() {
    write();
    onDisk(directory::sync);
    directory.close();
  }
}

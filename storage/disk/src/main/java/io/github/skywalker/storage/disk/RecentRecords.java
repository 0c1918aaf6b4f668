package io.github.skywalker.storage.disk;

import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest records of a node by key, in two files that a later process reads too. When the newer
 * file is full, it replaces the older one. Records are synced in the background, so no writer waits
 * for that. A failure of the disk loses records, and is logged. Nothing is read or created before
 * the first use.
 *
 * <p>Thread: any.
 */
public final class RecentRecords {
  /** A file is full at this size. */
  static final int FILE_BYTES = 16 << 20;

  /** A file is also full with this many records, because each has up to 90 bytes on the heap. */
  static final int FILE_RECORDS = 50_000;

  /** The length of the content, and the key. A checksum follows the content. */
  private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;

  private static final int OVERHEAD_BYTES = HEADER_BYTES + Integer.BYTES;

  /** The free space of the disk is checked once for this many bytes. */
  private static final int BYTES_PER_CHECK = 1 << 20;

  private static final Logger log = LoggerFactory.getLogger(RecentRecords.class);

  /** A record. It replaces the earlier ones with its key. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Item(long key, byte[] content) {}

  /** The index of one file. */
  private static final class Index {
    /** The key and the position of each record. Most of them are never searched. */
    private long[] added = {};

    private final Map<Long, Integer> positions = new HashMap<>();
    private int mapped;
    int count;
    int end;

    void add(Item item) {
      if (added.length == 2 * count) {
        added = Arrays.copyOf(added, 4 * count + 2);
      }
      added[2 * count] = item.key;
      added[2 * count++ + 1] = end;
      end += sizeOf(item);
    }

    @Nullable Integer positionOf(long key) {
      for (; mapped < count; mapped++) {
        positions.put(added[2 * mapped], (int) added[2 * mapped + 1]);
      }
      return positions.get(key);
    }
  }

  private final Disk disk;
  private final Path directory;
  private final Path newerPath;
  private final Path olderPath;
  private final long reserveBytes;
  private final Executor later;

  // Guarded by `this`.
  private Index newer = new Index();
  private Index older = new Index();
  private boolean isRead;
  private boolean isSyncDue;
  private boolean hasWarned;
  private boolean isClosed;
  private long allowedBytes;

  /** The newer file, from a write until the next sync. An opening costs more than a write. */
  private Disk.@Nullable DiskFile written;

  /**
   * Creates access to the files {@code name} and {@code name.old}.
   *
   * @param reserveBytes the free space that the files leave on the disk
   * @param later runs a sync after a delay, on a thread that may block
   */
  public RecentRecords(Disk disk, Path directory, String name, long reserveBytes, Executor later) {
    this.disk = disk;
    this.directory = directory;
    this.newerPath = directory.resolve(name);
    this.olderPath = directory.resolve(name + ".old");
    this.reserveBytes = reserveBytes;
    this.later = later;
  }

  /** Adds records with one write. */
  public void append(List<Item> items) {
    ByteBuffer bytes = encode(items);
    // Code of the application may have interrupted the thread, which would close the channel.
    boolean wasInterrupted = Thread.interrupted();
    try {
      if (write(items, bytes)) {
        later.execute(this::sync);
      }
    } catch (IOException failed) {
      warn(failed);
    } finally {
      interruptIf(wasInterrupted);
    }
  }

  private static ByteBuffer encode(List<Item> items) {
    int size = 0;
    for (Item item : items) {
      size += sizeOf(item);
    }
    ByteBuffer all = ByteBuffer.allocate(size);
    for (Item item : items) {
      ByteBuffer one = ByteBuffer.allocate(HEADER_BYTES + item.content.length);
      one.putInt(item.content.length).putLong(item.key).put(item.content);
      all.put(one.array()).putInt(Checksum.of(one.array()));
    }
    return all.flip();
  }

  private static int sizeOf(Item item) {
    return OVERHEAD_BYTES + item.content.length;
  }

  /** Returns whether the caller must schedule a sync. */
  private synchronized boolean write(List<Item> items, ByteBuffer bytes) throws IOException {
    if (isClosed) {
      return false;
    }
    readIndexes();
    if (newer.end >= FILE_BYTES || newer.count >= FILE_RECORDS) {
      closeWritten();
      if (disk.exists(newerPath)) {
        disk.rename(newerPath, olderPath);
      }
      older = newer;
      newer = new Index();
    }
    takeSpace(bytes.remaining());
    if (written == null) {
      written = disk.open(newerPath);
    }
    try {
      written.write(bytes, newer.end);
    } catch (IOException failed) {
      closeWritten(); // No sync may follow.
      throw failed;
    }
    items.forEach(newer::add);
    boolean wasSyncDue = isSyncDue;
    isSyncDue = true;
    return !wasSyncDue;
  }

  private void closeWritten() {
    try {
      if (written != null) {
        written.close();
      }
    } catch (IOException failed) {
      warn(failed);
    } finally {
      written = null;
    }
  }

  private void takeSpace(int bytes) throws IOException {
    if (bytes > allowedBytes) {
      long wanted = Math.max(bytes, BYTES_PER_CHECK);
      if (disk.usableBytes(directory) - wanted < reserveBytes) {
        throw new IOException("the disk has no space beside NodeOptions.diskReserveBytes");
      }
      allowedBytes = wanted;
    }
    allowedBytes -= bytes;
  }

  /** Returns the content of the newest record with a key; null if there is none. */
  public synchronized byte @Nullable [] find(long key) {
    if (isClosed) {
      return null;
    }
    boolean wasInterrupted = Thread.interrupted();
    try {
      readIndexes();
      boolean isNewer = newer.positionOf(key) != null;
      Index index = isNewer ? newer : older;
      Integer position = index.positionOf(key);
      if (position == null) {
        return null;
      }
      try (Disk.DiskFile file = disk.open(isNewer ? newerPath : olderPath)) {
        Item item = read(file, position, index.end);
        return item == null ? null : item.content;
      }
    } catch (IOException failed) {
      warn(failed);
      return null;
    } finally {
      interruptIf(wasInterrupted);
    }
  }

  private void readIndexes() {
    if (!isRead) {
      isRead = true;
      readIndex(olderPath, older);
      readIndex(newerPath, newer);
    }
  }

  /** Cuts off an incomplete end, whose records could otherwise appear behind newer ones. */
  private void readIndex(Path path, Index index) {
    try {
      if (!disk.exists(path)) {
        return;
      }
      try (Disk.DiskFile file = disk.open(path)) {
        long size = Math.min(file.size(), 2L * FILE_BYTES);
        for (Item item = read(file, 0, size); item != null; item = read(file, index.end, size)) {
          index.add(item);
        }
        if (index.end < size) {
          log.warn("{} is incomplete, so its last {} bytes are dropped", path, size - index.end);
          file.truncate(index.end);
        }
      }
    } catch (IOException failed) {
      warn(failed);
    }
  }

  /** Returns null if no intact record begins at a position. */
  private static @Nullable Item read(Disk.DiskFile file, int position, long size)
      throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    int length = file.read(header, position) < HEADER_BYTES ? -1 : header.getInt(0);
    if (length < 0 || length > size - position - OVERHEAD_BYTES) {
      return null;
    }
    ByteBuffer all = ByteBuffer.allocate(OVERHEAD_BYTES + length);
    file.read(all, position);
    if (all.getInt(HEADER_BYTES + length) != Checksum.of(all.array(), HEADER_BYTES + length)) {
      return null;
    }
    byte[] content = new byte[length];
    all.get(HEADER_BYTES, content);
    return new Item(all.getLong(Integer.BYTES), content);
  }

  private void sync() {
    List<Disk.DiskFile> files = new ArrayList<>();
    try {
      try {
        openForSync(files);
        for (Disk.DiskFile file : files) {
          file.force();
        }
      } finally {
        for (Disk.DiskFile file : files) {
          file.close();
        }
      }
      if (!files.isEmpty()) {
        disk.syncDirectory(directory);
      }
    } catch (IOException failed) {
      warn(failed);
    }
  }

  private synchronized void openForSync(List<Disk.DiskFile> files) throws IOException {
    isSyncDue = false;
    closeWritten();
    for (Path path : List.of(olderPath, newerPath)) {
      if (!isClosed && disk.exists(path)) {
        files.add(disk.open(path));
      }
    }
  }

  private synchronized void warn(IOException failed) {
    if (!hasWarned) {
      hasWarned = true;
      log.warn(
          "{} may lack records; only its first failure is logged: {}",
          newerPath,
          failed.toString());
    }
  }

  private static void interruptIf(boolean wasInterrupted) {
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends all access to the files, and keeps them. */
  public synchronized void close() {
    isClosed = true;
    closeWritten();
  }
}

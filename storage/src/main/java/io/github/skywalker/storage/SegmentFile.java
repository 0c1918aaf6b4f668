package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A segment file. It contains one segment at a time, and is used again when the segment is no
 * longer needed.
 *
 * <p>The file is created with its full length, but without disk blocks. The file system allocates
 * blocks at the first write. A small batch that needs new blocks is followed by zeros, which
 * allocate blocks for the next batches, because a sync takes 50% longer if it must record new
 * blocks. Large batches get no zeros, since writing their space twice would cost more.
 */
final class SegmentFile implements Disk.DiskFile {

  static final String SUFFIX = ".segment";

  /** A batch that needs new blocks allocates them for this many batches of the recent size. */
  private static final int AHEAD_BATCHES = 32;

  /** The limits of that allocation, from the beginning of the batch. */
  private static final int MIN_AHEAD_BYTES = 128 << 10;

  private static final int MAX_AHEAD_BYTES = 1 << 20;

  /** For batches of this size, writing zeros first takes longer than allocating in each sync. */
  private static final int LARGE_BATCH_BYTES = 96 << 10;

  private static final int BLOCK_BYTES = Disk.PAGE_BYTES;

  private static final ByteBuffer ZEROS =
      ByteBuffer.allocateDirect(MAX_AHEAD_BYTES + 2 * BLOCK_BYTES)
          .alignedSlice(BLOCK_BYTES)
          .asReadOnlyBuffer();

  private final Path path;
  private final OpenFiles files;
  private final int capacity;

  /** The end of the part that has blocks, or may have them. Thread: log writer. */
  private volatile int filled;

  /** The moving average of the sizes of the last batches. Thread: log writer. */
  private int recentBatchBytes;

  /** See {@link #isSecured}. Thread: log writer. */
  private int securedUpTo;

  /** Keeps the file open; null if the file is opened for each use. Guarded by `this`. */
  private OpenFiles.@Nullable Use kept;

  private SegmentFile(Path path, OpenFiles files, int capacity, int filled) {
    this.path = path;
    this.files = files;
    this.capacity = capacity;
    this.filled = filled;
  }

  /** Returns an existing file. All of it may have blocks. */
  static SegmentFile found(Path path, OpenFiles files) throws IOException {
    OpenFiles.Use use = files.use(path);
    try {
      int capacity = Math.toIntExact(use.file().size());
      return new SegmentFile(path, files, capacity, capacity);
    } finally {
      files.giveBack(use);
    }
  }

  /** Returns a new file, which has its length and no blocks. */
  static SegmentFile made(Path path, OpenFiles files, int capacity) {
    return new SegmentFile(path, files, capacity, 0);
  }

  Path path() {
    return path;
  }

  /** Opens the file until {@link #close}, so that writes need not open it. */
  synchronized void keepOpen() throws IOException {
    if (kept == null) {
      kept = files.use(path);
    }
  }

  /** Closes the file. It is opened for each use from now on. */
  @Override
  public synchronized void close() throws IOException {
    OpenFiles.Use before = kept;
    kept = null;
    if (before != null) {
      files.giveBack(before);
      files.forget(path); // Reading reopens the file without the resources for direct writes.
    }
  }

  @Override
  public int read(ByteBuffer into, long position) throws IOException {
    OpenFiles.Use use = files.use(path);
    try {
      return use.file().read(into, position);
    } finally {
      files.giveBack(use);
    }
  }

  @Override
  public void write(ByteBuffer from, long position) throws IOException {
    OpenFiles.Use use = files.use(path);
    try {
      use.file().write(from, position);
    } finally {
      files.giveBack(use);
    }
  }

  @Override
  public void force() throws IOException {
    OpenFiles.Use use = files.use(path);
    try {
      use.file().force();
    } finally {
      files.giveBack(use);
    }
  }

  @Override
  public long size() {
    return capacity;
  }

  @Override
  public void truncate(long size) {
    throw new UnsupportedOperationException("The length of a segment file cannot change");
  }

  int capacity() {
    return capacity;
  }

  /** Returns whether anything was ever written to the file. */
  boolean hasBlocks() {
    return filled > 0;
  }

  /** Returns the size of the part that has no blocks yet. */
  int unfilledBytes() {
    return capacity - filled;
  }

  /**
   * Returns whether the disk had enough space for the file up to an offset when {@link #secure} was
   * called last. False if a batch with this end needs new blocks, because zeros follow it.
   */
  boolean isSecured(int end) {
    return end <= securedUpTo && end <= filled;
  }

  /** Returns the end of the part that gets blocks when a batch is written. */
  int blocksUpTo(int from, int end) {
    int wanted = recentBatchBytes < LARGE_BATCH_BYTES ? AHEAD_BATCHES * recentBatchBytes : 0;
    long ahead = Math.max(MIN_AHEAD_BYTES, Math.min(MAX_AHEAD_BYTES, wanted));
    return endOfBlock(Math.max(end, from + ahead));
  }

  private int endOfBlock(long offset) {
    return (int) Math.min(capacity, (offset + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES);
  }

  /** Makes {@link #fillAhead} write nothing after the batch that ends at this offset. */
  void omitZeros(int end) {
    filled = Math.max(filled, endOfBlock(end));
  }

  /** Records that the disk has enough space for the file up to an offset. */
  void secure(int upTo) {
    securedUpTo = upTo;
  }

  /**
   * Writes zeros from an offset to the end of the file, so that the disk has blocks for all of it.
   */
  void fill(int from) throws IOException {
    for (int at = from; at < capacity; at += ZEROS.capacity()) {
      write(ZEROS.slice(0, Math.min(ZEROS.capacity(), capacity - at)), at);
    }
    filled = capacity;
    securedUpTo = capacity;
  }

  /**
   * Writes zeros after a batch if this part of the file has no blocks. The sync of the batch then
   * also records these blocks, so that the syncs of the following batches are faster.
   *
   * @param end the offset after the batch
   */
  void fillAhead(int from, int end) throws IOException {
    if (end > filled) {
      int to = blocksUpTo(from, end);
      if (to > end) {
        write(ZEROS.slice(0, to - end), end);
      }
      filled = to;
    }
    recentBatchBytes += (end - from - recentBatchBytes) / 8;
  }

  static List<SegmentFile> find(Path directory, List<String> names, OpenFiles files)
      throws IOException {
    List<SegmentFile> found = new ArrayList<>();
    for (String name : names) {
      if (isSegment(name)) {
        found.add(found(directory.resolve(name), files));
      }
    }
    return found;
  }

  static boolean isSegment(String name) {
    return name.endsWith(SUFFIX);
  }

  static DamagedException missing(Path directory) {
    return new DamagedException(
        "The segment files of the log in "
            + directory
            + " are missing. Restore them, or replace the node by a new one with a new id and an"
            + " empty data directory.");
  }

  @Override
  public String toString() {
    return path.toString();
  }
}

package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.OpenFiles;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.NoDescriptorException;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, reuses and deletes the segment files of a journal. Creates new files in the background
 * before they are needed. Prefers to reuse files, because a sync is faster if the file does not
 * grow.
 */
final class SegmentFiles {

  private static final int MIN_FREE = 2;

  /**
   * The maximum number of free files that are kept. A log needs about this many between two
   * checkpoints.
   */
  static final int MAX_FREE = 64;

  private static final long MAX_FREE_BYTES = 4L << 30;

  /** The free files use at most {@code 1 / SHARE_OF_ROOM} of the free disk space. */
  private static final int SHARE_OF_ROOM = 8;

  /**
   * The log is near the disk reserve if it can grow by less than this number of segments. Taking
   * checkpoints and cleaning the log must free space before the log has grown by that much.
   */
  static final int LOW_SEGMENTS = 4;

  /** The log is near its maximum size when {@code 1 / SPARE_SHARE} of that size is left. */
  private static final int SPARE_SHARE = 4;

  /** A segment that is made from the reserve has {@code 1 / SHORT_SEGMENT_SHARE} of the size. */
  private static final int SHORT_SEGMENT_SHARE = 8;

  private static final Logger log = LoggerFactory.getLogger(SegmentFiles.class);

  private final Disk disk;
  private final Path directory;
  private final int segmentBytes;
  private final long reserveBytes;
  private final long maxLogBytes;
  private final RunLoop background;
  private final OpenFiles open;
  private final ArrayDeque<SegmentFile> free = new ArrayDeque<>();

  /** See {@link LogStore#lendReserve}. */
  private volatile boolean isReserveLent;

  /** See {@link LogStore#limitSpace}. */
  private volatile long earlyBytes;

  private volatile boolean wasDiskNearlyFull;

  /** See {@link LogStore#keepNewest}. A start reads the free files too. */
  private volatile long keptBytes = Long.MAX_VALUE;

  /**
   * The kept space of {@link #limitSpace}, and the size of the batches since then; 0 for no limit.
   */
  private final AtomicLong machineBytes = new AtomicLong();

  /**
   * Locked while files are created and deleted in the background, so that {@link #close} waits for
   * this.
   */
  private final Object work = new Object();

  /** The file that was taken last. */
  private @Nullable SegmentFile taken;

  private boolean isTakenForCleaning;

  private long totalBytes;

  private long nextName;
  private boolean preparing;
  private boolean closed;

  SegmentFiles(Disk disk, Path directory, JournalOptions options, RunLoop background) {
    this.disk = disk;
    this.open = new OpenFiles(disk);
    this.directory = directory;
    this.segmentBytes = options.segmentBytes();
    this.reserveBytes = options.reserveBytes();
    this.maxLogBytes = options.maxLogBytes();
    this.background = background;
  }

  /**
   * Returns all existing files, and creates the directory if it does not exist. Must be the first
   * call.
   *
   * @param mustExist whether a directory without segment files is an error
   */
  synchronized List<SegmentFile> find(boolean mustExist) throws IOException {
    List<String> names = disk.exists(directory) ? disk.list(directory) : List.of();
    if (mustExist && names.stream().noneMatch(SegmentFile::isSegment)) {
      throw SegmentFile.missing(directory);
    }
    DurableFiles.createDirectories(disk, directory);
    // A killed process may have created files without syncing their names.
    disk.syncDirectory(directory);
    for (String name : names) {
      if (name.endsWith(DurableFiles.TEMPORARY_SUFFIX)) {
        disk.delete(directory.resolve(name));
      } else if (SegmentFile.isSegment(name)) {
        nextName = Math.max(nextName, nameAfter(name));
      }
    }
    List<SegmentFile> found = SegmentFile.find(directory, names, open);
    totalBytes = found.stream().mapToLong(SegmentFile::capacity).sum();
    return found;
  }

  private static long nameAfter(String name) {
    String number = name.substring(0, name.length() - SegmentFile.SUFFIX.length());
    try {
      return Long.parseLong(number) + 1;
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  /** Takes back a file whose segment is no longer needed. */
  synchronized void free(SegmentFile file) {
    if (file.capacity() == segmentBytes && isWorthKeepingAnother()) {
      free.addLast(file);
    } else {
      background.execute(() -> delete(file));
    }
  }

  /** The {@link Reclaimer} needs three segments, and the file of a short one is not reused. */
  private int minFree() {
    return taken != null && taken.capacity() < segmentBytes ? MIN_FREE + 1 : MIN_FREE;
  }

  private boolean isWorthKeepingAnother() {
    if (free.size() < minFree()) {
      return true;
    }
    try {
      long room = usableBytes() - reserveBytes;
      if (room < 0) {
        return free.size() < 2 * LOW_SEGMENTS; // A deleted file could not be created again.
      }
      long bytes = (free.size() + 1L) * segmentBytes;
      return free.size() < MAX_FREE
          && bytes <= MAX_FREE_BYTES
          && totalBytes - (long) MIN_FREE * segmentBytes <= keptBytes
          && totalBytes <= maxLogBytes - maxLogBytes / SPARE_SHARE
          && bytes <= room / SHARE_OF_ROOM;
    } catch (IOException unknown) {
      return false;
    }
  }

  /** Prepares the next file in the background: creates it if there is no free one, and opens it. */
  synchronized void prepare() {
    if (closed || preparing) {
      return;
    }
    preparing = true;
    background.execute(() -> prepareNow());
  }

  /**
   * Returns a file for the next segment.
   *
   * @param frees whether the next batch helps to free segments. Then a part of the reserve may be
   *     used, because the log could otherwise not get out of a lack of space.
   * @throws NoSpaceException if no file is free, and a new one would use the reserve
   * @throws IOException if the file cannot be created
   */
  SegmentFile take(int minBytes, boolean frees) throws IOException {
    boolean isLent = isReserveLent;
    isReserveLent = false;
    synchronized (this) {
      for (SegmentFile file : free) {
        if (file.capacity() >= minBytes
            && mayBegin(file, frees ? reserveBytes / 2 : reserveBytes)) {
          free.remove(file);
          taken = file;
          isTakenForCleaning = false;
          return file;
        }
      }
    }
    int bytes = Math.max(segmentBytes, minBytes);
    long usable = usableBytes();
    long reserve = reserveBytes;
    boolean usesReserve = usable - bytes < reserve;
    if (usesReserve && (frees || isLent)) {
      // Checkpoints need the reserve too. The last part of it is kept for cleaning.
      bytes = Math.max(segmentBytes / SHORT_SEGMENT_SHARE / Long.BYTES * Long.BYTES, minBytes);
      reserve = frees ? reserveBytes / 8 : reserveBytes / 4;
    }
    if (usable - bytes < reserve) {
      deleteSmaller(bytes);
      throw new NoSpaceException(
          String.format(
              "The log in %s needs %s bytes for its next segment, but must leave a reserve of %s"
                  + " bytes, and only %s bytes are free",
              directory, bytes, reserve, Math.max(0, usable)));
    }
    SegmentFile file = make(bytes);
    synchronized (this) {
      taken = file;
      isTakenForCleaning = usesReserve && frees;
    }
    return file;
  }

  /**
   * Returns whether the last file was made from the reserve for batches that free segments. Other
   * batches must stay out of it, or each cleaning would pass a further part of the reserve to them.
   */
  synchronized boolean isTakenForCleaning() {
    return isTakenForCleaning;
  }

  /**
   * Deletes the free files into which the next segment does not fit, because it needs the space.
   */
  private synchronized void deleteSmaller(int bytes) throws IOException {
    for (SegmentFile file : List.copyOf(free)) {
      if (file.capacity() < bytes) {
        free.remove(file);
        file.close();
        background.execute(() -> delete(file));
      }
    }
  }

  /**
   * Returns whether a free file may be used. If it has no blocks yet, other data may have filled
   * the disk since it was created.
   */
  private boolean mayBegin(SegmentFile file, long reserve) throws IOException {
    return file.hasBlocks() || usableBytes() >= reserve;
  }

  /**
   * Makes sure that the disk has space for a batch. A segment file has blocks only where it was
   * written, and other data may have used the space since then. Once less than the reserve is free,
   * all blocks of the file are allocated.
   *
   * @param frees whether the batch helps to free segments. Then it may use the last free space.
   * @return whether less than the reserve is free
   * @throws NoSpaceException if the disk has too little space
   */
  boolean secure(SegmentFile file, int from, int end, boolean frees) throws IOException {
    if (file.isSecured(end)) {
      return false;
    }
    long usable = disk.usableBytes(directory);
    int upTo = file.blocksUpTo(from, end);
    if (usable >= Math.max(reserveBytes, upTo - from)) {
      // A file from an earlier process may lack blocks that it does not get ahead of the batches.
      file.secure(file.unfilledBytes() > 0 ? upTo : end);
      return false;
    }
    if (usable >= file.capacity() - from) {
      file.fill(from);
    } else if (!frees || usable < end - from) {
      throw new NoSpaceException(
          String.format(
              "The log in %s needs %s bytes for the rest of its segment, and only %s bytes are"
                  + " free",
              directory, file.capacity() - from, usable));
    } else if (usable < upTo - from) {
      file.omitZeros(end);
    }
    return true;
  }

  /** Returns the space that other files may use; see {@link LogStore#spareBytes}. */
  long spareBytes() throws IOException {
    return usableBytes() - reserveBytes / 2;
  }

  /** See {@link LogStore#measure}. A cleaned log keeps one file, and the free ones. */
  synchronized LogStore.Space space(boolean isNearlyFull) throws IOException {
    long cleanable = Math.max(0, totalBytes - (MIN_FREE + 1L) * segmentBytes);
    return new LogStore.Space(usableBytes(), totalBytes, cleanable, isNearlyFull);
  }

  /** Deletes all free files except the minimum. */
  synchronized void releaseUnused() throws IOException {
    while (free.size() > minFree()) {
      SegmentFile file = free.removeLast();
      file.close();
      background.execute(() -> delete(file));
    }
  }

  /** Returns the total length of the files that are not free. */
  synchronized long usedBytes() {
    return totalBytes - unusedBytes();
  }

  private synchronized long unusedBytes() {
    return free.stream().mapToLong(SegmentFile::capacity).sum();
  }

  /** Deletes the free files that a log of this size does not need. */
  void keepUpTo(long bytes) {
    boolean isFirst = keptBytes == Long.MAX_VALUE;
    keptBytes = bytes;
    if (isFirst) {
      background.execute(this::reconsiderFree);
    }
  }

  private synchronized void reconsiderFree() {
    long total = totalBytes;
    while (free.size() > minFree() && total - (long) MIN_FREE * segmentBytes > keptBytes) {
      SegmentFile file = free.removeLast();
      total -= file.capacity();
      background.execute(() -> delete(file));
    }
  }

  void lendReserve() {
    isReserveLent = true;
  }

  /** See {@link LogStore#limitSpace}. */
  void limitSpace(long early, long kept) {
    earlyBytes = early;
    machineBytes.set(kept);
  }

  boolean keepsFree() {
    return machineBytes.get() > 0;
  }

  /**
   * Notes that machines may store the content of a batch in their own files. Without this limit,
   * the log would reuse its files while the machines fill the disk.
   *
   * @param isNearLimit false if the disk is known to have the space
   * @throws NoSpaceException if the disk has no space for that content
   */
  void claimForMachines(int bytes, boolean isNearLimit) throws IOException {
    long kept = machineBytes.get();
    if (kept == 0) {
      return;
    }
    long usable = isNearLimit ? usableBytes() : Long.MAX_VALUE;
    if (usable < kept + bytes) {
      throw new NoSpaceException(
          String.format(
              "The log in %s must leave %s bytes for the files of the state machines, and only %s"
                  + " bytes are free",
              directory, kept + bytes, Math.max(0, usable)));
    }
    machineBytes.updateAndGet(before -> before == 0 ? 0 : before + bytes);
  }

  /** Returns whether the last {@link #isNearLimit} has found too little free space. */
  boolean wasDiskNearlyFull() {
    return wasDiskNearlyFull;
  }

  /**
   * Returns whether the log is near its maximum size, the disk reserve, or the space for other
   * files.
   */
  synchronized boolean isNearLimit() throws IOException {
    long unused = unusedBytes();
    long usable = usableBytes();
    long low = (long) LOW_SEGMENTS * segmentBytes;
    wasDiskNearlyFull = usable - Math.max(reserveBytes, earlyBytes) < low - Math.min(unused, low);
    return wasDiskNearlyFull || totalBytes - unused > maxLogBytes - maxLogBytes / SPARE_SHARE;
  }

  /** Returns the free disk space, minus the space that existing files will still use. */
  private synchronized long usableBytes() throws IOException {
    long unfilled = free.stream().mapToLong(SegmentFile::unfilledBytes).sum();
    return disk.usableBytes(directory) - unfilled - (taken == null ? 0 : taken.unfilledBytes());
  }

  /** Waits for the work in the background, and closes all files. */
  void close() throws IOException {
    synchronized (work) {
      synchronized (this) {
        closed = true;
        free.clear();
      }
      open.close();
    }
  }

  private synchronized long nextName() {
    return nextName++;
  }

  private void prepareNow() {
    synchronized (work) {
      SegmentFile file = null;
      try {
        if (isClosed() || openNextFree()) {
          return;
        }
        if (usableBytes() - segmentBytes >= reserveBytes) { // If not, take() reports it.
          file = make(segmentBytes);
          file.keepOpen();
        }
      } catch (IOException e) {
        log.warn(
            "Cannot create the next segment file in {}: {}",
            directory,
            ExceptionText.rawMessage(e));
      } finally {
        donePreparing(file);
      }
    }
  }

  private synchronized void donePreparing(@Nullable SegmentFile file) {
    preparing = false;
    if (file != null) {
      free.addLast(file);
    }
  }

  /** Opens the free file that is taken next. Returns whether there is one. */
  private synchronized boolean openNextFree() throws IOException {
    SegmentFile next = free.peekFirst();
    if (next != null) {
      next.keepOpen();
    }
    return next != null;
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private synchronized void changeTotal(int bytes) {
    totalBytes += bytes;
  }

  private void delete(SegmentFile file) {
    try {
      synchronized (work) {
        if (!isClosed()) {
          open.forget(file.path());
          disk.delete(file.path());
          disk.syncDirectory(directory);
          changeTotal(-file.capacity());
        }
      }
    } catch (IOException e) {
      log.warn("Cannot delete the unused segment file {}: {}", file, ExceptionText.rawMessage(e));
    }
  }

  /**
   * Creates a file. If the process has no free file descriptor, closes unused files of the log
   * first.
   */
  private SegmentFile make(int bytes) throws IOException {
    try {
      return makeWithDescriptors(bytes);
    } catch (NoDescriptorException none) {
      if (!open.closeIdle()) {
        throw none;
      }
      return makeWithDescriptors(bytes);
    }
  }

  /** Creates a file under a temporary name, and renames it when its length is synced. */
  private SegmentFile makeWithDescriptors(int bytes) throws IOException {
    String number = String.format(Locale.ROOT, "%08d", nextName());
    Path path = directory.resolve(number + SegmentFile.SUFFIX);
    Path temporary = directory.resolve(number + DurableFiles.TEMPORARY_SUFFIX);
    try (Disk.DiskFile file = disk.open(temporary)) {
      file.write(ByteBuffer.allocate(1), bytes - 1L);
      file.force();
    }
    disk.rename(temporary, path);
    disk.syncDirectory(directory);
    changeTotal(bytes);
    return SegmentFile.made(path, open, bytes);
  }
}

package io.github.skywalker.storage;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.IdHash;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.Progress;
import io.github.skywalker.util.RunLoop;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log on disk. All groups append their batches to the same segment files, which have their full
 * size from the beginning.
 *
 * <p><b>Batches.</b> Each batch contains its number, which rises by one, the hash of the data id,
 * and checksums. At most one batch is unsynced at any time, so that the end of the log can be found
 * after a crash (see {@link LogRecovery}).
 *
 * <p><b>Index.</b> The positions of the records in the newest segments are in memory, and the
 * others in a {@link SegmentIndex}, which can be rebuilt from the segments.
 *
 * <p><b>Reuse of files.</b> A segment is freed when no record in it is needed, and its file is used
 * again. Each batch contains the number of the oldest batch that is needed. A file is used again
 * only when a batch is on disk that no longer needs the old content.
 *
 * <p><b>Errors.</b> After the first failed write or sync, every later append and sync is refused.
 * Reading remains possible. After damage, no segment is freed while a group may need a lost record.
 * So the remaining records are kept, and the affected groups are found again at each start. Rule
 * X4.
 *
 * <p>Thread: the log writer, for {@link #append}, {@link #sync}, {@link #upkeep} and {@link
 * #close}. Thread: any, for all other methods.
 */
public final class Journal implements LogStore {

  /** The maximum number of batches that can be noted as lost at the end of the log. */
  private static final long MAX_LOST_BATCHES = 1L << 40;

  private static final Logger log = LoggerFactory.getLogger(Journal.class);

  private final Disk disk;
  private final OwnershipCheck ownership;
  private final Path directory;
  private final RunLoop background;
  private final SegmentFiles files;
  private final JournalIndex index;
  private final BatchWriter writer;
  private final Batch batch = new Batch();
  private final Reclaimer reclaimer;
  private final CleaningCandidates candidates;
  private final LogDamage damage = new LogDamage();

  /** The files without a needed batch. They are not changed while the log is damaged. */
  private List<SegmentFile> unused = List.of();

  /**
   * Segments that are no longer needed, but whose files must wait until a batch is synced that says
   * so.
   */
  private final ArrayDeque<Retired> retired = new ArrayDeque<>();

  private RecentGroups recentGroups = new RecentGroups();
  private @Nullable HighWaterMark mark;

  /** The open segment; null before the first batch. */
  private @Nullable Segment tail;

  /** The offset in the open segment where the next batch begins. */
  private int end;

  private long nextBatch = 1;

  /** The number of the oldest batch that is needed. */
  private long oldest = 1;

  /** The total size of all batches in bytes. */
  private long logBytes;

  private boolean unsynced;

  /** Whether the newest batch has no records. */
  private boolean endsEmpty;

  /** Whether the next sync must update the high-water mark. */
  private boolean markDue;

  /** Whether the file for the segment after the open one was requested. */
  private boolean prepared;

  /** The copies of needed records that {@link #upkeep} has returned last. */
  private @Nullable List<LogRecord> copies;

  /** Whether the last batch could not be written for lack of space. */
  private volatile boolean lacksSpace;

  private volatile boolean nearLimit;

  /** Whether {@link #measure} has updated {@link #nearLimit} since the start. */
  private volatile boolean isMeasured;

  private boolean closed;
  private volatile DamagedLogReader damagedLog = DamagedLogReader.EMPTY;
  private long recoveredBatch;
  private volatile long newestBatch;
  private volatile long syncedBatch;
  private volatile @Nullable IOException failure;

  private record Retired(Segment segment, long freedByBatch) {}

  private Journal(
      Disk disk,
      Path directory,
      long dataIdHash,
      JournalOptions options,
      RunLoop background,
      SegmentIndex segmentIndex) {
    this.disk = disk;
    this.directory = directory;
    this.ownership = options.ownership();
    this.background = background;
    this.files = new SegmentFiles(disk, directory, options, background);
    this.index = new JournalIndex(new SegmentPositions(segmentIndex, dataIdHash));
    this.candidates = new CleaningCandidates(index);
    this.writer = new BatchWriter(dataIdHash);
    this.reclaimer = new Reclaimer(index, options.segmentBytes(), this::retire, damage);
  }

  /**
   * Opens the log, or creates a new one. Reads the whole log. Every batch that was found is on disk
   * when this method returns.
   *
   * @param directory the directory of the log; no other log may use it. Created if it does not
   *     exist.
   * @param dataId the id of the data directory. A log with another id is refused.
   * @param options the sizes, and whether the log must exist
   * @param background creates files and writes the index. The caller must close it after the
   *     journal.
   * @param index stores the positions of records; closed with the journal
   * @param progress receives the number of bytes that were read, including those that are read to
   *     rebuild the index
   * @throws DamagedException if the log has no intact batch, or if the log belongs to another data
   *     directory
   * @throws IOException if reading or writing fails
   */
  public static Journal open(
      Disk disk,
      Path directory,
      byte[] dataId,
      JournalOptions options,
      RunLoop background,
      SegmentIndex index,
      Progress progress)
      throws IOException {
    long hash = IdHash.of(dataId);
    Journal journal = new Journal(disk, directory, hash, options, background, index);
    try {
      journal.recover(hash, options.mustExist(), progress);
      return journal;
    } catch (IOException | RuntimeException e) {
      journal.closeFiles(e);
      throw e;
    }
  }

  private void recover(long dataIdHash, boolean mustExist, Progress progress) throws IOException {
    List<SegmentFile> found = files.find(mustExist);
    HighWaterMark opened = HighWaterMark.open(disk, directory, dataIdHash);
    mark = opened;
    LogRecovery recovery =
        new LogRecovery(directory, found, dataIdHash, opened.reached(), progress, index);
    recovery.run(mustExist);
    nextBatch = recovery.nextBatch;
    recoveredBatch = nextBatch - 1;
    oldest = recovery.oldest;
    logBytes = recovery.logBytes;
    recentGroups = recovery.recentGroups;
    damage.add(recovery.damage, recovery.damageOfEveryGroup);
    damagedLog = recovery.damagedLog();
    tail = recovery.tail;
    if (tail != null) {
      tail.file.keepOpen();
    }
    index.segmentPositions.forgetOthers(index.sealed());
    BatchFormat.Header newest = recovery.newestBatch;
    if (newest != null) {
      if (recovery.possiblyUnsyncedFile() != null) {
        writeAgain(recovery.possiblyUnsyncedFile(), newest);
      }
      if (tail != null) {
        end = newest.end();
      }
    }
    // The newest batch, which says that these files are free, is on disk at this point.
    unused = recovery.free();
    if (damage.isEmpty()) {
      freeUnusedFiles();
    }
    append(List.of());
    sync();
    opened.write(new HighWaterMark.SyncedBatch(nextBatch - 1, true));
    if (opened.isClosed()) {
      throw new IOException(
          "The file mark in "
              + directory
              + " cannot be written, and still says that the log is closed. Check the disk, and"
              + " start the node again.");
    }
  }

  private void freeUnusedFiles() {
    unused.forEach(files::free);
    unused = List.of();
  }

  /**
   * Writes and syncs the newest batch again. Its first sync may be missing or may have failed. Then
   * the batch can be read from the page cache but is not on disk, and another sync alone would not
   * write it.
   */
  private static void writeAgain(SegmentFile file, BatchFormat.Header newest) throws IOException {
    SegmentContent batch =
        new SegmentContent(
            file.toString(),
            newest.end() - newest.offset(),
            (into, at) -> file.read(into, (long) newest.offset() + at));
    BatchFormat.Header found = BatchFormat.header(batch, 0, newest.offset(), new CRC32C());
    if (found == null
        || found.number() != newest.number()
        || !found.recordsIntact(batch, new CRC32C())) {
      throw new DamagedException(
          file + " changed while it was read, at offset " + newest.offset() + ". Try again.");
    }
    batch.writeTo(file, newest.offset());
    file.force();
  }

  @Override
  @NotInlined
  public void append(List<LogRecord> records) throws IOException {
    checkUsable();
    batch.take(records, index::cleanedUpTo);
    if (unsynced) {
      sync();
    }
    try {
      write(records);
    } catch (NoSpaceException full) {
      throw full; // Nothing was written.
    } catch (IOException e) {
      failure = e;
      throw e;
    } catch (RuntimeException | Error e) {
      failure = new IOException("Writing the log failed: " + e, e);
      throw e;
    } finally {
      batch.clear();
    }
  }

  private void write(List<LogRecord> records) throws IOException {
    int[] groups = batch.groupSet();
    List<RecentGroups.Range> earlierGroups =
        batch.isEmpty() && tail != null
            ? recentGroups.ranges(tail.base, index.openGroups())
            : recentGroups.ranges(0, GroupSet.NONE);
    int size = BatchWriter.size(batch, groups, earlierGroups);
    Segment segment = tail;
    if (segment == null
        || size > segment.file.capacity() - end
        || (files.isTakenForCleaning() && !records.isEmpty() && !frees(records))) {
      earlierGroups = groupsOfLastSegment();
      size = BatchWriter.size(batch, groups, earlierGroups);
      segment = roll(size, frees(records));
    }
    SegmentFile file = segment.file;
    if (newestBatch > 0) { // The log needs its first batch to open, even on a full disk.
      secureSpace(file, size, records);
    }
    ownership.check();
    unsynced = true;
    int written =
        writer.write(
            file,
            file.capacity(),
            end,
            batch,
            nextBatch,
            segment.base,
            oldest,
            groups,
            earlierGroups);
    file.fillAhead(end, written);
    index.put(batch, end);
    if (!damage.isEmpty()) {
      records.stream()
          .filter(record -> record.kind() == LogRecord.Kind.DROP)
          .forEach(record -> damage.dropped(record.group()));
    }
    recentGroups.add(new RecentGroups.Range(nextBatch, nextBatch, groups, logBytes, size));
    newestBatch = nextBatch;
    nextBatch++;
    end += size;
    logBytes += size;
    endsEmpty = batch.isEmpty();
    markDue |= endsEmpty;
    if (!prepared && end > segment.file.capacity() / 2) {
      prepared = true;
      files.prepare();
    }
  }

  @NotInlined
  private void secureSpace(SegmentFile file, int size, List<LogRecord> records) throws IOException {
    boolean frees = frees(records);
    try {
      if (!frees && !records.isEmpty()) {
        files.claimForMachines(size, nearLimit || !isMeasured);
      }
      nearLimit |= files.secure(file, end, end + size, frees);
      lacksSpace = false;
    } catch (NoSpaceException full) {
      lacksSpace = true;
      nearLimit = true;
      throw full;
    }
  }

  private List<RecentGroups.Range> groupsOfLastSegment() {
    if (tail != null) {
      return recentGroups.ranges(tail.base, index.openGroups());
    }
    Segment[] sealed = index.sealed();
    if (sealed.length == 0) {
      return recentGroups.ranges(0, GroupSet.NONE);
    }
    Segment last = sealed[sealed.length - 1];
    return recentGroups.ranges(last.base, last.groups());
  }

  /**
   * Returns whether a batch helps to free segments: it says that they are free, deletes values, or
   * contains copies from the oldest segment. The first batch after a start counts, too, because the
   * log needs it to open.
   */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private boolean frees(List<LogRecord> records) {
    if (records.isEmpty()) {
      return !retired.isEmpty() || newestBatch == 0;
    }
    return records == copies
        || (records.get(0).kind() == LogRecord.Kind.CLEAN // Saves the stream for most batches.
            && records.stream().allMatch(record -> record.kind() == LogRecord.Kind.CLEAN));
  }

  private Segment roll(int size, boolean frees) throws IOException {
    if (tail != null) {
      Invariant.check(!unsynced, "The log leaves a segment that is not synced");
      tail.file.close(); // The new segment may need its file descriptor.
    }
    SegmentFile file;
    try {
      file = files.take(size, frees);
    } catch (NoSpaceException full) {
      lacksSpace = true;
      nearLimit = true;
      if (tail != null) {
        tail.file.keepOpen();
      }
      throw full;
    }
    nearLimit = files.isNearLimit();
    file.keepOpen();
    if (tail != null) {
      sealTail();
    }
    Segment segment = new Segment(file, nextBatch);
    index.open(segment);
    tail = segment;
    end = 0;
    prepared = false;
    markDue = true;
    return segment;
  }

  private void sealTail() {
    Segment full = index.seal(nextBatch - 1, end);
    background.execute(() -> index.moveOutOfMemory(full));
  }

  @Override
  public void noteLoss(long lastBatch) throws IOException {
    checkUsable();
    sync();
    Segment last = tail;
    if (last != null) {
      last.file.close();
      sealTail();
      tail = null;
    }
    // A peer has named the number, so it may be wrong. The log must not run out of numbers.
    boolean isPlausible = lastBatch > nextBatch && lastBatch - nextBatch < MAX_LOST_BATCHES;
    long upTo = isPlausible ? lastBatch : nextBatch;
    recentGroups.addLost(new RecentGroups.Range(nextBatch, upTo, GroupSet.EVERY, logBytes, 0));
    nextBatch = upTo + 1;
    append(List.of());
    sync();
  }

  @Override
  @NotInlined
  public void sync() throws IOException {
    checkUsable();
    Segment segment = tail;
    if (!unsynced || segment == null) {
      return;
    }
    try {
      segment.file.force();
      // A process that takes over the log after this check reads everything that was written.
      ownership.check();
    } catch (IOException e) {
      failure = e;
      throw e;
    }
    unsynced = false;
    long synced = nextBatch - 1;
    syncedBatch = synced;
    HighWaterMark written = requireNonNull(mark);
    written.noteSynced(synced, endsEmpty);
    if (markDue) {
      markDue = false;
      HighWaterMark.SyncedBatch reached = new HighWaterMark.SyncedBatch(synced, endsEmpty);
      background.execute(() -> written.write(reached));
    }
    while (!retired.isEmpty() && retired.peekFirst().freedByBatch() <= synced) {
      files.free(retired.removeFirst().segment().file);
      nearLimit = nearLimit && files.isNearLimit();
    }
  }

  @Override
  @NotInlined
  public @Nullable List<LogRecord> upkeep(boolean idle) throws IOException {
    checkUsable();
    if (!unsynced && !damage.isEmpty() && damage.endIfCleaned(index::cleanedUpTo)) {
      damagedLog = DamagedLogReader.EMPTY;
      freeUnusedFiles();
      log.warn(
          "Checkpoints have replaced the damaged records in {}, and the log frees its segments"
              + " again. Check the disk.",
          directory);
    }
    if (unsynced || !damage.isEmpty()) {
      return emptyBatchIfNeeded(idle);
    }
    try {
      copies = reclaimer.next(idle, logBytes);
      return copies == null ? emptyBatchIfNeeded(idle) : copies;
    } catch (DamagedException e) {
      log.error("Old segments are not freed, because the log is damaged: {}", e.getMessage());
      return emptyBatchIfNeeded(idle);
    }
  }

  /**
   * Returns an empty batch if the log needs one: to mark its end, or to say that segments are no
   * longer needed. Returns null otherwise. A log that lacks space for a segment does without the
   * mark.
   */
  private @Nullable List<LogRecord> emptyBatchIfNeeded(boolean idle) {
    boolean lacksEnd = !endsEmpty && !lacksSpace;
    return idle && (lacksEnd || !retired.isEmpty()) ? List.of() : null;
  }

  private void retire(Segment segment) {
    Invariant.check(
        !unsynced, "The log frees a segment before the copies of its records are synced");
    index.retireOldest();
    Segment[] sealed = index.sealed();
    oldest = sealed.length > 0 ? sealed[0].base : requireNonNull(tail).base;
    retired.addLast(new Retired(segment, nextBatch));
    background.execute(() -> index.segmentPositions.forget(segment));
  }

  @Override
  public void forget(int group) {
    if (damageOf(group) == null) {
      index.forget(group);
    }
  }

  @Override
  public SortedSet<Integer> groups() {
    return index.groups();
  }

  @Override
  public @Nullable LogRecord state(int group) throws IOException {
    return RecordReader.newest(index, group, LogRecord.Kind.STATE, 0);
  }

  @Override
  public long last(int group) {
    return index.last(group);
  }

  @Override
  public long cleanedUpTo(int group) {
    return index.cleanedUpTo(group);
  }

  @Override
  public @Nullable LogRecord read(int group, long instance) throws IOException {
    return RecordReader.newest(index, group, LogRecord.Kind.VALUE, instance);
  }

  @Override
  public Map<Integer, String> damage() {
    return damage.ofKnownGroups();
  }

  @Override
  public @Nullable String damageOf(int group) {
    return damage.of(group);
  }

  @Override
  public Condition condition() {
    if (damage.isEmpty()) {
      return Condition.INTACT;
    }
    return damage.isBounded() ? Condition.AWAITS_CLEANING : Condition.DAMAGED;
  }

  @Override
  public void boundLoss(int group, long instance) {
    damage.bound(group, instance);
  }

  @Override
  public Set<Integer> groupsToClean() {
    if (!nearLimit) {
      return Set.of();
    }
    return damage.isEmpty() ? candidates.ofOldest() : damage.groupsToClean(index::cleanedUpTo);
  }

  @Override
  public SortedMap<Integer, OldValues> keepNewest(long bytes) {
    files.keepUpTo(bytes);
    return damage.isEmpty() ? candidates.groupsBefore(bytes) : Collections.emptySortedMap();
  }

  @Override
  public long lastInTheWay(int group) {
    if (!nearLimit) {
      return 0;
    }
    return damage.isEmpty() ? candidates.lastInstance(group) : damage.boundOf(group);
  }

  @Override
  public void limitSpace(long earlyBytes, long keptBytes) {
    files.limitSpace(earlyBytes, keptBytes);
  }

  @Override
  public boolean keepsFree() {
    return files.keepsFree();
  }

  @Override
  public boolean isDiskNearlyFull() {
    return nearLimit && files.wasDiskNearlyFull();
  }

  @Override
  public Space measure() throws IOException {
    nearLimit = files.isNearLimit() || lacksSpace;
    isMeasured = true;
    return files.space(isDiskNearlyFull());
  }

  @Override
  public void releaseUnusedFiles() throws IOException {
    files.releaseUnused();
  }

  @Override
  public void lendReserve() {
    files.lendReserve();
  }

  @Override
  public long spareBytes() throws IOException {
    return files.spareBytes();
  }

  @Override
  public long usedBytes() {
    return files.usedBytes();
  }

  @Override
  public long newestBatch() {
    return newestBatch;
  }

  @Override
  public long syncedBatch() {
    return syncedBatch;
  }

  @Override
  public long recoveredBatch() {
    return recoveredBatch;
  }

  @Override
  public void readDamagedGroup(int group, DamagedGroupVisitor visitor) throws IOException {
    damagedLog.read(group, visitor);
  }

  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    IOException problem = null;
    if (failure == null) {
      try {
        if (!endsEmpty) {
          markEnd();
        }
        sync();
        var last =
            tail == null ? null : new HighWaterMark.LastSegment(tail.base, index.openGroups());
        requireNonNull(mark).write(new HighWaterMark.SyncedBatch(nextBatch - 1, endsEmpty, last));
      } catch (IOException e) {
        problem = e;
      }
    }
    IOException atClosing =
        new IOException("Some files of the log in " + directory + " could not be closed");
    closeFiles(atClosing);
    if (problem != null) {
      throw problem;
    }
    if (atClosing.getSuppressed().length > 0) {
      throw atClosing;
    }
  }

  /** See {@link JournalIndex#visits}. */
  long indexVisits() {
    return index.visits();
  }

  private void markEnd() throws IOException {
    try {
      append(List.of());
    } catch (NoSpaceException full) {
      log.info("The log is closed without a mark at its end. {}", full.getMessage());
    }
  }

  /** Closes everything. Adds each error to an existing exception. */
  private void closeFiles(Exception errors) {
    closed = true;
    Closeable ofMark = mark == null ? () -> {} : mark::close;
    for (Closeable each : List.<Closeable>of(files::close, index.segmentPositions::close, ofMark)) {
      try {
        each.close();
      } catch (IOException e) {
        errors.addSuppressed(e);
      }
    }
  }

  private void checkUsable() throws IOException {
    if (closed) {
      throw new IOException("The log in " + directory + " is closed.");
    }
    IOException before = failure;
    if (before != null) {
      throw new IOException(
          "The log in "
              + directory
              + " accepts no more records since this error: "
              + ExceptionText.rawMessage(before),
          before);
    }
  }
}

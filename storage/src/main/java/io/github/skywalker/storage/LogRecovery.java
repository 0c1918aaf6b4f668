package io.github.skywalker.storage;

import static java.util.Comparator.comparingLong;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.util.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log when it is opened. Distinguishes an incomplete last write from damage, and builds
 * the {@link JournalIndex}.
 *
 * <p>At most one batch is unsynced at any time. So an invalid batch is that one if no valid batch
 * with a higher number exists. It is ignored, and the next batch gets its number. An invalid or
 * missing batch is damage if its number is lower than the highest valid one, or not higher than the
 * {@link HighWaterMark}.
 *
 * <p>After damage, existing batches are not changed, and new batches go to files without damage.
 * There is one exception: the newest batch may be unsynced in this case too. Then it is written
 * again at the same position, because later batches depend on it.
 */
final class LogRecovery {

  /**
   * The number of bytes that are read to find the first batch of a file. This is enough unless the
   * batch has very many groups.
   */
  private static final int PEEK_BYTES = 64 << 10;

  private static final Logger log = LoggerFactory.getLogger(LogRecovery.class);

  private final Path directory;
  private final List<SegmentFile> files;
  private final long dataIdHash;
  private final HighWaterMark.@Nullable SyncedBatch reached;
  private final Progress progress;
  private final JournalIndex index;
  private final CRC32C crc = new CRC32C();

  private final List<SegmentScan> scans = new ArrayList<>();
  private final Set<SegmentFile> inUse = new HashSet<>();

  /** The runs that were added to the index while the files were read, in this order. */
  private final List<SegmentScan.Run> replayed = new ArrayList<>();

  /** The missing batches, with their groups. */
  private final List<RecentGroups.Range> gaps = new ArrayList<>();

  private long newestReplayed;
  private int endReplayed;

  /**
   * The highest batch in the runs that are used, and the highest one in any file. The log is
   * damaged if they differ.
   */
  private long newest;

  private long seen;
  private long readBytes;
  private long totalBytes;

  /* The results of run(). */

  /** The groups of the last batches, which the next batches must store. */
  final RecentGroups recentGroups = new RecentGroups();

  /** All runs of batches that are needed, in the order of the log. */
  List<SegmentScan.Run> runs = List.of();

  /** The number of the oldest batch that is needed. */
  long oldest = 1;

  /** Null if the log is empty. */
  BatchFormat.@Nullable Header newestBatch;

  long nextBatch = 1;

  /** The total size of all batches that were read. */
  long logBytes;

  /** The segment where the next batch is appended; null if a new one is needed. */
  @Nullable Segment tail;

  /** The groups that are affected by damage, with a description for each. */
  Map<Integer, String> damage = Map.of();

  /** Null unless damage may affect every group, also those without a record in the log. */
  @Nullable String damageOfEveryGroup;

  LogRecovery(
      Path directory,
      List<SegmentFile> files,
      long dataIdHash,
      HighWaterMark.@Nullable SyncedBatch reached,
      Progress progress,
      JournalIndex index) {
    this.directory = directory;
    this.files = files;
    this.totalBytes = files.stream().mapToLong(SegmentFile::capacity).sum();
    this.dataIdHash = dataIdHash;
    this.reached = reached;
    this.progress = progress;
    this.index = index;
  }

  /** Returns a reader for the remaining records of these groups. */
  DamagedLogReader damagedLog() {
    return new DamagedLogReader(runs, gaps);
  }

  /**
   * Returns the file with the newest batch if that batch may be unsynced, even if the next batch
   * goes to another file. Returns null if it is synced, or if the log is empty.
   */
  @Nullable SegmentFile possiblyUnsyncedFile() {
    boolean synced = nextBatch != newest + 1 || (reached != null && reached.batch() >= newest);
    return runs.isEmpty() || synced ? null : runs.getLast().file();
  }

  /** Returns the batches of all files whose header is intact, but whose records are not. */
  List<SegmentScan.DamagedBatch> damagedBatches() {
    return scans.stream().flatMap(scan -> scan.damagedBatches.stream()).toList();
  }

  /** Returns the files without needed batches. */
  List<SegmentFile> free() {
    return files.stream().filter(file -> !inUse.contains(file)).toList();
  }

  /**
   * Reads all files.
   *
   * @param mustExist whether a log without a batch is damaged
   */
  void run(boolean mustExist) throws IOException {
    readAll();
    runs = runsInUse();
    if (runs.isEmpty()) {
      checkMayBeEmpty(mustExist);
      return;
    }
    AffectedGroups affected = new AffectedGroups(scans, runs, oldest, reached);
    findGaps(affected);
    if (!gaps.isEmpty() || !runs.equals(replayed)) {
      forgetReplayed();
      totalBytes += readBytes; // All files are read a second time.
      replay(runs);
    }
    checkEnd(runs.getLast(), affected);
    damage = affected.damage;
    String ofEveryGroup = affected.ofEveryGroup;
    if (ofEveryGroup != null) {
      damageOfEveryGroup = ofEveryGroup;
      index.groups().forEach(group -> damage.putIfAbsent(group, ofEveryGroup));
    }
    endTail(runs.getLast());
    for (String message : new HashSet<>(damage.values())) {
      log.error(
          "{} The affected groups do not vote on this node until they have learned the lost records"
              + " again. No file was changed, and no segment is freed while a group may need a"
              + " lost record.",
          message);
    }
  }

  /**
   * Scans each file once. Starts with the newest one, which contains the number of the oldest
   * needed batch. Reads the others in the order of their first batches, and adds their records to
   * the index at once. {@link #run} repeats this step if the order was wrong.
   */
  private void readAll() throws IOException {
    TreeMap<Long, SegmentFile> inOrder = new TreeMap<>();
    List<SegmentFile> others = new ArrayList<>();
    for (SegmentFile file : files) {
      long base = baseOf(file);
      if (base == 0 || inOrder.putIfAbsent(base, file) != null) {
        others.add(file);
      }
    }
    for (SegmentFile file : others) {
      scan(file, content(file), SegmentScan.Listener.NONE);
    }
    Map.Entry<Long, SegmentFile> last = inOrder.pollLastEntry();
    if (last == null) {
      return;
    }
    SegmentContent lastContent = content(last.getValue());
    SegmentScan lastScan = scan(last.getValue(), lastContent, SegmentScan.Listener.NONE);
    long needed = newestOf(lastScan.runs).map(BatchFormat.Header::oldest).orElse(1L);
    for (Map.Entry<Long, SegmentFile> each : inOrder.entrySet()) {
      scanAndReplay(each.getValue(), each.getKey(), each.getKey() >= needed);
    }
    for (SegmentScan.Run run : lastScan.runsOf(last.getKey(), needed)) {
      replay(run, lastContent, true);
      replayed.add(run);
    }
  }

  /** Adds each batch of a needed segment to the index as soon as it is verified. */
  private void scanAndReplay(SegmentFile file, long base, boolean isNeeded) throws IOException {
    long before = newestReplayed;
    SegmentScan scan =
        scan(
            file,
            content(file),
            (batch, groups, records) -> {
              if (isNeeded && batch.base() == base && batch.number() > newestReplayed) {
                var _ = open(file, base);
                records.passTo(index::put);
                noteReplayed(batch, groups);
                endReplayed = batch.end();
              }
            });
    for (SegmentScan.Run run : scan.runs) {
      if (isNeeded && run.base() == base && run.first() > before) {
        replayed.add(run);
        before = run.last().number();
      }
    }
  }

  private SegmentScan scan(SegmentFile file, SegmentContent content, SegmentScan.Listener listener)
      throws IOException {
    SegmentScan scan = new SegmentScan(file, content, dataIdHash, listener);
    scans.add(scan);
    return scan;
  }

  /** Returns the base of the segment at the beginning of the file; 0 if there is none. */
  private long baseOf(SegmentFile file) throws IOException {
    int length = Math.min(PEEK_BYTES, file.capacity());
    BatchFormat.Header header = BatchFormat.header(SegmentContent.of(file, length), 0, crc);
    return header == null ? 0 : header.base();
  }

  private static Optional<BatchFormat.Header> newestOf(List<SegmentScan.Run> runs) {
    return runs.stream().map(SegmentScan.Run::last).max(comparingLong(BatchFormat.Header::number));
  }

  /**
   * Removes all records from the index. They were added in the wrong order, so some may have
   * replaced newer ones.
   */
  private void forgetReplayed() {
    index.clear();
    recentGroups.clear();
    logBytes = 0;
    newestReplayed = 0;
    tail = null;
  }

  private void checkMayBeEmpty(boolean mustExist) throws DamagedException {
    if (mustExist || reached != null) {
      throw new DamagedException(
          "The log in "
              + directory
              + " has no readable batch"
              + (reached == null ? "" : ", although batch " + reached.batch() + " was synced")
              + ": its segment files are lost or damaged. Nothing was changed. Restore the files,"
              + " or replace the node by a new one with a new id and an empty data directory.");
    }
  }

  /**
   * Returns the runs that the log consists of, sorted by number. Uses one file for each segment.
   */
  private List<SegmentScan.Run> runsInUse() {
    var highest = newestOf(scans.stream().flatMap(scan -> scan.runs.stream()).toList());
    seen = highest.map(BatchFormat.Header::number).orElse(0L);
    oldest = highest.map(BatchFormat.Header::oldest).orElse(1L);
    Map<Long, SegmentScan> chosen = new TreeMap<>();
    for (SegmentScan scan : scans) {
      for (SegmentScan.Run run : scan.runs) {
        if (run.last().number() >= oldest) {
          SegmentScan other = chosen.putIfAbsent(run.base(), scan);
          if (other != null && other != scan) {
            log.warn("{} and {} contain the same part of the log.", other.file, scan.file);
            if (countBatches(scan, run.base()) > countBatches(other, run.base())) {
              chosen.put(run.base(), scan);
            }
          }
          inUse.add(scan.file);
        }
      }
    }
    List<SegmentScan.Run> runs = new ArrayList<>();
    chosen.forEach((base, scan) -> runs.addAll(scan.runsOf(base, oldest)));
    runs.sort(comparingLong(SegmentScan.Run::first));
    if (!runs.isEmpty()) {
      newestBatch = runs.getLast().last();
      newest = newestBatch.number();
    }
    return runs;
  }

  private static long countBatches(SegmentScan scan, long base) {
    return scan.runsOf(base, 0).stream()
        .mapToLong(run -> run.last().number() - run.first() + 1)
        .sum();
  }

  private void findGaps(AffectedGroups affected) throws IOException {
    long expected = oldest;
    SegmentScan.Run before = null;
    for (SegmentScan.Run run : runs) {
      if (run.first() > expected) {
        int[] groups =
            affected.add(new AffectedGroups.Gap(expected, run.first() - 1, where(before, run)));
        gaps.add(new RecentGroups.Range(expected, run.first() - 1, groups, 0, 0));
      }
      expected = Math.max(expected, run.last().number() + 1);
      before = run;
    }
  }

  private String where(SegmentScan.@Nullable Run before, SegmentScan.@Nullable Run after) {
    if (before != null && (after == null || after.base() == before.base())) {
      return "there is no valid batch at offset " + before.last().end() + " of " + before.file();
    }
    if (after != null && after.begin() > 0) {
      return "there is no valid batch in " + after.file() + " before offset " + after.begin();
    }
    return "no file in "
        + directory
        + " contains them"
        + (before == null ? "" : ", the last batch before them is in " + before.file())
        + (after == null ? "" : ", the next batch after them is in " + after.file());
  }

  /** Checks for damage after the last valid batch, and determines the number of the next batch. */
  private void checkEnd(SegmentScan.Run last, AffectedGroups affected) throws IOException {

    // The last write may be incomplete. Its batch is the one after the highest valid batch, or the
    // highest one with an intact header. All batches before it were synced.
    long torn = seen + 1;
    for (SegmentScan.DamagedBatch damaged : damagedBatches()) {
      torn = Math.max(torn, damaged.header().number());
    }
    long certain = Math.max(torn - 1, reached == null ? 0 : reached.batch());
    if (certain > newest) {
      boolean onlyEmptyBatch =
          certain == newest + 1 && reached != null && reached.empty() && reached.batch() == certain;
      if (!onlyEmptyBatch) {
        AffectedGroups.Gap gap = new AffectedGroups.Gap(newest + 1, certain, where(last, null));
        int[] groups = affected.add(gap);
        RecentGroups.Range end = new RecentGroups.Range(newest + 1, certain, groups, logBytes, 0);
        gaps.add(end);
        recentGroups.addLost(end);
      } else {
        log.warn("The last batch of the log, which was empty, cannot be read.");
        recentGroups.add(new RecentGroups.Range(certain, certain, GroupSet.NONE, logBytes, 0));
      }
    }
    nextBatch = certain + 1;
  }

  /** Reads the files of the runs again, and adds their records to the index. */
  private void replay(List<SegmentScan.Run> runs) throws IOException {
    SegmentContent content = null;
    long base = 0;
    for (SegmentScan.Run run : runs) {
      if (content == null || base != run.base()) {
        content = content(run.file());
        base = run.base();
      }
      replay(run, content, false);
    }
  }

  /**
   * Adds the records of a run to the index.
   *
   * @param verified whether the checksums of the records were verified for this content
   */
  private void replay(SegmentScan.Run run, SegmentContent content, boolean verified)
      throws IOException {
    Segment segment = open(run.file(), run.base());
    int at = run.begin();
    for (long number = run.first(); number <= run.last().number(); number++) {
      BatchFormat.Header batch = run.batch(number, content, at, crc);
      if (batch == null || (!verified && !batch.recordsIntact(content, crc))) {
        throw new DamagedException(
            run.file() + " changed while it was read, at offset " + at + ". Try again.");
      }
      if (number > newestReplayed) {
        addLost(number, segment);
        SegmentReplay.records(content, batch, index::put);
        noteReplayed(batch, batch.groups(content));
      }
      at = batch.end();
    }
    endReplayed = at;
  }

  /**
   * Adds the lost batches before a batch to {@link #recentGroups}, because later batches must also
   * store their groups.
   */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private void addLost(long next, Segment segment) {
    for (RecentGroups.Range gap : gaps) {
      if (gap.first() > newestReplayed && gap.last() < next) {
        recentGroups.addLost(
            new RecentGroups.Range(gap.first(), gap.last(), gap.groups(), logBytes, 0));
        if (gap.last() >= segment.base && gap.groups() != GroupSet.EVERY) {
          index.lost(gap.groups());
        }
      }
    }
  }

  /** Returns the segment with this base, and seals the former one if that is another. */
  private Segment open(SegmentFile file, long base) {
    Segment segment = tail;
    if (segment != null && segment.base == base) {
      return segment;
    }
    if (segment != null) {
      index.moveOutOfMemory(index.seal(newestReplayed, endReplayed));
    }
    Segment next = new Segment(file, base);
    index.open(next);
    tail = next;
    return next;
  }

  private void noteReplayed(BatchFormat.Header batch, int[] groups) {
    long number = batch.number();
    int bytes = batch.end() - batch.offset();
    recentGroups.add(new RecentGroups.Range(number, number, groups, logBytes, bytes));
    logBytes += bytes;
    newestReplayed = number;
  }

  /**
   * Ends the last segment if it has damage, or if a batch after it is missing. New batches then go
   * to another file.
   */
  private void endTail(SegmentScan.Run last) {
    if (tail != null && (nextBatch != newest + 1 || (isDamaged() && !isWhole(last)))) {
      index.moveOutOfMemory(index.seal(newest, last.last().end()));
      tail = null;
    }
  }

  private boolean isDamaged() {
    return !damage.isEmpty() || damageOfEveryGroup != null;
  }

  private boolean isWhole(SegmentScan.Run run) {
    return run.begin() == 0
        && run.first() == run.base()
        && damagedBatches().stream()
            .noneMatch(
                each -> each.file().equals(run.file()) && each.header().number() >= run.base());
  }

  /**
   * Begins to read a file. Reports progress first, because the size of the file is then added to
   * the bytes that were read.
   */
  private SegmentContent content(SegmentFile file) {
    progress.reached(readBytes, totalBytes);
    readBytes += file.capacity();
    return SegmentContent.of(file);
  }
}

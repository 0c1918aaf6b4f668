package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.machine.space.CompactionPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open RocksDB, with its reader and its writer. Opens and closes it, links its files, and
 * applies the decisions of the {@link Budget}. All methods fail after {@link #close}. Thread: any.
 */
final class RocksFiles {

  private static final Logger log = LoggerFactory.getLogger(RocksFiles.class);

  /** The key of the last instance whose changes are stored; 0 in the middle of a large change. */
  static final byte[] APPLIED = {'a'};

  private final Path directory;
  private final RocksVersion writtenBy;
  private final NativePath nativePath;
  final Budget budget;
  private final Options options;
  private final RocksDB db;
  private final RocksGuard guard;
  final SharedVolume volume;
  final SpaceControl space;
  final RocksWriter writer;
  final RocksReader reader;

  private volatile int fileLimit;
  private volatile TableCount counted = new TableCount(-1, 0);

  /** The number of tables in the state to which RocksDB has given a version. */
  private record TableCount(long version, int tables) {}

  RocksFiles(Path directory, Budget budget, RocksVersion writtenBy) throws IOException {
    this.writtenBy = writtenBy;
    this.directory = directory;
    this.budget = budget;
    this.volume = budget.volumeOf(directory);
    boolean isAmple = freeBytes() >= volume.limits.ampleBytes();
    this.options = volume.limits.applyTo(budget.options()).setDisableAutoCompactions(!isAmple);
    this.fileLimit = options.maxOpenFiles();
    try {
      this.nativePath = NativePath.of(directory);
    } catch (IOException unreachable) {
      options.close();
      throw unreachable;
    }
    try {
      this.db = RocksDB.open(options, nativePath.toString());
    } catch (RocksDBException failure) {
      IOException translated = DamageCheck.ofOpening(failure, directory, nativePath, options);
      options.close();
      nativePath.close();
      throw translated;
    }
    this.guard = new RocksGuard(db, directory);
    this.space = new SpaceControl(db, volume, isAmple);
    this.writer = new RocksWriter(db, guard, directory, budget, volume, space);
    this.reader = new RocksReader(db, guard, budget, space, writer);
  }

  /** Returns whether a key is that of the last instance. */
  static boolean isReserved(byte[] key) {
    return Arrays.equals(key, APPLIED);
  }

  /**
   * Checks that all table files exist. RocksDB opens most of them only for a read, and does not
   * report a missing one as damage then.
   */
  void requireAllFiles() throws IOException {
    guard.call(() -> space.setLinked(TableFiles.requireAll(db, directory)));
  }

  /** Records the newest version that has written here. A full disk must not prevent the opening. */
  void recordWriter() {
    try {
      writtenBy.recordIn(directory);
    } catch (IOException failure) {
      log.warn("The version of RocksDB is not recorded in {}: {}", directory, failure.toString());
    }
  }

  /** Returns the memory of the buffer that receives writes. */
  long bufferBytes() {
    return guard.forBudget(
        "report its memory", () -> db.getLongProperty("rocksdb.cur-size-active-mem-table"), 0L);
  }

  /** Returns the backlog for the {@link CompactionPace}. Only writes can make a small one grow. */
  int backlogTables() {
    int last = writer.delay.tables();
    return last <= CompactionPace.NORMAL_TABLES
        ? last
        : guard.forBudget("count its tables", writer.delay::measure, 0);
  }

  /** Returns the number of tables; 0 if the database is closed. */
  int tables() {
    return guard.forBudget("count its tables", this::countTables, 0);
  }

  private int countTables() throws RocksDBException {
    long version = db.getLongProperty("rocksdb.current-super-version-number");
    TableCount last = counted;
    if (last.version != version) {
      int tables = 0;
      for (int level = 0; level <= TopLevels.LAST_LEVEL; level++) {
        tables += Integer.parseInt(db.getProperty("rocksdb.num-files-at-level" + level));
      }
      last = new TableCount(version, tables);
      counted = last;
    }
    return last.tables;
  }

  /** Returns the free space of the volume; 0 if it is unknown. */
  long freeBytes() {
    return directory.toFile().getUsableSpace();
  }

  /** Returns nothing if the database is closed. Thread: the timer of the budget. */
  Optional<CompactionPlan.Demand> spaceDemand() {
    return guard.forBudget(
        "measure its tables", () -> Optional.of(space.demand()), Optional.empty());
  }

  /** Pauses, continues or starts compactions. Thread: the timer of the budget. */
  void adaptToSpace(CompactionPlan.Permit permit, long free) {
    guard
        .forBudget(
            "control its compactions",
            () -> space.update(permit, free),
            Optional.<SpaceControl.Work>empty())
        .ifPresent(work -> budget.compactions.execute(() -> compactForSpace(work)));
  }

  private void compactForSpace(SpaceControl.Work work) {
    try {
      guard.call(writer::requireNoBackgroundError); // The compaction may begin with a flush.
      guard.call(work::run);
    } catch (IOException failure) {
      log.debug("The database {} repeats a compaction later", directory, failure);
    } finally {
      space.endWork();
    }
  }

  /**
   * Applies the present share of open files, if the database has so many tables that it matters. A
   * change writes and syncs a file. After a failure, the next call tries again.
   */
  void adoptFileLimit() {
    int limit = budget.filesPerDatabase();
    if (limit != fileLimit && tables() > Budget.openTables(Math.min(limit, fileLimit))) {
      fileLimit =
          guard.forBudget(
              "change its limit of open files",
              () -> {
                db.setDBOptions(MutableDBOptions.builder().setMaxOpenFiles(limit).build());
                return limit;
              },
              fileLimit);
    }
  }

  /**
   * Creates a directory with hard links to the files of the present state. It fails on a full disk.
   * No write may run at the same time.
   */
  void link(Path links) throws IOException {
    writer.flushUnlessFull();
    guard.call(() -> TableFiles.capture(db, directory, links));
    writtenBy.recordIn(links);
  }

  /** See {@link TableFiles#verifyNew}. */
  Map<String, Integer> verify(Path checkpoint) throws IOException {
    try (Options reading = budget.options()) {
      return TableFiles.verifyNew(checkpoint, reading);
    }
  }

  /** Writes the buffers to files if possible, and closes RocksDB. A second call does nothing. */
  synchronized void close() {
    if (guard.isClosed()) {
      return;
    }
    budget.remove(this);
    reader.cancelCompaction();
    space.deleted.cancel();
    guard.close(() -> {
      reader.close();
      flushAndClose();
      space.deleted.close();
      options.close();
      nativePath.close();
    });
  }

  private void flushAndClose() {
    try {
      writer.flushOnce();
      db.closeE();
    } catch (RocksDBException failure) {
      log.warn(
          "The database {} may lack its last changes, which the next start takes from the log: {}",
          directory,
          failure.getMessage());
      db.close();
    }
  }
}

package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.machine.rocksdb.TableFiles.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Keeps the compactions of one database within the free space.
 *
 * <ul>
 *   <li>Writes are delayed while compactions are behind.
 *   <li>Compactions pause until the next checkpoint, if the last one holds much space by its links
 *       to their inputs. They would otherwise use the space that the flush for that checkpoint
 *       needs.
 *   <li>If the compaction of the top levels does not fit, it runs in steps.
 * </ul>
 *
 * <p>Thread: the timer of the budget, unless a method says otherwise.
 */
final class SpaceControl {
  /** The library takes no checkpoint to free much less than this. */
  private static final long MIN_OBSOLETE_BYTES = 2 << 20;

  /** With this multiple of its size free, a database needs no control. */
  private static final int AMPLE_FACTOR = 4;

  private static final long DELAY_STEP_NANOS = 10_000_000;
  private static final int MAX_DELAY_STEPS = 50;

  /** A compaction that RocksDB does not start itself. It waits for its end. Thread: any. */
  interface Work {
    void run() throws RocksDBException;
  }

  final DeletedSpace deleted;
  final VolumeLimits volume;
  private final RocksDB db;
  private final Path directory;
  private volatile List<Table> linked = List.of();
  private volatile List<Table> captured = List.of();
  private volatile boolean isBehind;
  private volatile boolean isWorking;
  private boolean isAutomatic = true;

  SpaceControl(RocksDB db, Path directory, VolumeLimits volume) {
    this.db = db;
    this.directory = directory;
    this.volume = volume;
    this.deleted = new DeletedSpace(db, volume);
  }

  /** Notes the tables that the newest checkpoint shares with the database. Thread: any. */
  void setLinked(List<Table> tables) {
    linked = tables;
  }

  /** Notes the tables of the checkpoint in progress; none after its end. Thread: any. */
  void setCaptured(List<Table> tables) {
    captured = tables;
  }

  /** Delays a write while compactions are behind. Thread: any. */
  void delayWrite() {
    for (int step = 0; isBehind && step < MAX_DELAY_STEPS; step++) {
      LockSupport.parkNanos(DELAY_STEP_NANOS);
    }
  }

  /**
   * Adapts to the free space. The caller runs the returned work, and then calls {@link #endWork}.
   */
  Optional<Work> update(long free) throws RocksDBException {
    if (free >= volume.ampleBytes()
        || free >= AMPLE_FACTOR * db.getLongProperty("rocksdb.live-sst-files-size")) {
      isBehind = false;
      setAutomatic(true);
      return begin(deleted.isDue() ? deleted::compactSlice : null);
    }
    TopLevels top = new TopLevels(db);
    boolean isRunning = isWorking || top.isAnyCompactionRunning();
    isBehind =
        (isRunning || !captured.isEmpty()) && top.backlogBytes() > 2 * volume.compactionBytes();

    long room = free - volume.baseLevelBytes(); // Flushes continue during a compaction.
    if (room < top.bytes() + 3 * volume.compactionBytes()
        && obsoleteBytes() > Math.max(MIN_OBSOLETE_BYTES, free / 4)) {
      setAutomatic(false);
      return Optional.empty();
    }
    Optional<TopLevels.Step> step =
        top.bytes() > room ? top.nextStep(volume, room) : Optional.empty();
    setAutomatic(step.isEmpty());
    if (step.isPresent()) {
      return begin(isRunning ? null : () -> step.get().run(db, volume));
    }
    return begin(deleted.isDue() ? deleted::compactSlice : null);
  }

  private Optional<Work> begin(@Nullable Work work) {
    if (work == null || isWorking) {
      return Optional.empty();
    }
    isWorking = true;
    return Optional.of(work);
  }

  /** Thread: any. */
  void endWork() {
    isWorking = false;
  }

  /** Without automatic compactions, RocksDB also does not delay writes for them. */
  private void setAutomatic(boolean automatic) throws RocksDBException {
    if (automatic != isAutomatic) {
      isAutomatic = automatic; // The option also changes if its file cannot be written.
      db.setOptions(
          MutableColumnFamilyOptions.builder().setDisableAutoCompactions(!automatic).build());
    }
  }

  private long obsoleteBytes() {
    return Stream.concat(linked.stream(), captured.stream())
        .distinct()
        .filter(table -> Files.notExists(directory.resolve(table.name())))
        .mapToLong(Table::bytes)
        .sum();
  }
}

package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.machine.rocksdb.TableFiles.Table;
import io.github.skywalker.machine.space.CompactionPlan.Activity;
import io.github.skywalker.machine.space.CompactionPlan.Demand;
import io.github.skywalker.machine.space.CompactionPlan.Permit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Keeps the compactions of one database within the space that its {@link SharedVolume} permits.
 * Writes are delayed while compactions are behind. If the compaction of the top levels does not
 * fit, it runs in steps.
 *
 * <p>Thread: the timer of the budget, unless a method says otherwise.
 */
final class SpaceControl {
  private static final long DELAY_STEP_NANOS = 10_000_000;
  private static final int MAX_DELAY_STEPS = 50;

  /** A compaction that RocksDB does not start itself. It waits for its end. Thread: any. */
  interface Work {
    void run() throws RocksDBException;
  }

  final DeletedSpace deleted;
  final VolumeLimits volume;
  private final SharedVolume shared;
  private final RocksDB db;
  private volatile List<Table> linked = List.of();
  private volatile List<Table> captured = List.of();
  private volatile boolean isBehind;
  private volatile boolean isWorking;
  private volatile boolean isAmple;
  private volatile boolean waitsForCheckpoints;
  private boolean isAutomatic;
  private Activity activity = Activity.FORBIDDEN;

  /** The tables at the last {@link #demand}, and RocksDB's number for that state. */
  private TopLevels top;

  private long topVersion = -1;

  SpaceControl(RocksDB db, SharedVolume shared, boolean isAutomatic) {
    this.db = db;
    this.shared = shared;
    this.volume = shared.limits;
    this.deleted = new DeletedSpace(db, shared);
    this.isAutomatic = isAutomatic;
    this.isAmple = isAutomatic;
    this.top = new TopLevels(db);
  }

  /** Notes the tables that the newest checkpoint shares with the database. Thread: any. */
  void setLinked(List<Table> tables) {
    linked = tables;
  }

  /** Notes the tables of the checkpoint in progress; none after its end. Thread: any. */
  void setCaptured(List<Table> tables) {
    captured = tables;
  }

  /** Delays a write while compactions are behind, or the volume fills too fast. Thread: any. */
  void delayWrite() {
    for (int step = 0; (isBehind || shared.isWrittenTooFast()) && step < MAX_DELAY_STEPS; step++) {
      LockSupport.parkNanos(DELAY_STEP_NANOS);
    }
  }

  /** Thread: any. */
  boolean waitsForCheckpoints() {
    return waitsForCheckpoints;
  }

  /** Returns whether compactions run without regard to the space. Thread: any. */
  boolean isAmple() {
    return isAmple;
  }

  Demand demand() throws RocksDBException {
    boolean isRunning = isWorking || db.getLongProperty("rocksdb.num-running-compactions") > 0;
    long version = db.getLongProperty("rocksdb.current-super-version-number");
    if (version != topVersion) {
      topVersion = version;
      top = new TopLevels(db);
    }
    boolean isDue = deleted.isDue() || isCompactionPending();
    Activity idle = isAutomatic ? Activity.READY : Activity.FORBIDDEN;
    activity = isRunning ? Activity.RUNNING : isDue ? Activity.DUE : idle;
    return new Demand(
        activity,
        top.liveBytes(),
        obsoleteBytes(),
        Math.min(top.liveBytes(), top.bytes() + volume.compactionBytes()),
        top.bytes() + 3 * volume.compactionBytes() + volume.baseLevelBytes());
  }

  private boolean isCompactionPending() throws RocksDBException {
    return db.getLongProperty("rocksdb.compaction-pending") > 0;
  }

  /**
   * Applies a permit. The caller runs the returned work, and then calls {@link #endWork}.
   *
   * @param free the free space that other databases have not claimed
   */
  Optional<Work> update(Permit permit, long free) throws RocksDBException {
    waitsForCheckpoints = permit == Permit.AFTER_CHECKPOINTS;
    isAmple = permit == Permit.UNLIMITED;
    if (isAmple) {
      isBehind = false;
      setAutomatic(isAutomatic || isCompactionPending()); // Each change writes a file.
      return begin(deleted.isDue() ? deleted::compactSlice : null);
    }
    boolean isRunning = activity == Activity.RUNNING;
    boolean waitsForTurn = activity == Activity.DUE && permit == Permit.AFTER_OTHERS;
    isBehind =
        (isRunning || waitsForTurn || !captured.isEmpty())
            && top.backlogBytes() > 2 * volume.compactionBytes();
    if (permit != Permit.GRANTED || activity == Activity.FORBIDDEN) {
      setAutomatic(false);
      return Optional.empty();
    }
    Optional<TopLevels.Step> step = nextStep(free - volume.baseLevelBytes());
    setAutomatic(step.isEmpty() && (isAutomatic || isCompactionPending()));
    if (step.isPresent()) {
      return begin(isRunning ? null : () -> step.get().run(db, volume));
    }
    return begin(deleted.isDue() ? deleted::compactSlice : null);
  }

  /**
   * Returns a step if the whole compaction would take more than half of the room. The other half is
   * for the commands that must be executed before a checkpoint can free the input.
   *
   * @param room the free space, except that for the flushes during a compaction
   */
  private Optional<TopLevels.Step> nextStep(long room) {
    return top.bytes() <= room / 2
        ? Optional.empty()
        : top.nextStep(volume, room / 2).or(() -> top.nextStep(volume, room));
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
        .filter(table -> !top.has(table.name()))
        .mapToLong(Table::bytes)
        .sum();
  }
}

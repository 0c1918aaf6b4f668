package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disk space that the checkpoints of one group need next, and the space that they can give up.
 * Rules C13, C14 and C16.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class CheckpointSpace {
  private static final long LEAST_STEP_BYTES = 16 << 10;
  private static final long SMALL_COPY_BYTES = 64 << 10;
  private static final long FEW_LINKED_BYTES = 1 << 20;

  private static final Logger log = LoggerFactory.getLogger(CheckpointSpace.class);

  private static final AtomicLongFieldUpdater<CheckpointSpace> OWED =
      AtomicLongFieldUpdater.newUpdater(CheckpointSpace.class, "owedBytes");

  private static final AtomicIntegerFieldUpdater<CheckpointSpace> DROPPING =
      AtomicIntegerFieldUpdater.newUpdater(CheckpointSpace.class, "isDropping");

  private final GroupCheckpoints kept;
  private final CheckpointPins inUse;
  private final LogCleaner cleaner;
  private final Executor background;
  private final BooleanSupplier isClosed;

  /** Returns the size of the values since the last capture. */
  private final LongSupplier loggedBytes;

  private final boolean storesOwnState;

  /** Whether the trial of a checkpoint copies its files once more. Rule C25. */
  private final boolean loadsSecondMachine;

  /** 1 while a task of {@link #dropOld} waits, else 0. */
  private volatile int isDropping;

  /** The growth of the last copy for each byte of the log before it; 0 to 1. */
  private volatile double growthRate;

  /** The size of the values that machines with own files may not have written to them yet. */
  private volatile long owedBytes;

  /** The part of that size that the checkpoint in progress covers. Thread: group loop. */
  private long coveredBytes;

  CheckpointSpace(
      GroupCheckpoints kept,
      CheckpointPins inUse,
      LogCleaner cleaner,
      Executor background,
      boolean storesOwnState,
      boolean loadsSecondMachine,
      BooleanSupplier isClosed,
      LongSupplier loggedBytes) {
    this.storesOwnState = storesOwnState;
    this.loadsSecondMachine = loadsSecondMachine;
    this.kept = kept;
    this.inUse = inUse;
    this.cleaner = cleaner;
    this.background = background;
    this.isClosed = isClosed;
    this.loggedBytes = loggedBytes;
  }

  /**
   * Notes a new checkpoint, and the size of the values since the one before. Thread: group loop.
   */
  void written(long copiedBefore, long valueBytes) {
    double rate = (double) (kept.copiedBytes() - copiedBefore) / Math.max(1, valueBytes);
    growthRate = Math.max(0, Math.min(1, rate));
  }

  /**
   * Notes a value that the files of the machines lack. Thread: group loop.
   *
   * @return whether the {@linkplain #rounded rounded} size of all such values has changed
   */
  boolean decided(int valueBytes) {
    return storesOwnState && reachesStep(OWED.addAndGet(this, valueBytes), valueBytes);
  }

  /**
   * Rounds a size down by at most 16 KiB or a sixteenth. The sums of a node use rounded sizes, so
   * that most values do not change them.
   */
  public static long rounded(long bytes) {
    return bytes & -Math.max(LEAST_STEP_BYTES, Long.highestOneBit(bytes) >> 4);
  }

  static boolean reachesStep(long sum, int added) {
    return rounded(sum) != rounded(sum - added);
  }

  /** Thread: group loop. */
  void checkpointBegins() {
    coveredBytes = owedBytes;
  }

  /** Also after a failure, so that a broken machine cannot stop the log. Thread: group loop. */
  void checkpointEnded() {
    OWED.addAndGet(this, -coveredBytes);
    coveredBytes = 0;
  }

  /** Called if a checkpoint has replaced the state, or none can be taken. Thread: group loop. */
  void forgetOwed() {
    owedBytes = 0;
    coveredBytes = 0;
  }

  /**
   * Returns the space that machines with their own files may still need for the decided values.
   * Only a checkpoint shows that they have written a value, so this is an upper estimate. It is 0
   * if the node cannot take a checkpoint to lower it. Rule C16.
   */
  public long owedBytes() {
    return mayDelete() ? owedBytes : 0;
  }

  /** Returns the space that the next checkpoint probably needs for its copies. */
  public long roomBytes() {
    return roomAfter(loggedBytes.getAsLong());
  }

  /** Like {@link #roomBytes}, for the {@linkplain #rounded rounded} size of the values. */
  public long roundedRoomBytes() {
    return roomAfter(rounded(loggedBytes.getAsLong()));
  }

  private long roomAfter(long valueBytes) {
    long copied = kept.copiedBytes();
    long once = copied + copied / 4 + (long) (growthRate * valueBytes);
    return loadsSecondMachine ? 2 * once : once;
  }

  /**
   * Returns whether the next checkpoint probably copies so little that it may use the last free
   * space. The first checkpoint of a machine with its own files is expected to link them.
   */
  boolean copiesLittle() {
    return storesOwnState
        ? kept.copiedBytes() <= SMALL_COPY_BYTES
        : kept.newestBytes() > 0 && roomBytes() <= SMALL_COPY_BYTES;
  }

  /**
   * Returns the size of the values that machines have stored in their files since the last capture.
   */
  public long storedBytes() {
    return storesOwnState ? loggedBytes.getAsLong() : 0;
  }

  /** Returns the size of the files that the newest checkpoint has linked. */
  public long linkedBytes() {
    return Math.max(0, kept.newestBytes() - kept.copiedBytes());
  }

  /** Returns the size of the events in the newest checkpoint. */
  public long eventBytes() {
    return kept.eventBytes();
  }

  /** Returns whether a replaced state is kept for an inspection. */
  public boolean hasSuspect() {
    return kept.suspect().exists();
  }

  /** Deletes the state that is kept for an inspection. Rule C17. */
  public void dropSuspect() {
    background.execute(() -> {
      try {
        if (hasSuspect() && !isClosed.getAsBoolean()) {
          kept.suspect().delete();
          log.warn(
              "Group {}: the state that was kept for an inspection is deleted, because the disk"
                  + " is short of space.",
              kept.label());
        }
      } catch (IOException failed) {
        log.warn("Group {}: a replaced state could not be deleted.", kept.label(), failed);
      }
    });
  }

  /**
   * Returns whether the newest checkpoint links more than 1 MiB. The disk keeps no room for a
   * second copy of linked files, so a checkpoint of another node may not fit.
   */
  public boolean linksMuch() {
    return linkedBytes() > FEW_LINKED_BYTES;
  }

  /** Returns whether the log may lack the space to decide values again after a start. */
  public boolean isDiskNearlyFull() {
    return cleaner.isDiskNearlyFull();
  }

  /** Returns whether a checkpoint is in use, or no stable one has replaced it. Rule W3. */
  boolean mustKeep(long instance) {
    return inUse.mustKeep(instance) || instance >= cleaner.stableCheckpoint();
  }

  /** Returns the approximate size of the checkpoints that {@link #dropOld} deletes. */
  public long oldBytes() {
    return mayDelete()
        ? kept.instances().stream()
            .skip(1)
            .filter(each -> !mustKeep(each))
            .mapToLong(kept::estimatedBytes)
            .sum()
        : 0;
  }

  /**
   * Makes {@link #oldBytes} exact for the checkpoints from before the start. Reads from the disk.
   */
  public void measureOld() {
    try {
      kept.measureOlder();
    } catch (IOException unreadable) {
      log.debug(
          "Group {}: an old checkpoint was just deleted, or is damaged.", kept.label(), unreadable);
    }
  }

  /** Returns the space that a new checkpoint would free. Reads from the disk. */
  public long obsoleteBytes() {
    try {
      return linkedBytes() > 0 && mayDelete() && !inUse.mustKeep(kept.newest())
          ? kept.obsoleteBytes()
          : 0;
    } catch (IOException unreadable) {
      log.debug(
          "Group {}: the checkpoint was just deleted, or is damaged.", kept.label(), unreadable);
      return 0;
    }
  }

  /** Returns whether the checkpoints may be deleted or replaced now. */
  public boolean mayDelete() {
    return !isClosed.getAsBoolean() && !kept.markers().isDamaged() && !cleaner.isPaused();
  }

  /** Deletes all checkpoints except the newest one and those in use, and the log that it covers. */
  public void dropOld() {
    if (DROPPING.compareAndSet(this, 0, 1)) {
      background.execute(() -> {
        isDropping = 0;
        if (mayDelete()) {
          keepOnlyNewest();
        }
      });
    }
  }

  private void keepOnlyNewest() {
    try {
      kept.keep(1, this::mustKeep);
    } catch (IOException failed) {
      log.warn("Group {}: old checkpoints could not be deleted.", kept.label(), failed);
    }
    cleaner.cleanAll();
  }
}

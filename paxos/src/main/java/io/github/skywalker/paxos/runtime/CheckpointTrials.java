package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.protocol.budget.WorkBudget;
import io.github.skywalker.util.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides which checkpoints of a node are tried. All checkpoints of a type are tried until one has
 * passed, again after a failure, and when the state has doubled. Further trials get the time that
 * the budget for background work guarantees to a verification, unless they would pause a large
 * state, or load an object of the program. Rule C25.
 *
 * <p>Thread: any.
 */
public final class CheckpointTrials {
  private static final double SHARE = WorkBudget.minimum(BackgroundJob.VERIFICATION);

  /** The most time that an idle node saves up for trials. */
  private static final long MAX_SAVED_NANOS = 100_000_000;

  /** The most classes that a note names. */
  private static final int MAX_NAMES = 5;

  /** Up to this size of a checkpoint, the pause of a trial is short. */
  public static final long SMALL_BYTES = 1 << 20;

  private final Clock clock;
  private final Supplier<Heap> heaps;

  /* The other fields are guarded by this object. */

  /** The largest size that has passed since the last failure, for each type. */
  private final Map<Object, Long> passed = new HashMap<>();

  private final SortedSet<String> withoutFactory = new TreeSet<>();
  private double savedNanos = MAX_SAVED_NANOS;
  private long savedAt;
  private long reservedBytes;

  public CheckpointTrials(Clock clock, Supplier<Heap> heaps) {
    this.clock = clock;
    this.heaps = heaps;
    this.savedAt = clock.nanos();
  }

  /**
   * Returns whether the next checkpoint of a type is tried.
   *
   * @param bytes the size of the group's last checkpoint, if the trial pauses its machines; else 0
   * @param isHidden whether the program cannot notice a short trial, so that it may be repeated
   */
  public synchronized boolean isDue(Object type, long bytes, boolean isHidden) {
    long now = clock.nanos();
    savedNanos = Math.min(MAX_SAVED_NANOS, savedNanos + SHARE * (now - savedAt));
    savedAt = now;
    Long largest = passed.get(type);
    return largest == null
        || (bytes <= SMALL_BYTES ? isHidden && savedNanos > 0 : bytes / 2 > largest);
  }

  /** Returns whether a checkpoint of a type with at least one byte has passed. */
  public synchronized boolean hasHadContent(Object type) {
    return passed.getOrDefault(type, 0L) > 0;
  }

  /** Notes the time that a trial has taken. */
  public synchronized void worked(long nanos) {
    savedNanos -= nanos;
  }

  public synchronized void passed(Object type, long bytes) {
    passed.merge(type, bytes, Math::max);
  }

  public synchronized void failed(Object type) {
    passed.remove(type);
  }

  /**
   * Reserves the heap for the trial of an imported state, until {@link #release}.
   *
   * @return the reserved bytes; -1 if the heap is too small
   */
  public synchronized long reserve(long checkpointBytes) {
    Heap heap = heaps.get();
    long needed = heap.neededFor(checkpointBytes);
    if (reservedBytes + needed > heap.spareBytes()) {
      return -1;
    }
    reservedBytes += needed;
    return needed;
  }

  public synchronized void release(long bytes) {
    reservedBytes -= bytes;
  }

  /** Notes a machine with its own files whose checkpoints can never be tried. */
  public synchronized void lacksFactory(StateMachine machine) {
    withoutFactory.add(machine.getClass().getName());
  }

  /** Returns sentences about the checkpoints that replace the log without a trial. */
  public synchronized List<String> notes() {
    if (withoutFactory.isEmpty()) {
      return List.of();
    }
    return List.of(
        "The checkpoints of "
            + withoutFactory.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
            + (withoutFactory.size() > MAX_NAMES ? " and others" : "")
            + " are untried when they replace the log. A machine that stores its own state needs a"
            + " factory with MachineSupplier.createIn.");
  }
}

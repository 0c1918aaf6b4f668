package io.github.skywalker.paxos.node.imports;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The heap for all states that have passed their trials, and whose replicas have not begun. It
 * keeps the closed machines of these trials reachable, so that the used heap includes their real
 * sizes. Thread: the loop of imports.
 */
final class ImportHeap {
  /** The heap of the process. */
  interface Memory {
    long maxBytes();

    /** Includes the garbage. */
    long usedBytes();

    /** Returns a number that changes with each collection. */
    long collections();

    void collectGarbage();
  }

  private static final long UNKNOWN = Long.MAX_VALUE;

  private record State(long estimate, List<?> machines) {}

  private final Memory memory;
  private final Map<String, State> byGroup = new HashMap<>();

  /**
   * The used heap after the last collection, with its growth during later trials. It saves a
   * collection for each of many small shards.
   */
  private long usedBound = UNKNOWN;

  /* The last measurement in the present trial. */
  private long usedBytes;
  private long collections;

  ImportHeap(Memory memory) {
    this.memory = memory;
  }

  static ImportHeap ofProcess() {
    Runtime runtime = Runtime.getRuntime();
    return new ImportHeap(
        new Memory() {
          private WeakReference<Object> garbage = new WeakReference<>(null);
          private long collections;

          @Override
          public long collections() {
            if (garbage.refersTo(null)) {
              garbage = new WeakReference<>(new Object());
              collections++;
            }
            return collections;
          }

          @Override
          public long maxBytes() {
            return runtime.maxMemory();
          }

          @Override
          public long usedBytes() {
            return runtime.totalMemory() - runtime.freeMemory();
          }

          @Override
          public void collectGarbage() {
            runtime.gc();
          }
        });
  }

  /** The last third is left for requests, checkpoints and the collector. */
  long limitBytes() {
    return memory.maxBytes() / 3 * 2;
  }

  /** Begins a trial, which replaces an earlier one for the same group. */
  void begin(String group) {
    release(group);
    var _ = measureGrowth();
  }

  /** Returns the growth of the used heap since the last call; negative if it is unknown. */
  private long measureGrowth() {
    long usedBefore = usedBytes;
    long collectionsBefore = collections;
    usedBytes = memory.usedBytes();
    collections = memory.collections();
    return collections == collectionsBefore ? usedBytes - usedBefore : -1;
  }

  /** Returns whether all states, and so many further bytes, stay within the limit. */
  boolean hasRoomFor(long bytes) {
    long growth = measureGrowth();
    usedBound = growth < 0 || usedBound == UNKNOWN ? UNKNOWN : usedBound + growth;
    long estimates = bytes;
    long unseen = bytes;
    for (State state : byGroup.values()) {
      estimates += state.estimate;
      unseen += state.machines.isEmpty() ? state.estimate : 0;
    }
    if (estimates > limitBytes()) { // A machine may have cleared its state when it was closed.
      return false;
    }
    long room = limitBytes() - unseen;
    if (Math.min(usedBytes, usedBound) > room) {
      memory.collectGarbage();
      var _ = measureGrowth();
      usedBound = usedBytes;
      return usedBound <= room;
    }
    return true;
  }

  /** Counts a state that machines load. */
  void hold(String group, long estimate, List<?> machines) {
    byGroup.put(group, new State(estimate, machines));
  }

  /** Frees the machines of a group. Its estimate still counts. */
  void dropMachines(String group) {
    byGroup.computeIfPresent(group, (_, state) -> new State(state.estimate, List.of()));
    usedBound = UNKNOWN;
  }

  void dropAllMachines() {
    List.copyOf(byGroup.keySet()).forEach(this::dropMachines);
  }

  /** Stops counting a state, because its replica has begun or its files are deleted. */
  void release(String group) {
    if (byGroup.remove(group) != null) {
      usedBound = UNKNOWN;
    }
  }

  void releaseAll() {
    List.copyOf(byGroup.keySet()).forEach(this::release);
  }
}

package io.github.skywalker.paxos.runtime;

import java.util.function.Supplier;

/** The heap that the trials of imported states take on a node. Thread: any. */
public final class CheckpointTrials {
  private final Supplier<Heap> heaps;

  /** Guarded by this object. */
  private long reservedBytes;

  CheckpointTrials(Supplier<Heap> heaps) {
    this.heaps = heaps;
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
}

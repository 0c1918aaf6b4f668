package io.github.skywalker.machine.rocksdb;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that all {@link DeferredCommits} of an engine share. Thread: any. */
final class CommitBudget {
  /** The most closed databases that one call of {@link #commitOld} opens. */
  private static final int MAX_OPENINGS = 256;

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private volatile long limit;

  /** The machines that have instances without a commit. */
  private final Set<DeferredCommits> waiting = ConcurrentHashMap.newKeySet();

  /**
   * Such machines whose database is closed, the oldest first. An opening costs more than thousands
   * of changes, so they wait until the heap is needed. Guarded by itself.
   */
  private final Set<DeferredCommits> postponed = new LinkedHashSet<>();

  CommitBudget(long bytes) {
    this.maxBytes = bytes;
    this.limit = bytes;
  }

  /** Sets a further limit for new reservations, because their changes need disk space later. */
  void limitTo(long bytes) {
    limit = Math.min(maxBytes, bytes);
  }

  boolean tryReserve(long bytes) {
    long most = limit - bytes;
    return usedBytes.getAndUpdate(used -> used <= most ? used + bytes : used) <= most;
  }

  void release(long bytes) {
    usedBytes.addAndGet(-bytes);
  }

  void add(DeferredCommits machine) {
    waiting.add(machine);
  }

  void remove(DeferredCommits machine) {
    if (!waiting.remove(machine)) {
      synchronized (postponed) {
        postponed.remove(machine);
      }
    }
  }

  void postpone(DeferredCommits machine) {
    waiting.remove(machine);
    synchronized (postponed) {
      postponed.add(machine);
    }
  }

  private List<DeferredCommits> oldestPostponed() {
    synchronized (postponed) {
      return postponed.stream().limit(MAX_OPENINGS).toList();
    }
  }

  /**
   * Commits the changes that the last call has found too, so that idle machines leave at least half
   * of the heap to the others.
   */
  void commitOld() {
    waiting.forEach(DeferredCommits::commitIfOld);
    for (DeferredCommits machine : oldestPostponed()) {
      if (usedBytes.get() <= limit / 2) {
        break;
      }
      machine.commitForSpace();
    }
  }

  /** Commits the changes of the machines that are still open when the engine closes. */
  void finish() {
    waiting.forEach(DeferredCommits::finishIfIdle);
  }
}

package io.github.skywalker.machine.rocksdb;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that all {@link DeferredCommits} of an engine share. Thread: any. */
final class CommitBudget {
  private final AtomicLong freeBytes;

  /** The machines that have instances without a commit. */
  private final Set<DeferredCommits> waiting = ConcurrentHashMap.newKeySet();

  CommitBudget(long bytes) {
    this.freeBytes = new AtomicLong(bytes);
  }

  boolean tryReserve(long bytes) {
    return freeBytes.getAndUpdate(free -> free >= bytes ? free - bytes : free) >= bytes;
  }

  void release(long bytes) {
    freeBytes.addAndGet(bytes);
  }

  void add(DeferredCommits machine) {
    waiting.add(machine);
  }

  void remove(DeferredCommits machine) {
    waiting.remove(machine);
  }

  /** Commits the changes that the last call has found too, so that idle machines keep no heap. */
  void commitOld() {
    waiting.forEach(DeferredCommits::commitIfOld);
  }

  /** Commits the changes of the machines that are still open when the engine closes. */
  void finish() {
    waiting.forEach(DeferredCommits::finishIfIdle);
  }
}

package io.github.skywalker.machine.rocksdb;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that all {@link DeferredCommits} of an engine share. Thread: any. */
final class CommitBudget {
  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private volatile long limit;

  /** The machines that have instances without a commit. */
  private final Set<DeferredCommits> waiting = ConcurrentHashMap.newKeySet();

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

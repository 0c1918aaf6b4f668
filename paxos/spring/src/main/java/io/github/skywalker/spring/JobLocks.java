package io.github.skywalker.spring;

import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;

/**
 * The threads that take or hold locks of ShedLock. A shutdown waits for them, because they need the
 * map to free their locks. Thread: any.
 */
final class JobLocks {
  /** Weak, because a program may drop a lock and let it expire. Guarded by this object. */
  private final Map<UUID, Thread> threads = new WeakHashMap<>();

  private boolean isClosed;

  /** Notes an attempt of the calling thread. Returns false if no job may begin any more. */
  synchronized boolean begin(UUID attempt) {
    if (!isClosed) {
      threads.put(attempt, Thread.currentThread());
    }
    return !isClosed;
  }

  synchronized void end(UUID attempt) {
    threads.remove(attempt);
  }

  /** Refuses all further attempts, unless a job runs. Returns whether they are refused. */
  synchronized boolean closeIfUnused(Thread exempt) {
    isClosed |= threads.values().stream().noneMatch(each -> each.isAlive() && !each.equals(exempt));
    return isClosed;
  }
}

package io.github.skywalker.spring;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.coordination.Expiry;
import io.github.skywalker.coordination.SharedMap;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The locks of ShedLock, as entries of the map that expire. They do not end with the lease of their
 * holder: ShedLock cannot stop a job, so a job in a process that is cut off must keep its lock for
 * {@code lockAtMostFor}.
 *
 * <p>Thread: any. The calls block.
 */
final class MapLockProvider implements ExtensibleLockProvider, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MapLockProvider.class);

  private static final String PREFIX = "shedlock/";
  private static final Duration SHORTEST_EXPIRY = Duration.ofMillis(1);

  /** No entry has this version. */
  private static final long NO_VERSION = Long.MAX_VALUE;

  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

  private final SharedMap map;
  private final JobLocks jobs;
  private final Startup startup = new Startup();
  private volatile boolean hasAnswered;
  private volatile boolean isClosed;

  /** The failure of the last attempt, while a repetition in the background awaits an answer. */
  private volatile @Nullable Throwable outage;

  MapLockProvider(SharedMap map, JobLocks jobs) {
    this.jobs = jobs;
    this.map = map;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration wanted) {
    UUID attempt = UUID.randomUUID();
    Optional<SimpleLock> lock = Optional.empty();
    try {
      if (jobs.begin(attempt)) {
        lock = new Lock(wanted, attempt).take();
      }
      return lock;
    } finally {
      if (lock.isEmpty()) {
        jobs.end(attempt);
      }
    }
  }

  /** Ends the repetitions in the background. */
  @Override
  public void close() {
    isClosed = true;
  }

  /** Whether a call has failed because the group has not answered in time. */
  private static boolean isSilence(Throwable failure) {
    return failure.getCause() instanceof NodeException cause
        && (cause.status() == Status.TIMEOUT || cause.status() == Status.CANCELLED);
  }

  private static Duration timeUntil(Instant end) {
    return Duration.between(ClockProvider.now(), end);
  }

  /** One attempt to run a job. Its entry has a value that no other attempt has. */
  private final class Lock extends AbstractSimpleLock {
    private final String key;
    private final String owner;
    private final UUID attempt;

    Lock(LockConfiguration configuration, UUID attempt) {
      super(configuration);
      this.key = PREFIX + configuration.getName();
      this.owner = attempt.toString();
      this.attempt = attempt;
    }

    Optional<SimpleLock> take() {
      Duration atMost = lockConfiguration.getLockAtMostFor();
      boolean isFirst = !hasAnswered && startup.isRecent();
      Throwable known = outage;
      if (known != null) { // Another wait would block the other jobs of the scheduler's thread.
        throw new LockException("The lock " + key + " cannot be taken", known);
      }
      boolean isTaken;
      try {
        isTaken = map.compareAndSet(key, SharedMap.ABSENT, owner, expiryAfter(atMost)).join();
      } catch (CompletionException failed) {
        if (!isFirst && isSilence(failed)) {
          outage = failed;
        }
        abandon();
        if (isFirst) {
          log.info("The job {} is skipped, because the cluster has not started yet.", key);
          return Optional.empty();
        }
        throw new LockException("The lock " + key + " cannot be taken", failed);
      }
      hasAnswered = true;
      // The entry may have been written long before its result has arrived.
      Duration left = timeUntil(lockConfiguration.getLockAtMostUntil());
      if (isTaken && left.compareTo(atMost.dividedBy(2)) < 0) {
        log.atLevel(isFirst ? Level.INFO : Level.WARN)
            .log("The job {} is skipped: its lock took more than half of lockAtMostFor.", key);
        abandon();
        return Optional.empty();
      }
      return isTaken ? Optional.of(this) : Optional.empty();
    }

    private static Expiry expiryAfter(Duration time) {
      return Expiry.after(time.compareTo(SHORTEST_EXPIRY) < 0 ? SHORTEST_EXPIRY : time);
    }

    @Override
    protected void doUnlock() {
      Instant end = lockConfiguration.getLockAtLeastUntil();
      try {
        var _ = keepUntil(end).join();
      } catch (CompletionException failed) {
        log.warn("The lock {} is freed later: {}", key, String.valueOf(failed.getCause()));
        freeInBackground(end);
      } finally {
        jobs.end(attempt);
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
      try {
        return keepUntil(next.getLockAtMostUntil()).join()
            ? Optional.of(new Lock(next, attempt))
            : Optional.empty();
      } catch (CompletionException failed) {
        throw new LockException("The lock " + key + " cannot be extended", failed);
      }
    }

    /** Changes the end of the entry, and returns whether this attempt still had it. */
    private CompletableFuture<Boolean> keepUntil(Instant end) {
      return map.get(key)
          .thenCompose(entry -> {
            if (entry.isEmpty() || !entry.get().value().equals(owner)) {
              return CompletableFuture.completedFuture(false);
            }
            Duration left = timeUntil(end);
            return left.compareTo(SHORTEST_EXPIRY) < 0
                ? map.compareAndDelete(key, entry.get().version())
                : map.compareAndSet(key, entry.get().version(), owner, Expiry.after(left));
          });
    }

    /** Frees an entry that may exist although the job has not run. */
    private void abandon() {
      freeInBackground(Instant.EPOCH);
    }

    /**
     * Repeats the attempt until the group answers, or the entry has expired by itself. During an
     * outage, it continues after that, because the answer ends the outage.
     */
    private void freeInBackground(Instant end) {
      // Writes keep their order. So after this one, no earlier write is still on its way.
      var _ =
          map.compareAndDelete(key, NO_VERSION)
              .thenCompose(isDeleted -> keepUntil(end))
              .whenComplete((wasHeld, failure) -> {
                boolean mayExist = !timeUntil(lockConfiguration.getLockAtMostUntil()).isNegative();
                if (failure == null || !isSilence(failure)) {
                  outage = null;
                }
                if (failure != null && (mayExist || outage != null) && !isClosed) {
                  AFTER_PAUSE.execute(() -> freeInBackground(end));
                }
              });
    }
  }
}

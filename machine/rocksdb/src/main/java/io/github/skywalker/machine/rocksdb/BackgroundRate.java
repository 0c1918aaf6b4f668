package io.github.skywalker.machine.rocksdb;

import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RateLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the flushes and compactions of an engine to the {@link CompactionPace}, or to the multiple
 * of it that the budget of the node allows. Thread: any.
 */
final class BackgroundRate {

  private static final Logger log = LoggerFactory.getLogger(BackgroundRate.class);

  /** A short period spreads the work evenly. */
  private static final long REFILL_MICROS = 5_000;

  /** After a burst of writes, their rate counts for about this many checks. */
  private static final int FADING_CHECKS = 20;

  /** The backlog at which the log explains why writes are slow. */
  private static final int WARNING_TABLES = 20;

  final RateLimiter limiter = new RateLimiter(CompactionPace.UNLIMITED, REFILL_MICROS);

  private final AtomicLong writtenSinceCheck = new AtomicLong();

  private final boolean yields;

  // Guarded by `this`.
  private long passedBytes;
  private long checkedAt = System.nanoTime();
  private long writtenPerSecond;
  private long paced = CompactionPace.UNLIMITED;
  private int waiters;
  private boolean hasWarned;
  private boolean closed;

  BackgroundRate(boolean compactionsYield) {
    this.yields = compactionsYield;
  }

  void onWritten(long bytes) {
    writtenSinceCheck.addAndGet(bytes);
  }

  /** Returns whether anything was written since the last check. */
  boolean hasWrites() {
    return writtenSinceCheck.get() > 0;
  }

  /** Returns whether the earlier writes no longer count for the rate. */
  synchronized boolean hasNoRecentWrites() {
    return writtenPerSecond < FADING_CHECKS;
  }

  /**
   * Sets the rate for the time until the next check.
   *
   * @param tables the largest backlog of a database
   * @param isUrgent whether compactions must free space
   * @param speed see {@code CompactionBudget#speed}
   * @return the time since the last check, if flushes or compactions have written in it; else 0
   */
  synchronized long check(int tables, boolean isUrgent, double speed) {
    long now = System.nanoTime();
    long written = writtenSinceCheck.getAndSet(0);
    long elapsed = Math.max(1, now - checkedAt);
    long last = (long) (written * 1e9 / elapsed);
    checkedAt = now;
    writtenPerSecond += (last - writtenPerSecond) / FADING_CHECKS;
    paced =
        isUrgent || !yields
            ? CompactionPace.UNLIMITED
            : CompactionPace.ofBackground(writtenPerSecond, tables, speed);
    apply();
    if (!isUrgent) {
      warnIfBehind(tables);
    }
    long before = passedBytes;
    passedBytes = closed ? before : limiter.getTotalBytesThrough();
    return passedBytes == before ? 0 : elapsed;
  }

  private void warnIfBehind(int tables) {
    if (tables >= WARNING_TABLES && !hasWarned) {
      log.warn(
          "The compactions of RocksDB are behind, so writes are limited to {} MiB a second. Raise"
              + " RocksEngine.Builder.threads, or use a faster disk.",
          CompactionPace.ofWrites(tables) >> 20);
    }
    hasWarned = tables >= WARNING_TABLES || (hasWarned && tables > CompactionPace.NORMAL_TABLES);
  }

  /** Lifts the limit until {@link #endWait}, because a caller waits for the background work. */
  synchronized void beginWait() {
    waiters++;
    apply();
  }

  synchronized void endWait() {
    waiters--;
    apply();
  }

  private void apply() {
    if (!closed) {
      limiter.setBytesPerSecond(waiters > 0 ? CompactionPace.UNLIMITED : paced);
    }
  }

  synchronized void close() {
    closed = true;
    limiter.close();
  }
}

package io.github.skywalker.machine.rocksdb;

import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.Env;
import org.rocksdb.Priority;
import org.rocksdb.RateLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits the flushes and compactions of an engine to the {@link CompactionPace}. Thread: any. */
final class BackgroundRate {

  private static final Logger log = LoggerFactory.getLogger(BackgroundRate.class);

  /** A short period spreads the work evenly. */
  private static final long REFILL_MICROS = 5_000;

  /** After a burst of writes, their rate counts for about this many checks. */
  private static final int FADING_CHECKS = 20;

  /**
   * Compactions yield the processor once the engine has written this much with ample space. Those
   * of less data are short, so a low priority would only delay them on a busy machine.
   */
  private static final long YIELD_AFTER_BYTES = 256 << 20;

  /** The backlog at which the log explains why writes are slow. */
  private static final int WARNING_TABLES = 20;

  final RateLimiter limiter = new RateLimiter(CompactionPace.UNLIMITED, REFILL_MICROS);

  private final AtomicLong writtenSinceCheck = new AtomicLong();

  // Guarded by `this`.
  private long checkedAt = System.nanoTime();
  private long writtenPerSecond;
  private long paced = CompactionPace.UNLIMITED;
  private int waiters;
  private long bytesUntilYield;
  private boolean hasWarned;
  private boolean closed;

  BackgroundRate(boolean compactionsYield) {
    this.bytesUntilYield = compactionsYield ? YIELD_AFTER_BYTES : Long.MAX_VALUE;
  }

  void onWritten(long bytes) {
    writtenSinceCheck.addAndGet(bytes);
  }

  /**
   * Sets the rate for the time until the next check.
   *
   * @param tables the largest backlog of a database
   * @param isUrgent whether compactions must free space
   */
  synchronized void check(int tables, boolean isUrgent) {
    long now = System.nanoTime();
    long written = writtenSinceCheck.getAndSet(0);
    long last = (long) (written * 1e9 / Math.max(1, now - checkedAt));
    checkedAt = now;
    writtenPerSecond += (last - writtenPerSecond) / FADING_CHECKS;
    paced =
        isUrgent ? CompactionPace.UNLIMITED : CompactionPace.ofBackground(writtenPerSecond, tables);
    apply();
    if (!isUrgent) {
      yieldIfDue(written);
      warnIfBehind(tables);
    }
  }

  private void yieldIfDue(long written) {
    bytesUntilYield -= written;
    if (bytesUntilYield < 0) {
      bytesUntilYield = Long.MAX_VALUE;
      var unused = Env.getDefault().lowerThreadPoolCPUPriority(Priority.LOW);
    }
  }

  private void warnIfBehind(int tables) {
    if (tables >= WARNING_TABLES && !hasWarned) {
      log.warn(
          "The compactions of RocksDB are behind, so writes are limited to {} MiB a second. Raise"
              + " RocksEngine.Builder.threads. If other work keeps all processors busy, also set"
              + " compactionsYield(false).",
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

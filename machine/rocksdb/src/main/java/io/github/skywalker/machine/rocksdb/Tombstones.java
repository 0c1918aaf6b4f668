package io.github.skywalker.machine.rocksdb;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the ranges of one database in which deleted keys slow down reads.
 *
 * <p>A deletion leaves a tombstone, and each read of a range steps over all tombstones in it.
 * RocksDB removes them only when later writes cause a compaction. This class starts one as soon as
 * slow reads have taken as long as its last compaction. So a queue, whose head always has new
 * tombstones, does not cause one compaction after the other. Thread: any.
 */
final class Tombstones {

  /** A read is slow if it steps over more tombstones than this between two records. */
  static final int TOLERATED = 1000;

  private static final Logger log = LoggerFactory.getLogger(Tombstones.class);
  private static final long MIN_COST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Removes the tombstones of a range, and waits for the end. */
  interface Compaction {
    void run() throws IOException;
  }

  private final Executor executor;

  // Guarded by this.
  private long slowReadNanos;
  private long costNanos = MIN_COST_NANOS;
  private boolean isCompacting;

  Tombstones(Executor executor) {
    this.executor = executor;
  }

  /** Counts a slow read, and starts the compaction of its range if one is due. */
  synchronized void onSlowRead(long nanos, Compaction ofItsRange) {
    if (isCompacting) {
      return;
    }
    slowReadNanos += nanos;
    if (slowReadNanos >= costNanos) {
      isCompacting = true;
      executor.execute(() -> compact(ofItsRange));
    }
  }

  private void compact(Compaction compaction) {
    long began = System.nanoTime();
    try {
      compaction.run();
    } catch (IOException failure) {
      // A lasting error also fails the next write, which reports it.
      log.debug("Deleted keys stay until a later compaction", failure);
    } finally {
      onCompacted(System.nanoTime() - began);
    }
  }

  private synchronized void onCompacted(long nanos) {
    costNanos = Math.max(MIN_COST_NANOS, nanos);
    slowReadNanos = 0;
    isCompacting = false;
  }
}

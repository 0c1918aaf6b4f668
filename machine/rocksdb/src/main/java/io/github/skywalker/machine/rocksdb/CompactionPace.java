package io.github.skywalker.machine.rocksdb;

/**
 * The rates of background work and of writes, by the backlog of compactions. The backlog is the
 * number of tables in level 0, which RocksDB begins to compact at four, or the same part of its
 * limit for the bytes that wait for a compaction in any level.
 *
 * <p>At full speed, a compaction takes a processor and the disk from requests for seconds. So it
 * runs only as fast as the writes need, and faster as the backlog grows. If that does not suffice,
 * writes slow down step by step, where RocksDB would stop them for seconds.
 */
final class CompactionPace {

  /** A rate that no disk reaches, in bytes per second. */
  static final long UNLIMITED = 1L << 36;

  /** The largest backlog at which neither rate changes. */
  static final int NORMAL_TABLES = 6;

  /** RocksDB stops writes at this number of tables in level 0, which is its default. */
  static final int STOPPING_TABLES = 36;

  /** RocksDB also stops writes if this much waits for compactions, which is its default. */
  static final long STOPPING_BYTES = 256L << 30;

  /** The rate of background work without writes. */
  private static final long LEAST_BACKGROUND = 24 << 20;

  /** The bytes that flushes and compactions may write for each byte of the application. */
  private static final int AMPLIFICATION = 8;

  /** The largest backlog with writes at full speed, and the limit of writes above it. */
  private static final int FREE_TABLES = 8;

  private static final long FIRST_WRITE_LIMIT = 128 << 20;
  private static final long LEAST_WRITE_LIMIT = 1 << 20;

  /** The further tables with which a rate changes by a factor of two. */
  private static final double TABLES_PER_DOUBLING = 2;

  private CompactionPace() {}

  /** Returns the backlog of a database, in tables. */
  static int backlog(int tablesInLevel0, long pendingBytes) {
    return (int) Math.max(tablesInLevel0, pendingBytes / (STOPPING_BYTES / STOPPING_TABLES));
  }

  /**
   * Returns the bytes per second for all flushes and compactions of an engine.
   *
   * @param speed the multiple of the needed rate that the budget of the node allows
   */
  static long ofBackground(long writtenPerSecond, int tables, double speed) {
    double needed = Math.max(LEAST_BACKGROUND, (double) AMPLIFICATION * writtenPerSecond);
    return (long) Math.min(UNLIMITED, needed * Math.max(speed, factor(tables - NORMAL_TABLES)));
  }

  /** Returns the bytes per second for the writes to one database. */
  static long ofWrites(int tables) {
    return tables <= FREE_TABLES
        ? UNLIMITED
        : (long) Math.max(LEAST_WRITE_LIMIT, FIRST_WRITE_LIMIT / factor(tables - FREE_TABLES));
  }

  private static double factor(int furtherTables) {
    return Math.pow(2, Math.max(0, furtherTables) / TABLES_PER_DOUBLING);
  }
}

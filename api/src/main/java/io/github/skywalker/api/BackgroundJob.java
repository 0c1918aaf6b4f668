package io.github.skywalker.api;

/**
 * The kinds of background work that share the budget of a node, in the order in which they get its
 * spare time. See {@link NodeStatistics#background}.
 *
 * <p>While requests are delayed, each kind keeps a least share of the time: catching up 50 %, the
 * transfer and the writing of checkpoints 20 % each, backups and digests 5 % each, and the
 * verification of files 1 %. Compactions get as much as the writes need. Work that frees a full
 * disk never waits, and neither does a checkpoint on request or for a bound of the node.
 *
 * <p>The budget cannot slow a machine down while it writes a checkpoint, or computes a digest
 * without {@link StateDigest#compute(Runnable)}. It only delays the next one.
 */
public enum BackgroundJob {
  /** Reads the log for replicas that lag. */
  CATCH_UP,
  /** Sends or receives a checkpoint, for a move or a repair. */
  TRANSFER,
  /** Writes a checkpoint. */
  CHECKPOINT,
  /** Reads checkpoints and logs for a backup. */
  BACKUP,
  /** Flushes and compacts the databases of RocksDB on the volume of the data directory. */
  COMPACTION,
  /** Computes a {@link StateDigest}. */
  DIGEST,
  /** Verifies the immutable files of checkpoints. */
  VERIFICATION
}

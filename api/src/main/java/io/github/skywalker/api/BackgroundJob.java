package io.github.skywalker.api;

/**
 * The kinds of background work that share the budget of a node, in the order in which they get its
 * spare time. See {@link NodeStatistics#background}.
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

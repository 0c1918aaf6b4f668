package io.github.skywalker.paxos.group.checkpoint;

import java.util.concurrent.CompletableFuture;

/** The checkpoints of a node for its backups. Thread: any. */
public interface BackupCheckpoints {

  /**
   * Takes a checkpoint. If the machines allow no trial, offers a {@link CheckpointWithLog} instead.
   * Completes with its instance. Rule C25.
   */
  CompletableFuture<Long> checkpointForBackup(int group);
}

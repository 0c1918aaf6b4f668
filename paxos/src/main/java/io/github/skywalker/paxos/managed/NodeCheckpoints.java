package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import java.util.concurrent.CompletableFuture;

/** The checkpoints on all nodes, for backups. Thread: any. */
public interface NodeCheckpoints {

  /** Takes a checkpoint on a node after a linearizable read. Completes with its instance. */
  CompletableFuture<Long> take(int node, int group);

  /** See {@link io.github.skywalker.api.Catalog#readCheckpoint}. */
  CompletableFuture<byte[]> read(
      int group, Catalog.Taken checkpoint, int file, long offset, int length);
}

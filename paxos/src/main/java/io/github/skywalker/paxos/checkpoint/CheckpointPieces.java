package io.github.skywalker.paxos.checkpoint;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.Loops;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the checkpoints of a node for backups, in pieces.
 *
 * <p>Thread: any.
 */
public final class CheckpointPieces {

  private CheckpointPieces() {}

  /**
   * Reads a piece on the loop for slow tasks.
   *
   * @param of the group; null if the node keeps its data in memory only
   */
  public static CompletableFuture<byte[]> read(
      @Nullable GroupCheckpointing of,
      Loops loops,
      long instance,
      int file,
      long offset,
      int length) {
    if (of == null) {
      return CompletableFuture.failedFuture(
          new NodeException(Status.INVALID_NODE, "the node keeps its data in memory only"));
    }
    return loops.readForBackup(() -> of.sending().readForBackup(instance, file, offset, length));
  }
}

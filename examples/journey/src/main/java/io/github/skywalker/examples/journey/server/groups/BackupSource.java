package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.BackupGuard;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.protocol.BackupRules;
import io.github.skywalker.examples.journey.protocol.Fields;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The checkpoints for {@code journey backup}, on one connection. The groups are captured at
 * different times. A key that moves to another group in between would be missing, or present twice.
 * So a source fails with {@link BackupRules#KEYS_MOVE} if keys have moved since {@link #begin}.
 *
 * <p>Thread: any. A connection makes one call at a time.
 */
public interface BackupSource {
  /** Begins a backup, and adds the groups or the plan to its description. */
  CompletableFuture<Fields> begin(Fields description);

  /** Returns {@link BackupGuard#stamp}, for the backups of the library. */
  CompletableFuture<String> stamp();

  /**
   * Takes a checkpoint of a group, and returns its instance.
   *
   * @param plan the field {@link BackupRules#PLAN} of the description
   */
  CompletableFuture<Long> checkpoint(int id, OptionalInt plan);

  /**
   * Replaces the failure of a read if group 0 waits at a failed command. It then begins no move,
   * and the search for the cause needs a backup.
   */
  static <T> CompletableFuture<T> ifHalted(Throwable failure, Supplier<T> known) {
    return ControlResult.ofFailure(failure).status() == Status.HALTED
        ? CompletableFuture.completedFuture(known.get())
        : CompletableFuture.failedFuture(failure);
  }

  /** Like {@link ClusterControl#readCheckpoint}, for the last checkpoint. */
  CompletableFuture<byte[]> read(int id, long instance, int file, long offset, int length);
}

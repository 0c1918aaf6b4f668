package io.github.skywalker.api;

import java.util.concurrent.CompletableFuture;

/**
 * Protects the backups of a service that moves data between its groups. A backup captures the
 * groups at different times, so data that moves in between could be missing, or present twice.
 *
 * <pre>{@code
 * options.backupGuard(() -> readMoves().thenApply(moves -> { // a linearizable read
 *   if (moves.inProgress()) {
 *     throw new IllegalStateException("tenants are moving; try again later");
 *   }
 *   return "move " + moves.count();
 * }));
 * }</pre>
 */
@FunctionalInterface
public interface BackupGuard {

  /** Allows each backup. */
  BackupGuard NONE = () -> CompletableFuture.completedFuture("");

  /**
   * Returns a text that names the present division of the data among the groups, such as the number
   * of the last move. It must change with each move, and include the moves that have begun before
   * the call. A backup asks before its first checkpoint and after each one, and fails unless all
   * answers are equal. If the first answer is empty, the backup does not ask again.
   *
   * <p>Thread: any, also one of the node. Must not block.
   *
   * @return a failed future to refuse backups, for example during a move. The operator sees the
   *     message of its exception.
   */
  CompletableFuture<String> stamp();
}

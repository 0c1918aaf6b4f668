package io.github.skywalker.examples.journey.server.fixed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.BackupGuard;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.protocol.BackupRules;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.server.groups.BackupSource;
import io.github.skywalker.examples.journey.store.Store;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * All checkpoints of a backup must be from before the move to hash slots, or all from after it.
 * Group 0 is the first to begin the move and the last to end it, so its distribution is read before
 * and after each checkpoint.
 */
final class StaticBackups implements BackupSource {
  private final Node node;
  private final Store store;

  /** The distribution that the present backup has seen last; null before its first checkpoint. */
  private volatile @Nullable Distribution seen;

  StaticBackups(Node node, Store store) {
    this.node = node;
    this.store = store;
  }

  @Override
  public CompletableFuture<Fields> begin(Fields description) {
    seen = null;
    node.groups().forEach(group -> description.with("group", group));
    return completedFuture(description);
  }

  @Override
  public CompletableFuture<Long> checkpoint(int id, OptionalInt plan) {
    if (plan.isPresent()) {
      throw new IllegalArgumentException("only a cluster that was started with --join has a plan");
    }
    return store
        .started() // A new cluster switches to slots within moments.
        .thenCompose(nothing -> requireNoMove())
        .thenCompose(nothing -> ClusterBackup.checkpoint(node, id))
        .thenCompose(instance -> requireNoMove().thenApply(nothing -> instance));
  }

  @Override
  public CompletableFuture<String> stamp() {
    if (node.groups().size() == 1) {
      return BackupGuard.NONE.stamp();
    }
    return store
        .started()
        .thenCompose(nothing -> LocalReplica.of(node, 0).readBarrier(ReadConsistency.LINEARIZABLE))
        .exceptionallyCompose(failure -> BackupSource.ifHalted(failure, () -> 0L))
        .thenApply(applied ->
            switch (store.distribution()) {
              case MOVING -> throw new IllegalStateException(BackupRules.KEYS_MOVE);
              case SLOTS -> "hash slots";
              default -> "checksums";
            });
  }

  private CompletableFuture<Void> requireNoMove() {
    return LocalReplica.of(node, 0)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .thenAccept(applied -> {
          Distribution now = store.distribution();
          Distribution before = seen;
          if (now == Distribution.MOVING
              || (before != null && before != now && now == Distribution.SLOTS)) {
            throw new IllegalStateException(BackupRules.KEYS_MOVE);
          }
          seen = now;
        });
  }

  @Override
  public CompletableFuture<byte[]> read(int id, long instance, int file, long offset, int length) {
    return node.control().readCheckpoint(id, instance, file, offset, length);
  }
}

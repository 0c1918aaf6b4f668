package io.github.skywalker.examples.journey.server;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.protocol.BackupRules;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.store.Store;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes the JOURNEY commands of {@code journey backup} for one connection. That command copies
 * the checkpoints of this node through the client port.
 *
 * <p>The groups are captured at different times. A key that moves to another group in between would
 * be missing, or present twice. So all checkpoints of a backup must be from before the move to hash
 * slots, or all from after it. Group 0 is the first to begin the move and the last to end it, so
 * its distribution is read before and after each checkpoint.
 *
 * <p>In a managed cluster, group 0 has a new plan before any slot moves, and marks it as done after
 * the last one. So a backup begins with a plan that is done, and checks it after each checkpoint.
 *
 * <p>Thread: any. A connection runs one of these commands at a time.
 */
final class BackupCommands {

  private static final int PIECE_BYTES = 1 << 20;

  private final Node node;
  private final Store store;
  private final @Nullable GroupDirectory managed;

  /** The distribution that the present backup has seen last; null before its first checkpoint. */
  private volatile @Nullable Distribution seen;

  /** The server that has taken the last checkpoint of a managed group. */
  private volatile int holder;

  BackupCommands(Groups groups) {
    this.node = groups.node();
    this.store = groups.store();
    this.managed = groups.managed();
  }

  /** Begins a backup. Returns the name of the cluster, and the ids of the groups or the plan. */
  CompletableFuture<Reply> content() {
    Fields fields =
        new Fields().with("cluster", node.clusterName()).with(BackupRules.CHECKS_MOVE, true);
    if (managed != null) {
      // A client that knows only static clusters asks for this group, and gets an error.
      fields.with("group", Catalog.GROUP);
      return store
          .started()
          .thenCompose(nothing -> managed.latestPlan())
          .thenApply(
              plan -> {
                if (!plan.isDone()) {
                  throw new IllegalStateException(
                      "the number of groups is changing. Repeat the backup when \"journey reshard"
                          + " --groups "
                          + plan.groups()
                          + "\" has ended.");
                }
                return Reply.lines(
                    List.of(fields.with(BackupRules.PLAN, plan.number()).toString()));
              })
          .exceptionally(BackupCommands::error);
    }

    seen = null;
    node.groups().forEach(group -> fields.with("group", group));
    return CompletableFuture.completedFuture(Reply.lines(List.of(fields.toString())));
  }

  /** Takes a checkpoint of a group, and returns its instance. Fails if keys have moved. */
  CompletableFuture<Reply> checkpoint(String group) {
    int id = integer(group);
    if (managed != null) {
      throw new IllegalArgumentException(
          "a cluster that was started with --join needs \"journey backup\" of the version of its"
              + " servers");
    }
    return store
        .started() // A new cluster switches to slots within moments.
        .thenCompose(nothing -> requireNoMove())
        .thenCompose(nothing -> ClusterBackup.checkpoint(node, id))
        .thenCompose(instance -> requireNoMove().thenApply(nothing -> instance))
        .handle((instance, failure) -> failure == null ? Reply.number(instance) : error(failure));
  }

  /** Like the other {@code checkpoint}, for a managed group and the plan from {@link #content}. */
  CompletableFuture<Reply> checkpoint(String group, String plan) {
    int id = integer(group);
    int number = integer(plan);
    if (managed == null) {
      throw new IllegalArgumentException("only a cluster that was started with --join has a plan");
    }
    // The first check gives the reason if the resharding has deleted the group.
    return requirePlan(managed, number)
        .thenCompose(nothing -> node.control().catalog().checkpoint(id))
        .thenCompose(
            taken -> {
              holder = taken.nodeId();
              return requirePlan(managed, number)
                  .thenApply(nothing -> Reply.number(taken.instance()));
            })
        .exceptionally(BackupCommands::error);
  }

  private static CompletableFuture<Void> requirePlan(GroupDirectory cluster, int number) {
    return cluster
        .latestPlan()
        .thenAccept(
            plan -> {
              if (plan.number() != number || !plan.isDone()) {
                throw new IllegalStateException(BackupRules.KEYS_MOVE);
              }
            });
  }

  private CompletableFuture<Void> requireNoMove() {
    return node.readBarrier(0, ReadConsistency.LINEARIZABLE)
        .thenAccept(
            applied -> {
              Distribution now = store.distribution();
              Distribution before = seen;
              if (now == Distribution.MOVING
                  || (before != null && before != now && now == Distribution.SLOTS)) {
                throw new IllegalStateException(BackupRules.KEYS_MOVE);
              }
              seen = now;
            });
  }

  /**
   * Reads a piece of a checkpoint.
   *
   * @param words the group, the instance, the file, the offset and the length; see {@link
   *     io.github.skywalker.api.ClusterControl#readCheckpoint}
   */
  CompletableFuture<Reply> read(List<String> words) {
    int group = integer(words.get(0));
    long instance = number(words.get(1), Long.MAX_VALUE);
    int file = integer(words.get(2));
    long offset = number(words.get(3), Long.MAX_VALUE);
    int length = (int) Math.min(number(words.get(4), Long.MAX_VALUE), PIECE_BYTES);
    CompletableFuture<byte[]> read =
        managed == null
            ? node.control().readCheckpoint(group, instance, file, offset, length)
            : node.control()
                .catalog()
                .readCheckpoint(group, new Catalog.Taken(holder, instance), file, offset, length);
    return read.handle((piece, failure) -> failure == null ? Reply.bulk(piece) : error(failure));
  }

  private static Reply error(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return Reply.error("ERR " + cause.getMessage());
  }

  private static int integer(String word) {
    return (int) number(word, Integer.MAX_VALUE);
  }

  private static long number(String word, long most) {
    try {
      long number = Long.parseLong(word);
      if (number >= 0 && number <= most) {
        return number;
      }
    } catch (NumberFormatException noNumber) {
      // The exception below contains the word.
    }
    throw new IllegalArgumentException("Expected a number from 0 to " + most + "; got " + word);
  }
}

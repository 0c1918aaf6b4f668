package io.github.skywalker.examples.journey.server.routing;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.protocol.BackupRules;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.server.groups.BackupSource;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Group 0 has a new plan before any slot moves, and marks it as done after the last one. So a
 * backup begins with a plan that is done, and checks it after each checkpoint.
 */
final class ManagedBackups implements BackupSource {
  private final GroupDirectory cluster;

  /** The server that has taken the last checkpoint. */
  private volatile int holder;

  ManagedBackups(GroupDirectory cluster) {
    this.cluster = cluster;
  }

  @Override
  public CompletableFuture<Fields> begin(Fields description) {
    // A client that knows only static clusters asks for this group, and gets an error.
    description.with("group", Catalog.GROUP);
    return latestPlan().thenApply(plan -> description.with(BackupRules.PLAN, numberIfDone(plan)));
  }

  @Override
  public CompletableFuture<String> stamp() {
    return latestPlan()
        .exceptionallyCompose(
            failure -> BackupSource.ifHalted(failure, () -> requireNonNull(cluster.map().plan())))
        .thenApply(plan -> "plan " + numberIfDone(plan));
  }

  private CompletableFuture<SlotPlan> latestPlan() {
    return cluster.started().thenCompose(nothing -> cluster.latestPlan());
  }

  private static int numberIfDone(SlotPlan plan) {
    if (!plan.isDone()) {
      throw new IllegalStateException(
          "the number of groups is changing. Repeat the backup when \"journey reshard --groups "
              + plan.groups()
              + "\" has ended.");
    }
    return plan.number();
  }

  @Override
  public CompletableFuture<Long> checkpoint(int id, OptionalInt plan) {
    if (plan.isEmpty()) {
      throw new IllegalArgumentException(
          "a cluster that was started with --join needs \"journey backup\" of the version of its"
              + " servers");
    }
    // The first check gives the reason if the resharding has deleted the group.
    return requirePlan(plan.getAsInt())
        .thenCompose(nothing -> catalog().checkpoint(id))
        .thenCompose(taken -> {
          holder = taken.nodeId();
          return requirePlan(plan.getAsInt()).thenApply(nothing -> taken.instance());
        });
  }

  private CompletableFuture<Void> requirePlan(int number) {
    return cluster
        .latestPlan()
        .thenAccept(plan -> {
          if (plan.number() != number || !plan.isDone()) {
            throw new IllegalStateException(BackupRules.KEYS_MOVE);
          }
        });
  }

  @Override
  public CompletableFuture<byte[]> read(int id, long instance, int file, long offset, int length) {
    return catalog().readCheckpoint(id, new Catalog.Taken(holder, instance), file, offset, length);
  }

  private Catalog catalog() {
    return cluster.node().control().catalog();
  }
}

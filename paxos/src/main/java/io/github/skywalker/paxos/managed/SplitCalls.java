package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogLoading;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.ShardNames;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.SplitOrder;
import io.github.skywalker.proto.SplitStage;
import io.github.skywalker.proto.SurveyAnswer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Checks whether shards can be split, orders that in the catalog, and waits for the end. Thread:
 * any for the calls; their steps run on the management loop.
 */
record SplitCalls(ClusterView view, CatalogAccess access, Surveys surveys) {

  private static final int FORMAT_WITH_SPLITS = 9;
  private static final long POLL_NANOS = 50_000_000;

  /** See {@link Catalog#splitShards}. */
  CompletableFuture<Integer> split(String name) {
    return begin(name, 0)
        .thenComposeAsync(
            begun -> {
              CompletableFuture<Integer> done = new CompletableFuture<>();
              await(name, begun.count(), done);
              return done;
            },
            view.loop());
  }

  private void await(String name, int count, CompletableFuture<Integer> done) {
    List<CatalogGroup> rows = view.catalog().servingShardsOf(name).toList();
    if (rows.isEmpty()) {
      done.completeExceptionally(noShards(name));
    } else if (surveys.isStopped()) {
      done.completeExceptionally(new NodeException(Status.STOPPED, CatalogLoading.CLOSING));
    } else if (rows.stream().allMatch(row -> countOf(row) >= count && serves(row))) {
      done.complete(count);
    } else {
      var _ = surveys.pause(POLL_NANOS).thenRun(() -> await(name, count, done));
    }
  }

  /** See {@link Catalog#beginSplit}. */
  CompletableFuture<Catalog.Split> begin(String name, int count) {
    return access.catchUp().thenComposeAsync(applied -> beginNow(name, count), view.loop());
  }

  private CompletableFuture<Catalog.Split> beginNow(String name, int count) {
    List<CatalogGroup> rows = view.catalog().servingShardsOf(name).toList();
    List<Integer> counts = ShardNames.countsOf(view.catalog(), name);
    if (rows.isEmpty() || counts.isEmpty()) {
      throw noShards(name);
    }
    int present = counts.getFirst();
    boolean isStarting = rows.stream().anyMatch(row -> countOf(row) == present && isStarting(row));
    int wanted = count != 0 ? count : isStarting ? present : 2 * present;
    if (wanted < present || wanted > Shard.MAX_COUNT || !Shard.areRelated(present, wanted)) {
      throw refusal(
          Status.CONFLICT,
          name,
          String.format(
              "a split doubles their number up to %d, so %d cannot become %d",
              Shard.MAX_COUNT, present, wanted));
    }
    // A child counts when it has a master, and the first one of two takes the place of its parent.
    int serving = (int) rows.stream().filter(this::serves).count();
    Catalog.Split progress = new Catalog.Split(wanted, Math.min(serving, wanted));
    if (wanted == present
        || isStarting
        || rows.stream().anyMatch(row -> row.getSplit() == SplitStage.ORDERED)) {
      return CompletableFuture.completedFuture(progress);
    }
    requirePossible(name, rows, counts);
    SplitOrder order = SplitOrder.newBuilder().setName(name).setCount(present).build();
    return checkNodes(name, rows, view.now() + CatalogAccess.TIMEOUT.toNanos())
        .thenCompose(checked -> access.run(CatalogCommand.newBuilder().setSplit(order)))
        .thenApply(ordered -> progress);
  }

  /** Fails unless all running members can split their replicas. New shards may still be opening. */
  private CompletableFuture<Void> checkNodes(String name, List<CatalogGroup> rows, long deadline) {
    return surveys
        .ofSplit(name, rows)
        .thenCompose(answers -> {
          boolean isOpening = false;
          for (Map.Entry<Integer, SurveyAnswer> each : new TreeMap<>(answers).entrySet()) {
            String node = "on node " + view.labels().ofNode(each.getKey()) + ", ";
            if (!each.getValue().getSplitObstacle().isEmpty()) {
              throw refusal(Status.UNAVAILABLE, name, node + each.getValue().getSplitObstacle());
            } else if (each.getValue().getIsOpeningShards() && view.now() - deadline >= 0) {
              throw refusal(
                  Status.UNAVAILABLE, name, node + "a replica is not open. See: skywalker health");
            }
            isOpening |= each.getValue().getIsOpeningShards();
          }
          return isOpening
              ? surveys.pause(POLL_NANOS).thenCompose(_ -> checkNodes(name, rows, deadline))
              : CompletableFuture.completedFuture(null);
        });
  }

  private void requirePossible(String name, List<CatalogGroup> rows, List<Integer> counts) {
    if (!view.hasFinalized(FORMAT_WITH_SPLITS)) {
      throw refusal(
          Status.CONFLICT, name, "the upgrade is not finalized. Run: skywalker finalize-upgrade");
    }
    int count = counts.getFirst();
    if (counts.size() > 1 || rows.size() < count) {
      throw refusal(Status.CONFLICT, name, "some of them are missing. Repeat their creation first");
    }
    for (String child : new Shard(name, 0, 2 * count).allGroups()) {
      if (view.catalog().group(child) != null) {
        throw refusal(
            Status.CONFLICT, name, "the name \"" + child + "\" belongs to a single group");
      }
    }
    for (CatalogGroup row : rows) {
      if (!Majority.isReached(
          row.getMembersList().stream().filter(view::isUp).count(), row.getMembersCount())) {
        throw refusal(
            Status.UNAVAILABLE,
            name,
            "\"" + row.getName() + "\" has no majority. Start its members");
      }
    }
  }

  private boolean serves(CatalogGroup row) {
    return row.getAncestorsCount() == 0 || view.leader(row) != 0;
  }

  /** Whether a child may still be waiting for its state, and its parent exists for that. */
  private boolean isStarting(CatalogGroup row) {
    return !serves(row) && view.catalog().group(row.getAncestorsList().getLast().getId()) != null;
  }

  private static int countOf(CatalogGroup row) {
    return ShardNames.shardOf(row).orElseThrow().count();
  }

  private static NodeException noShards(String name) {
    return new NodeException(
        Status.INVALID_NODE, "the cluster has no shards with the name \"" + name + "\"");
  }

  private static NodeException refusal(Status status, String name, String reason) {
    return new NodeException(status, "the shards \"" + name + "\" were not split: " + reason);
  }
}

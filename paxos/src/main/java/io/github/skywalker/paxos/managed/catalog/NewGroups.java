package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Shard;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The groups that were created through this node, and have no master yet. The catalog creates
 * groups much faster than nodes open them. So the answer to a creation waits while many earlier
 * groups lack a master, and its sender holds further creations back. Thread: any.
 */
public final class NewGroups {
  /** For each node of the cluster, how many of these groups are answered at once. */
  public static final int PER_NODE = 32;

  /** A group that cannot be opened delays later ones for this time. It is half a usual timeout. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Created(int id, long at, CompletableFuture<Integer> answer) {}

  private final ClusterView view;

  /** Waits until the running nodes know the deletions that this node knows. */
  private final Supplier<CompletableFuture<Void>> knownDeletions;

  // All guarded by `this`.
  private final List<Created> groups = new ArrayList<>();
  private final Map<Integer, CompletableFuture<Void>> unopened = new TreeMap<>();
  private boolean isStopped;

  public NewGroups(ClusterView view, Supplier<CompletableFuture<Void>> knownDeletions) {
    this.view = view;
    this.knownDeletions = knownDeletions;
  }

  /**
   * Notes a group that this node's catalog contains, and the other shards if it is one. Returns its
   * id when it may be answered.
   */
  public CompletableFuture<Integer> created(int id) {
    return forEachShard(id, this::note);
  }

  /**
   * Returns the id of a group when this node has opened its replicas of the group and of the other
   * shards, or has failed to. Programs ask for their own replica right after a creation.
   */
  public CompletableFuture<Integer> opened(int id) {
    return forEachShard(id, this::awaitReplica);
  }

  /** Returns the id of a group when no message can reach a former one with its name. Rule O14. */
  public CompletableFuture<Integer> succeeded(int id) {
    return knownDeletions.get().thenApply(known -> id);
  }

  private CompletableFuture<Integer> forEachShard(int id, IntFunction<CompletableFuture<?>> wait) {
    CatalogGroup row = view.catalog().group(id);
    Optional<Shard> shard = row == null ? Optional.empty() : ShardNames.shardOf(row);
    Stream<Integer> ids =
        shard.isEmpty()
            ? Stream.of(id)
            : view.catalog().shardsOf(shard.get().name()).map(CatalogGroup::getId);
    return Completions.allOf(ids.map(wait::apply)).thenApply(all -> id);
  }

  private synchronized CompletableFuture<?> awaitReplica(int id) {
    return isStopped || view.local(id) != null || !view.catalog().own().contains(id)
        ? CompletableFuture.completedFuture(null)
        : unopened.computeIfAbsent(id, none -> new CompletableFuture<>());
  }

  private synchronized CompletableFuture<Integer> note(int id) {
    CompletableFuture<Integer> answer = new CompletableFuture<>();
    boolean waitsForMaster = !isStopped && lacksMaster(id);
    if (!waitsForMaster || groups.size() < limit()) {
      answer.complete(id);
    }
    if (waitsForMaster) {
      groups.add(new Created(id, view.now(), answer));
    }
    return answer;
  }

  /** Gives the answers that are due. */
  public void check(long now, IntPredicate awaitsOpening) {
    List<CompletableFuture<Void>> opened = new ArrayList<>();
    List<Created> due = new ArrayList<>();
    synchronized (this) {
      List<Created> remaining = new ArrayList<>();
      for (Created each : groups) {
        boolean stays = !isStopped && now - each.at < PATIENCE_NANOS && lacksMaster(each.id);
        (stays ? remaining : due).add(each);
      }
      groups.clear();
      groups.addAll(remaining);
      remaining.stream().limit(limit()).forEach(due::add);
      for (int id : List.copyOf(unopened.keySet())) {
        if (!awaitsOpening.test(id)) {
          opened.add(unopened.remove(id));
        }
      }
    }
    opened.forEach(each -> each.complete(null));
    due.forEach(each -> each.answer.complete(each.id));
  }

  /** Gives all answers, and delays no further ones. */
  public void stop() {
    synchronized (this) {
      isStopped = true;
    }
    check(view.now(), id -> false);
  }

  private long limit() {
    return PER_NODE * view.catalog().nodes().count();
  }

  private boolean lacksMaster(int id) {
    CatalogGroup row = view.catalog().group(id);
    Group own = view.local(id);
    return row != null && (own == null || own.view().master().isEmpty()) && view.leader(row) == 0;
  }
}

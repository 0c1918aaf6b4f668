package io.github.skywalker.paxos.managed;

import com.google.common.base.Throwables;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogCommands;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.messages.MessageCalls;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.KeptReplica;
import io.github.skywalker.proto.Purpose;
import io.github.skywalker.proto.RecoverGroup;
import io.github.skywalker.util.ExceptionText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes and recovers groups. Both decide by the views of several nodes, and complete only when
 * the former group cannot acknowledge anything any more. Rules G6, G9, G10.
 *
 * <p>Thread: any for the calls; their steps run on the management loop.
 */
final class GroupEndings {

  private static final long FIRST_PAUSE_NANOS = 2_000_000;
  private static final int MAX_UNCONFIRMED = 1_000;

  private final ClusterView view;
  private final CatalogAccess access;
  private final Surveys surveys;
  private final OwedMessages owed;

  /** The deleted groups whose end this node has not seen in time, by name. Thread: any. */
  private final Map<String, List<EndedGroup>> unconfirmed =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_UNCONFIRMED)
          .<String, List<EndedGroup>>build()
          .asMap();

  /** The number of deletions and recoveries that all running nodes have known. */
  private volatile long knownRemovals = -1;

  GroupEndings(ClusterView view, CatalogAccess access, Surveys surveys, MessageCalls calls) {
    this.view = view;
    this.access = access;
    this.surveys = surveys;
    this.owed = new OwedMessages(view, surveys, calls);
  }

  private <T extends @Nullable Object> CompletableFuture<T> whenCurrent(
      Supplier<CompletableFuture<T>> step) {
    return access.catchUp().thenComposeAsync(applied -> step.get(), view.loop());
  }

  /* Recovery. */

  /** See {@link Catalog#outages}. */
  CompletableFuture<List<Catalog.Outage>> outages() {
    return whenCurrent(() -> {
      List<CatalogGroup> doubtful =
          view.catalog().groups().stream()
              .filter(row -> row.getId() != Catalog.GROUP)
              .filter(row -> !view.facts(row).hasMajority() || hasWitnessButNoLeader(row))
              .toList();
      return surveys
          .of(doubtful)
          .thenApply(seen ->
              doubtful.stream()
                  .filter(row -> !canContinue(row, seen))
                  .map(row -> outage(row, seen))
                  .toList());
    });
  }

  private boolean hasWitnessButNoLeader(CatalogGroup row) {
    return view.facts(row).has(ReplicaFacts::isWitness) && view.leader(row) == 0;
  }

  private boolean canContinue(CatalogGroup row, Sightings seen) {
    return seen.hasMajority(row)
        && !(hasWitnessButNoLeader(row) && seen.lacksValues(row, view::isWitness));
  }

  private Catalog.Outage outage(CatalogGroup row, Sightings seen) {
    KeptReplica newest = newest(row, seen);
    long reported =
        row.getMembersList().stream()
            .mapToLong(node -> view.replica(node, row.getId()).chosenUpTo())
            .max()
            .orElse(0);
    long kept = row.getKeptList().stream().mapToLong(KeptReplica::getUpTo).max().orElse(0);
    return new Catalog.Outage(
        row.getId(),
        row.getName(),
        newest.getNode(),
        newest.getUpTo(),
        Longs.max(reported, kept, newest.getUpTo()));
  }

  /** A witness has no state to copy. Rule W8. */
  private KeptReplica newest(CatalogGroup row, Sightings seen) {
    return Sources.newest(
        row,
        seen.replicasOf(row.getId()).stream()
            .filter(replica -> !view.isWitness(replica.nodeId()))
            .toList());
  }

  /** See {@link Catalog#recoverGroup}. */
  CompletableFuture<Integer> recover(int group, Set<Integer> stopped) {
    return whenCurrent(() -> {
      CatalogGroup row = group == Catalog.GROUP ? null : view.catalog().group(group);
      if (row == null) {
        throw new NodeException(
            Status.INVALID_NODE, "the cluster has no group with the id " + group);
      }
      return surveys
          .of(List.of(row))
          .thenCompose(seen ->
              access.submit(CatalogCommand.newBuilder().setRecover(recoveryOf(row, seen, stopped))))
          .thenCompose(done ->
              awaitEnd(EndedGroup.of(row), stopped::contains).thenApply(ended -> done.getGroup()));
    });
  }

  private RecoverGroup recoveryOf(CatalogGroup row, Sightings seen, Set<Integer> stopped) {
    int group = row.getId();
    if (canContinue(row, seen)) {
      throw new NodeException(
          Status.CONFLICT,
          String.format(
              "the group \"%s\" has a majority, and needs no recovery: its members %s vote",
              row.getName(), view.labels().ofNodes(seen.voters(row))));
    }
    for (int member : row.getMembersList()) {
      // That replica may be the newest one, or may complete the majority.
      if (seen.runs(member) && !seen.hasOpened(member, group)) {
        throw new NodeException(
            Status.UNAVAILABLE,
            "node "
                + view.labels().ofNode(member)
                + " runs, but has not opened its replica of the group \""
                + row.getName()
                + "\". Wait until it has, or look for the cause in its log. To give up that"
                + " replica, stop the node");
      }
    }
    KeptReplica newest = newest(row, seen);
    if (newest.getNode() == 0) {
      throw new NodeException(
          Status.UNAVAILABLE,
          "no running node has a working replica of the group \""
              + row.getName()
              + "\". Start or repair one of the nodes "
              + view.labels().ofNodes(view.catalog().fullMembers(row))
              + ", or delete the group"
              + (view.facts(row).has(ReplicaFacts::isWitness)
                  ? ". A witness has no state to recover"
                  : ""));
    }
    List<Integer> unproven = EndedGroup.of(row).mayServe(seen::runs, stopped);
    if (!unproven.isEmpty()) {
      throw new NodeException(
          Status.CONFLICT,
          String.format(
              "the group \"%s\" was not recovered: the nodes %s do not answer, but may only be cut"
                  + " off, and still acknowledge its writes. Make sure that they have stopped. Then"
                  + " name them in the option --stopped, or in Catalog.recoverGroup",
              row.getName(), view.labels().ofNodes(unproven)));
    }
    RecoverGroup.Builder recovery =
        RecoverGroup.newBuilder()
            .setGroup(group)
            .setNode(newest.getNode())
            .setUpTo(newest.getUpTo());
    return (newest.getGroup() == group ? recovery : recovery.setSource(newest.getGroup())).build();
  }

  /* Deletion. */

  /** The groups for which the name of a deletion may stand. */
  enum Meaning {
    /** A group, or else the shards whose rows state that purpose. */
    GROUP,
    SHARDS
  }

  /** See {@link Catalog#deleteGroup} and {@link Catalog#deleteShards}. */
  CompletableFuture<Void> delete(
      String name, Meaning meaning, boolean dropsMessages, Set<Integer> stopped) {
    return access
        .catchUp()
        .exceptionallyCompose(failure -> refuseDeletion(name, failure))
        .thenComposeAsync(applied -> deleteNow(name, meaning, dropsMessages, stopped), view.loop());
  }

  /** Turns a timeout before the deletion into a refusal, unless an earlier call has deleted. */
  private CompletableFuture<Long> refuseDeletion(String name, Throwable failure) {
    if (Throwables.getRootCause(failure) instanceof NodeException cause
        && cause.status() == Status.TIMEOUT
        && !unconfirmed.containsKey(name)) {
      throw new NodeException(
          Status.UNAVAILABLE,
          String.format(
              "this call has not deleted the group \"%s\": node %s could not read the catalog in"
                  + " time. Repeat the call when it reaches a majority of the catalog",
              name, view.selfLabel()));
    }
    return CompletableFuture.failedFuture(failure);
  }

  private CompletableFuture<Void> deleteNow(
      String name, Meaning meaning, boolean dropsMessages, Set<Integer> stopped) {
    List<CatalogGroup> rows = rowsOf(name, meaning);
    List<EndedGroup> deleted = unconfirmed.get(name);
    if (rows.isEmpty() && deleted != null) {
      return awaitDeletion(name, deleted, stopped);
    }
    if (rows.isEmpty()) {
      throw new NodeException(
          Status.INVALID_NODE,
          meaning == Meaning.SHARDS
              ? "the cluster has no shards with the name \"" + name + "\""
              : CatalogCommands.noGroup(name));
    }
    boolean areShards = !rows.get(0).getName().equals(name);
    if (areShards && meaning != Meaning.SHARDS) {
      rows.forEach(row -> requireMarked(name, row));
    }
    CatalogCommand.Builder command =
        areShards
            ? CatalogCommand.newBuilder().setDeleteShards(name)
            : CatalogCommand.newBuilder().setDelete(name);
    Supplier<List<CatalogGroup>> senders =
        () ->
            rowsOf(name, meaning).stream()
                .filter(row ->
                    !dropsMessages
                        && (view.facts(row).hasMajority()
                            || row.getMembersList().stream().noneMatch(stopped::contains)))
                .toList();
    return Completions.allOf(rows.stream().map(row -> requireReachable(row, stopped)))
        .thenCompose(reachable -> owed.settle(senders))
        .thenCompose(settled -> access.submit(command))
        .thenCompose(done ->
            awaitDeletion(
                name,
                ended(name, rows, areShards ? done.getShardsList() : List.of(done.getGroup())),
                stopped));
  }

  private List<CatalogGroup> rowsOf(String name, Meaning meaning) {
    return meaning == Meaning.SHARDS
        ? view.catalog().shardsOf(name).toList()
        : view.catalog().groupOrShards(name);
  }

  /** A name like that of a shard does not prove that the group is one. Rule G28. */
  private static void requireMarked(String name, CatalogGroup row) {
    if (row.getPurpose() != Purpose.SHARD) {
      throw new NodeException(
          Status.CONFLICT,
          String.format(
              "the cluster has no group \"%s\", and nothing was deleted. The group \"%s\" is from"
                  + " an earlier release, and may be a shard or a group of your own. To delete all"
                  + " groups with such a name, call Catalog.deleteShards, or run: skywalker"
                  + " delete-shards NAME",
              name, row.getName()));
    }
  }

  /** Another call may have given the name to new groups, whose members are unknown here. */
  private List<EndedGroup> ended(String name, List<CatalogGroup> rows, List<Integer> deleted) {
    Map<Integer, CatalogGroup> known = Maps.uniqueIndex(rows, CatalogGroup::getId);
    return deleted.stream()
        .map(id -> known.containsKey(id) ? EndedGroup.of(known.get(id)) : onAllNodes(name, id))
        .toList();
  }

  /** A repetition of the call waits again, although the catalog no longer has the name. */
  private CompletableFuture<Void> awaitDeletion(
      String name, List<EndedGroup> groups, Set<Integer> stopped) {
    return Completions.allOf(groups.stream().map(group -> awaitEnd(group, stopped::contains)))
        .whenComplete((ended, failure) -> {
          var _ = failure == null ? unconfirmed.remove(name) : unconfirmed.put(name, groups);
        });
  }

  private EndedGroup onAllNodes(String name, int group) {
    List<Integer> nodes = view.catalog().nodes().map(node -> node.getMember().getNode()).toList();
    return new EndedGroup(group, name, nodes, 1);
  }

  /** Fails if the members that cannot learn of a deletion are enough to serve the group. */
  private CompletableFuture<Void> requireReachable(CatalogGroup row, Set<Integer> stopped) {
    EndedGroup group = EndedGroup.of(row);
    if (group.mayServe(view::isUp, stopped).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return surveys
        .of(List.of(row))
        .thenAccept(seen -> {
          List<Integer> cutOff = group.mayServe(seen::runs, stopped);
          if (!cutOff.isEmpty()) {
            throw new NodeException(
                Status.UNAVAILABLE,
                "the group \""
                    + row.getName()
                    + "\" was not deleted: the nodes "
                    + view.labels().ofNodes(cutOff)
                    + " do not answer, and may still serve it. Repeat the call when they have"
                    + " returned. If they are lost, make sure that they have stopped. Then name"
                    + " them in Catalog.deleteLostGroup, or run: skywalker delete-lost-group NAME"
                    + " STOPPED");
          }
        });
  }

  /**
   * Waits until the running nodes know the deletions that this node knows. The creation of a group
   * ends with it, since the deletion of its predecessor may not have ended yet. Rule O14.
   */
  CompletableFuture<Void> awaitKnownDeletions() {
    long removals = view.catalog().removals();
    if (removals == knownRemovals) {
      return CompletableFuture.completedFuture(null);
    }
    return awaitEnd(new EndedGroup(-1, "", List.of(), 1), node -> true)
        .handle((known, failure) -> {
          if (failure == null) { // Otherwise the group exists nevertheless.
            knownRemovals = removals;
          }
          return null;
        });
  }

  /* The end of the former group. */

  /**
   * A group that is deleted or recovered.
   *
   * @param nodes the nodes that may be its members
   * @param majority the fewest of them that may be able to serve it
   */
  private record EndedGroup(int id, String name, List<Integer> nodes, int majority) {

    /** The catalog may not know yet that a move has changed the members. */
    static EndedGroup of(CatalogGroup row) {
      Set<Integer> nodes =
          new TreeSet<>(row.getMembersCount() == 0 ? row.getFoundersList() : row.getMembersList());
      nodes.add(row.getMove().getTo());
      nodes.remove(0);
      boolean shrinks = row.hasMove() && row.getMove().getTo() == 0;
      int majority = Majority.of(row.getMembersCount() - (shrinks ? 1 : 0));
      return new EndedGroup(row.getId(), row.getName(), List.copyOf(nodes), majority);
    }

    /**
     * Returns the silent nodes that no operator has named as stopped, if the silent nodes are a
     * majority. A drain, a successor at the address and a refused connection prove no stop.
     */
    List<Integer> mayServe(IntPredicate runs, Set<Integer> stopped) {
      List<Integer> silent = nodes.stream().filter(node -> !runs.test(node)).toList();
      return silent.size() < majority
          ? List.of()
          : silent.stream().filter(node -> !stopped.contains(node)).toList();
    }

    /** Returns the subject of a survey among all possible members, and other nodes. */
    CatalogGroup surveyed(List<Integer> others) {
      return CatalogGroup.newBuilder().setId(id).addAllMembers(nodes).addAllMembers(others).build();
    }
  }

  /**
   * Waits until the replicas that may be open are no majority, and up to a lease until all running
   * nodes know the end. These then offer no further messages to the group: Rule O14.
   *
   * @param hasStopped whether a node that no other one hears has stopped
   */
  private CompletableFuture<Void> awaitEnd(EndedGroup group, IntPredicate hasStopped) {
    Ending ending = new Ending(group, hasStopped);
    view.loop().execute(ending::look);
    return ending.done;
  }

  /** The wait for the end of a group that this node's copy of the catalog has removed. */
  private final class Ending {
    private final EndedGroup group;
    private final IntPredicate hasStopped;
    private final long catalogInstance = view.catalogUpTo();
    private final long began = view.now();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long pauseNanos = FIRST_PAUSE_NANOS;

    Ending(EndedGroup group, IntPredicate hasStopped) {
      this.group = group;
      this.hasStopped = hasStopped;
    }

    void look() {
      var _ = surveys.of(List.of(group.surveyed(view.runningIds()))).whenComplete(this::judge);
    }

    private void judge(Sightings seen, @Nullable Throwable failure) {
      String obstacle =
          failure != null
              ? ExceptionText.rawMessage(Throwables.getRootCause(failure))
              : obstacle(seen);
      if (obstacle == null) {
        done.complete(null);
      } else if (surveys.isStopped() || view.now() - began > CatalogAccess.TIMEOUT.toNanos()) {
        done.completeExceptionally(
            new NodeException(
                Status.TIMEOUT,
                String.format(
                    "the catalog has ended group %s (\"%s\"), but that group may still answer"
                        + " requests: %s",
                    group.id(), group.name(), obstacle)));
      } else {
        var _ = surveys.pause(pauseNanos).thenRun(this::look);
        pauseNanos = Math.min(2 * pauseNanos, view.leaseNanos() / 8);
      }
    }

    private @Nullable String obstacle(Sightings seen) {
      Set<Integer> open = new TreeSet<>(group.nodes());
      open.addAll(seen.holders(group.id()));
      open.removeIf(node ->
          seen.runs(node)
              ? seen.hasEnded(node, group.id(), catalogInstance)
              : hasStopped.test(node));
      boolean isPatient =
          view.now() - began < view.leaseNanos()
              && Stream.concat(open.stream(), view.runningIds().stream())
                  .anyMatch(
                      node -> seen.runs(node) && !seen.hasEnded(node, group.id(), catalogInstance));
      return isPatient || open.size() >= group.majority()
          ? "the nodes "
              + view.labels().ofNodes(open)
              + " have not closed their replicas. If they are switched off for good, nothing is"
              + " left to do"
          : null;
    }
  }
}

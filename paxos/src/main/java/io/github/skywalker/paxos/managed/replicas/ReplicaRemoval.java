package io.github.skywalker.paxos.managed.replicas;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.collect.Sets;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.paxos.controllers.health.Warnings;
import io.github.skywalker.paxos.group.copy.SetAside;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.HostedGroups;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.KeptReplica;
import io.github.skywalker.util.Invariant;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes replicas from this node, and lets their types delete the files of the machines. A replica
 * that has ended, or is newer than the copy that a recovery has made, is set aside before. Its
 * machines keep their files until an operator deletes its directory. Rules G11, G12.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
public final class ReplicaRemoval {

  private static final Logger log = LoggerFactory.getLogger(ReplicaRemoval.class);

  private final ClusterView view;
  private final HostedGroups groups;
  private final SetAside setAside;

  /** The groups that have a directory. Thread: any. */
  private final SortedSet<Integer> kept = new ConcurrentSkipListSet<>();

  /** The groups for which the last call of a type has failed. Thread: any. */
  private final Set<Integer> uncleaned = new ConcurrentSkipListSet<>();

  private @Nullable Long listedAt;

  public ReplicaRemoval(ClusterView view, HostedGroups groups) {
    this.view = view;
    this.groups = groups;
    this.setAside = new SetAside(view.resources());
  }

  /** Returns the groups whose directories an operator has deleted since the last call. */
  Set<Integer> findReleased(long now) throws IOException {
    if (listedAt != null && (kept.isEmpty() || now - listedAt < view.leaseNanos())) {
      return Set.of();
    }
    Set<Integer> released = new TreeSet<>(kept);
    Set<Integer> present = setAside.groups();
    listedAt = now;
    released.removeAll(present);
    kept.removeAll(released);
    kept.addAll(present);
    return Collections.unmodifiableSet(released);
  }

  /** Returns the groups whose types may still have files, although their replicas are removed. */
  Set<Integer> withFiles() {
    return Sets.union(kept, uncleaned);
  }

  /** Whether a replica of a group is set aside. Thread: any. */
  boolean keeps(int group) {
    return kept.contains(group);
  }

  /** Adds the replicas that are set aside. Thread: any. */
  public void addWarnings(Warnings found) {
    kept.forEach(group ->
        found.add(
            String.format(
                "a replica that has failed, or is newer than its recovered group, is set aside in"
                    + " %s. Inspect the directory with the id of the group, and then delete it",
                setAside.directory()),
            group));
  }

  /**
   * Removes the replica of a deleted group.
   *
   * @param copied the replica that a recovery of the group has copied; null if there is none
   */
  CompletableFuture<Void> delete(int group, @Nullable KeptReplica copied) {
    if (copied == null || copied.getNode() == view.self()) {
      return delete(group);
    }
    return groups
        .close(group)
        .thenCompose(closed -> groups.lastInstance(group))
        .thenCompose(last ->
            last > copied.getUpTo()
                ? setAside(
                    group,
                    String.format(
                        "it has instances up to %s, and the recovery is known to have copied only"
                            + " %s",
                        last, copied.getUpTo()))
                : delete(group));
  }

  private CompletableFuture<Void> delete(int group) {
    Invariant.check(group != Catalog.GROUP, "The replica of the catalog is deleted");
    return groups.delete(group).thenCompose(deleted -> cleanUp(group));
  }

  /** Removes a replica that has left its group, if the members no longer need it. */
  CompletableFuture<Void> removeFollower(int group, Decision known) {
    return groups
        .removeFollower(group, known)
        .thenCompose(
            isRemoved -> isRemoved ? cleanUp(group) : CompletableFuture.completedFuture(null));
  }

  /** Copies a replica into a directory of its own, and then removes it from the log. */
  CompletableFuture<Void> setAside(int group, String why) {
    Executor files = view.resources().loops().ofCheckpoints(group);
    return groups
        .close(group)
        .thenCompose(closed -> Completions.run(files, () -> write(group, why)))
        .thenCompose(written -> delete(group));
  }

  private void write(int group, String why) throws IOException {
    setAside.write(group);
    kept.addAll(setAside.groups());
    if (keeps(group)) {
      log.warn(
          "Group {}: the replica is set aside in {}, because {}.",
          view.labels().ofGroup(group),
          setAside.directory(),
          why);
    }
  }

  /** Lets the types delete the files of a group that has no replica here. */
  CompletableFuture<Void> cleanUp(int group) {
    return CompletableFuture.runAsync(
        () -> tellTypes(group), view.resources().loops().ofOpening(group));
  }

  /**
   * Tells all types, since the catalog no longer names the type of a deleted group. Thread: the
   * loop that opens the group.
   */
  void tellTypes(int group) {
    if (keeps(group)) {
      return;
    }
    uncleaned.remove(group);
    for (Map.Entry<String, GroupType> type : view.options().groupTypes().entrySet()) {
      try {
        type.getValue().removed(group);
      } catch (Exception failed) {
        uncleaned.add(group);
        log.error(
            "Group {}: the type {} has failed to clean up after the removal.",
            view.labels().ofGroup(group),
            type.getKey(),
            printable(failed));
      }
    }
  }
}

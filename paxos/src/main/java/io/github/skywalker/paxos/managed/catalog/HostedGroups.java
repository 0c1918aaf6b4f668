package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.services.CatalogFacts;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.proto.LoggedVotes;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The groups of a node, as the managed layer opens and removes them. Thread: any. */
public interface HostedGroups {
  /** Returns a group; null if it is not open, or the node is being closed. */
  @Nullable Group getUnlessClosed(int group);

  /** Returns the ids of the groups that are open, or that the log contains. */
  SortedSet<Integer> present();

  /** Whether a group is among those of {@link #present}. */
  boolean contains(int group);

  /**
   * Opens a group, also one that was removed from this node before.
   *
   * @param options creates the options, on a thread that may block
   * @param cleanUp runs before that if the group was removed, to delete the files of its machines
   * @param isCopy whether the log of the group may hold entries that this process has proposed in
   *     another group
   */
  CompletableFuture<Void> openManaged(
      int group, Callable<GroupOptions> options, Runnable cleanUp, boolean isCopy);

  /**
   * Writes a group that is not open with the state and the votes of another group of this node,
   * which it closes first. Does nothing if that was done before.
   */
  CompletableFuture<Void> copy(int from, int group, Membership founding, OtherVotes others);

  /** Fetches the votes of the other nodes after an instance, as the pieces of each node. */
  interface OtherVotes {
    CompletableFuture<List<List<LoggedVotes>>> after(long instance);
  }

  /** Returns the next values and votes in the log of a group; none if they cannot be trusted. */
  CompletableFuture<LoggedVotes> votes(int group, long after);

  /** Gives all groups access to the catalog. Called once, before a managed group is opened. */
  void use(CatalogFacts facts);

  /** Closes a group if it is open, and keeps its log and its checkpoints. */
  CompletableFuture<Void> close(int group);

  /**
   * Returns the last instance that {@link #copy} would copy from a closed group; 0 if it is
   * unusable.
   */
  CompletableFuture<Long> copyableUpTo(int group);

  /** Returns the highest instance for which a closed group has a value, a vote or a checkpoint. */
  CompletableFuture<Long> lastInstance(int group);

  /** Replaces the catalog, which is not open, by one that begins with an image. */
  CompletableFuture<Void> replaceCatalog(Membership founding, String file, byte[] image);

  /**
   * Removes a group if its members no longer need this node. Returns whether it was removed.
   *
   * @param known the last decision before the members were asked. A later one may name this state.
   */
  CompletableFuture<Boolean> removeFollower(int group, Decision known);

  /** Removes a group that was deleted, whether it is open or not. */
  CompletableFuture<Void> delete(int group);
}

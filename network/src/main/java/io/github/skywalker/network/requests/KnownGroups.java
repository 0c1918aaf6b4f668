package io.github.skywalker.network.requests;

import io.github.skywalker.api.GroupOptions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The groups in a node's copy of the catalog, which may be out of date. The defaults describe an
 * empty copy. Thread: any.
 */
public interface KnownGroups {
  /** The result of {@link #idOf} for an unknown name. */
  int NO_ID = -1;

  /** The groups of a client, which has no copy. Its sessions use names. */
  KnownGroups NONE =
      new KnownGroups() {
        @Override
        public boolean isReady(GroupKey group) {
          return true;
        }
      };

  /** Returns the key with the id of a group, if that is known. */
  default GroupKey resolve(GroupKey group) {
    int id = group.hasId() ? NO_ID : idOf(group.name());
    return id == NO_ID ? group : GroupKey.of(id);
  }

  /**
   * Whether a result of {@link #resolve} is the only key of its group, so that a session may use
   * it.
   */
  default boolean isReady(GroupKey group) {
    return group.hasId() && (knows(group.id()) || optionsOf(group.id()) != null);
  }

  /** Returns the id of the group with a name, or {@link #NO_ID}. */
  default int idOf(String name) {
    return NO_ID;
  }

  /**
   * Like {@link #idOf}, but also while the copy is so old that the id may belong to a former group
   * of that name.
   */
  default int lastIdOf(String name) {
    return NO_ID;
  }

  /** Returns the name of a group; null if the copy has no group with this id. */
  default @Nullable String nameOf(int id) {
    return null;
  }

  /** Whether the copy has a group, or knows that it was deleted. */
  default boolean knows(int id) {
    return false;
  }

  /** Whether the copy knows that the children of a shard have replaced it. */
  default boolean isSplit(GroupKey group) {
    return false;
  }

  /** Returns the options of this node's replica of a group; null if it has none. */
  default @Nullable GroupOptions optionsOf(int id) {
    return null;
  }

  /**
   * Completes when the copy contains all groups that were created before the call. The message of a
   * failure is for users.
   */
  default CompletableFuture<?> catchUp() {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns the detail of the result of a proposal to a group that does not exist. */
  default String describeAbsent(GroupKey group) {
    return "the cluster has no " + group;
  }
}

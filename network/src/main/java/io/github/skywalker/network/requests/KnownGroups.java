package io.github.skywalker.network.requests;

import io.github.skywalker.api.GroupOptions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The groups in a node's copy of the catalog, which may be out of date. Thread: any. */
public interface KnownGroups {
  /** The result of {@link #idOf} for an unknown name. */
  int NO_ID = -1;

  /** Returns the id of the group with a name, or {@link #NO_ID}. */
  int idOf(String name);

  /**
   * Like {@link #idOf}, but also while the copy is so old that the id may belong to a former group
   * of that name.
   */
  int lastIdOf(String name);

  /** Returns the name of a group; null if the copy has no group with this id. */
  @Nullable String nameOf(int id);

  /** Whether the copy has a group, or knows that it was deleted. */
  boolean knows(int id);

  /** Returns the options of this node's replica of a group; null if it has none. */
  @Nullable GroupOptions optionsOf(int id);

  /**
   * Completes when the copy contains all groups that were created before the call. The message of a
   * failure is for users.
   */
  CompletableFuture<?> catchUp();

  /** Returns the detail of the result of a proposal to a group that does not exist. */
  String describeAbsent(GroupKey group);
}

package io.github.skywalker.api;

import java.util.Optional;
import java.util.Set;

/**
 * Receives the events of a subscription, one call at a time. A call may block, and then delays only
 * this subscription. An exception ends the subscription.
 */
@FunctionalInterface
public interface FeedListener {
  /** Called for each event, in the order of its group. */
  void onEvent(FeedEvent event) throws Exception;

  /**
   * Called when all selected events of a group up to a position were passed on: at the start, and
   * after each batch. The position also moves past events with other prefixes. Store or {@linkplain
   * GroupFeed#commit commit} it here.
   */
  default void onProgress(String group, FeedPosition position) throws Exception {}

  /**
   * Called between the events if an operator has set the rows of one key back, with {@code
   * restore-key}. No events describe these changes. Read the rows of that key again.
   *
   * <p>Default: returns false. {@link #onError} then gets {@code HISTORY_CHANGED}, unless the
   * prefix of the subscription selects no event whose key begins with the restored key.
   *
   * @param restore has the restored key, as {@link Shard#indexOf} takes it, and no value
   * @return whether the listener has taken care of the key, so that the events can continue
   */
  default boolean onRestored(FeedEvent restore) throws Exception {
    return false;
  }

  /**
   * Called in a subscription to a type when one of its groups was deleted, with its unread events.
   * A named consumer also gets the deletions from the time when it was down, at least once, and
   * before the events of a new group with that name. In a restored cluster, any named consumer also
   * gets this call before its first start in a new group, because a lost group may have had the
   * name.
   */
  default void onDeleted(String group) throws Exception {}

  /**
   * Called when one group cannot be followed, with {@code FELL_BEHIND}, {@code HISTORY_CHANGED} or
   * {@code REFUSED}. The other groups of a type continue. Default: throws the error, which ends the
   * whole subscription.
   *
   * @return the position after which the group continues, usually that of a {@linkplain
   *     GroupFeed#query query}; a named consumer commits it. Empty leaves the group out, and ends a
   *     subscription to a single group with the error.
   */
  default Optional<FeedPosition> onError(FeedException error) throws Exception {
    throw error;
  }

  /**
   * Called at the start of a named consumer of a type if groups may have disappeared without {@link
   * #onDeleted}, as after a restore. Discard the data of all other groups than the given ones.
   * Default: throws a {@link FeedException} with {@code HISTORY_CHANGED}, which ends this
   * subscription. The next one continues in either case.
   *
   * <p>If a policy lets the client follow only some groups, the call comes at each later start too,
   * and that exception ends nothing.
   *
   * @param present the names of the groups that exist
   */
  default void onUnknownDeletions(Set<String> present) throws Exception {
    throw new FeedException(
        FeedException.Reason.HISTORY_CHANGED,
        "",
        "The subscription has ended: the cluster was restored, or too many groups were deleted."
            + " Discard the data of the groups that no longer exist, and subscribe again");
  }
}

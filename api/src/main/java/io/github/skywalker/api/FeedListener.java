package io.github.skywalker.api;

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
   * Called in a subscription to a type when one of its groups was deleted, with its unread events.
   */
  default void onDeleted(String group) throws Exception {}
}

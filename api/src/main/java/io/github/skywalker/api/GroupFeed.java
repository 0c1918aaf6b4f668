package io.github.skywalker.api;

import java.util.concurrent.CompletableFuture;

/**
 * The feed of one group. The futures are completed like those of queries, and fail with {@link
 * NodeException}. Each call can be repeated after any failure.
 */
public interface GroupFeed extends Feed {
  /** The most named consumers of a group. */
  int MAX_CONSUMERS = 100;

  /**
   * The answer to a query.
   *
   * @param position the answer reflects the events up to this position, and no later one
   */
  record Answer(byte[] value, FeedPosition position) {}

  /** Begins after a position. */
  Feed after(FeedPosition position);

  /**
   * Like {@link Node#query}, to the machine that has the feed. Follow {@link #after(FeedPosition)}
   * its position to miss no change.
   */
  CompletableFuture<Answer> query(byte[] question, ReadConsistency consistency);

  /** Returns the state of the feed, with all that was acknowledged before the call. */
  CompletableFuture<FeedStatus> status();

  /**
   * Stores the position of a named consumer in the group, unless it has a later one. The group
   * holds the later events back, up to {@link FeedOptions#heldBytes}. Fails with {@link
   * Status#CONFLICT} if the position is beyond the end of the feed, or there would be more than
   * {@link #MAX_CONSUMERS}. It also fails so while this node or client has a subscription of the
   * consumer that a newer one has replaced.
   *
   * @throws IllegalArgumentException if the name is invalid; see {@link Catalog#checkName}
   */
  CompletableFuture<Void> commit(String consumer, FeedPosition position);

  /** Removes a named consumer, if it exists. Its subscriptions continue. */
  CompletableFuture<Void> removeConsumer(String consumer);

  /**
   * Deletes the events up to a position on all replicas, except those that a named consumer has not
   * committed. Events are deleted in files of up to 4 MiB, so some before the position may stay. A
   * subscriber without a name that still needs deleted events falls behind. Fails with {@link
   * Status#CONFLICT} for a position of another history.
   */
  CompletableFuture<Void> trim(FeedPosition upTo);
}

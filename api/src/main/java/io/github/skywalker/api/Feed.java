package io.github.skywalker.api;

import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * The events of one group, or of all groups of a type. Each subscriber gets the events of a group
 * in order, without gaps or repetitions, or else a {@link FeedException}. A subscription waits for
 * as long as its group is unavailable.
 *
 * <p>By default, a subscription begins after the newest event, at a moment shortly after the call.
 * A group that is created later is followed from its first event.
 *
 * <p>About 1 MiB of events waits in the process of a slow subscriber. On a node, the subscriptions
 * of all clients can take {@link NodeOptions#maxPendingBytes}: about 400 bytes and the prefix for
 * each followed group. Further ones use other replicas or wait, and the node warns once.
 *
 * <p>Immutable: the methods that return a feed return a copy. Thread: any. No method blocks.
 * Programs do not implement this interface; later versions add methods.
 */
public interface Feed extends Flow.Publisher<FeedEvent> {
  /** The most bytes in a prefix. */
  int MAX_PREFIX_BYTES = 1_024;

  /**
   * Selects the events whose keys begin with these bytes.
   *
   * @throws IllegalArgumentException above {@link #MAX_PREFIX_BYTES}
   */
  Feed withPrefix(byte[] prefix);

  /** Begins with the oldest event that is kept. */
  Feed fromOldest();

  /**
   * Begins after these positions, by {@link FeedEvent#group}. Other groups begin at {@link
   * FeedPosition#START}.
   */
  Feed after(Map<String, FeedPosition> positions);

  /**
   * Begins after the position that a named consumer has {@linkplain GroupFeed#commit committed}. A
   * new consumer is stored in each group at {@link FeedPosition#START}. If a group has deleted
   * events by then, the subscription ends with {@link FeedException.Reason#FELL_BEHIND}. To begin
   * later, commit that position first. A group that was restored or recovered, or whose name the
   * consumer has followed in a former group, gives {@link FeedException.Reason#HISTORY_CHANGED}
   * until the next commit. A newer subscription with this name ends this one with {@link
   * FeedException.Reason#REPLACED}.
   *
   * <p>If a consumer follows a type, groups that are created later also keep their events for it,
   * until it is removed from all groups. A restore can lose the consumer itself, so a new consumer
   * also gets the notices of a restore or recovery. These have limits:
   *
   * <ul>
   *   <li>A restored cluster cannot tell a new group from one with the name of a lost group, so it
   *       only calls {@link FeedListener#onDeleted}, also for the consumer of one group. A cluster
   *       that is founded again knows nothing of former groups. To be independent of both, store
   *       the positions with the data, and subscribe {@link #after} them.
   *   <li>The catalog keeps 20,000 deletions for consumers that are down. Beyond that, a consumer
   *       of a type gets {@link FeedListener#onUnknownDeletions}, and a new group with such a name
   *       gives {@code HISTORY_CHANGED}. Rarely, another new group does too. So remove unused
   *       consumers.
   *   <li>If a {@link ClientPolicy} lets a client follow only some groups of the type, a new group
   *       keeps no events for its consumer until the client has seen that group. Keep events for
   *       longer than the consumer is down, or grant {@link ClientPolicy#ALL_GROUPS}.
   *   <li>In a static group without a master, a consumer does not notice a recovery from nodes that
   *       have neither a checkpoint of the group nor a position of the consumer in format 9.
   * </ul>
   *
   * @throws IllegalArgumentException if the name is invalid; see {@link Catalog#checkName}
   */
  Feed forConsumer(String name);

  /**
   * Calls subscribers on this executor. It is called by a thread that serves the network, so it
   * must not block that thread. Default: daemon threads, whose number grows while subscribers
   * block.
   */
  Feed deliverOn(Executor executor);

  /** Subscribes a listener. */
  FeedSubscription listen(FeedListener listener);

  /**
   * Keeps a copy of the state of each group. It reads the state in pages while it follows the
   * events, so writers do not pause. If a group falls behind or has another history, only its copy
   * is cleared and read again. The subscription has started when all first copies are complete. A
   * first position that this feed names has no effect.
   */
  FeedSubscription mirror(Mirror mirror);
}

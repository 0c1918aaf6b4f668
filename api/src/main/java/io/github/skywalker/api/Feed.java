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

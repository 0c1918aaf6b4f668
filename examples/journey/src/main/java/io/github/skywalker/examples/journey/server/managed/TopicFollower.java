package io.github.skywalker.examples.journey.server.managed;

import com.google.common.base.Throwables;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.examples.journey.store.EventBatch;
import io.github.skywalker.examples.journey.store.EventTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes to one topic in the feed of a group while clients of this server need it. At other
 * times its position follows the status of the group. So a subscription begins before the first
 * command of the client that has caused it. Thread: any.
 */
final class TopicFollower implements FeedListener {

  /** A subscription outlasts its clients by this time, because a worker soon blocks again. */
  static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long REACH_SECONDS = 5;

  private enum Phase {
    IDLE,
    FOLLOWING,
    /** The subscription has ended without a loss. It is repeated after the next status. */
    INTERRUPTED,
    /** Events are missing. The next status gives the position to continue from. */
    BEHIND,
    CLOSED
  }

  private record Goal(FeedPosition end, long lastBatch, CompletableFuture<Void> reached) {}

  private final GroupFeed feed;
  private final EventTopic topic;
  private final EventDelivery delivery;

  /* Guarded by this object. */

  private final List<Goal> awaited = new ArrayList<>();
  private Phase phase = Phase.IDLE;
  private FeedPosition position = FeedPosition.START;

  /** All batches up to this {@link EventBatch#upTo} are delivered or skipped. */
  private long delivered;

  private EventBatch.Reader pieces = new EventBatch.Reader();
  private @Nullable FeedSubscription subscription;
  private long wantedNanos;

  TopicFollower(GroupFeed feed, EventTopic topic, EventDelivery delivery) {
    this.feed = feed;
    this.topic = topic;
    this.delivery = delivery;
  }

  /** Begins or ends the subscription, according to the present clients. */
  synchronized void adapt(long now) {
    if (delivery.isWanted(topic) || !awaited.isEmpty()) {
      wantedNanos = now;
      if (phase == Phase.IDLE) {
        subscribe();
      }
    } else if (phase == Phase.FOLLOWING && now - wantedNanos > LINGER_NANOS) {
      unsubscribe(Phase.IDLE);
    }
  }

  /** Whether the subscription has ended, and continues only after {@link #reported}. */
  synchronized boolean needsStatus() {
    return phase == Phase.INTERRUPTED || phase == Phase.BEHIND;
  }

  private void subscribe() {
    // EventPolling delivers the events of the commands before the feed.
    FeedPosition first = position.number() == 0 ? FeedPosition.BEFORE_EVENTS : position;
    FeedSubscription added = feed.after(first).withPrefix(topic.prefix()).listen(this);
    phase = Phase.FOLLOWING;
    subscription = added;
    var _ = added.ended().whenComplete((nothing, failure) -> ended(added, failure));
  }

  /** Takes the end of a subscription. The library has logged its failure. */
  private synchronized void ended(FeedSubscription which, @Nullable Throwable failure) {
    if (failure != null && which.equals(subscription)) {
      boolean losesEvents =
          !(Throwables.getRootCause(failure) instanceof FeedException end)
              || end.reason() == FeedException.Reason.FELL_BEHIND
              || end.reason() == FeedException.Reason.HISTORY_CHANGED;
      unsubscribe(losesEvents ? Phase.BEHIND : Phase.INTERRUPTED);
    }
  }

  /**
   * Ignores an event that is passed already, because a closed subscription can make a last call.
   */
  @Override
  public synchronized void onEvent(FeedEvent event) {
    if (event.position().number() > position.number()) {
      EventBatch batch = pieces.add(event.key(), event.value());
      if (batch != null && batch.upTo() > delivered) {
        delivery.deliver(topic, batch);
        delivered = batch.upTo();
      }
      onProgress(event.group(), event.position());
    }
  }

  /**
   * Takes a batch from the replica on this server. If earlier batches are missing, the feed
   * delivers it after them.
   *
   * @param previous the topic has no batch between this position and that one
   */
  synchronized void offer(long previous, EventBatch batch) {
    if (phase == Phase.CLOSED || batch.upTo() <= delivered) {
      return;
    }
    if (!delivery.isWanted(topic)) {
      delivery.skip(topic, batch.upTo());
    } else if (previous <= delivered) {
      delivery.deliver(topic, batch);
    } else {
      return;
    }
    delivered = batch.upTo();
    if (!awaited.isEmpty()) {
      completeGoals();
    }
  }

  @Override
  public synchronized void onProgress(String group, FeedPosition reached) {
    if (reached.number() > position.number()) {
      position = reached;
      completeGoals();
    }
  }

  private void unsubscribe(Phase next) {
    phase = next;
    if (subscription != null) {
      subscription.close();
      subscription = null;
    }
  }

  /**
   * Takes the end of the feed from a status, which may be old.
   *
   * @param upTo the same moment as a position of {@link EventBatch}
   */
  synchronized void reported(FeedPosition end, long upTo) {
    if (phase == Phase.FOLLOWING || phase == Phase.CLOSED || end.number() < position.number()) {
      return;
    }
    if (phase == Phase.BEHIND && upTo > delivered) {
      delivery.lost(topic, upTo);
    }
    if (phase == Phase.BEHIND || !delivery.isWanted(topic)) {
      pieces = new EventBatch.Reader();
      if (upTo > delivered) {
        delivery.skip(topic, upTo);
        delivered = upTo;
      }
      position = end;
      completeGoals();
    }
    phase = Phase.IDLE;
  }

  private void completeGoals() {
    for (Goal goal : List.copyOf(awaited)) {
      if (goal.end().number() <= position.number()) {
        delivered = Math.max(delivered, goal.lastBatch());
      }
      if (goal.lastBatch() <= delivered || phase == Phase.CLOSED) {
        goal.reached().complete(null);
      }
    }
    awaited.removeIf(goal -> goal.reached().isDone());
  }

  /**
   * Completes when the events up to a position are delivered or skipped. Fails after some seconds.
   * Dependent actions can run with the lock of this object.
   *
   * @param lastBatch the topic has no batch between this {@link EventBatch#upTo} and the position.
   *     A subscription passes the events of other topics only once a second.
   */
  synchronized CompletableFuture<Void> reach(FeedPosition end, long lastBatch) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    awaited.add(new Goal(end, lastBatch, reached));
    completeGoals();
    return reached.orTimeout(REACH_SECONDS, TimeUnit.SECONDS);
  }

  synchronized void close() {
    unsubscribe(Phase.CLOSED);
    completeGoals();
  }
}

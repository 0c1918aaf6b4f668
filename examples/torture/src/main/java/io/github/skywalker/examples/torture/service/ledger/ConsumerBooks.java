package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The events that a named consumer has received from one tenant and committed there, over all its
 * subscriptions. Thread: any.
 */
final class ConsumerBooks {
  private final String subject;

  /** The received events after the last acknowledged commit, which may arrive again. */
  private final NavigableMap<Long, FeedPosition> open = new TreeMap<>();

  /** The highest number in an acknowledged commit. */
  private long acknowledged;

  /** The highest number in any commit. */
  private long offered;

  /** The value of {@link #acknowledged} when the present subscription was made. */
  private long leastStart;

  /** The position of the present subscription; null before its first call. */
  private @Nullable FeedPosition position;

  /** Begins the books of a consumer that has committed the position before the first event. */
  ConsumerBooks(String consumer, String tenant) {
    this.subject = "the consumer " + consumer + " of " + tenant;
  }

  synchronized void subscribe() {
    leastStart = acknowledged;
    position = null;
    open.headMap(acknowledged, true).clear();
  }

  /** Requires that an event is the next one, and equals an earlier delivery. */
  synchronized void receive(FeedPosition event) {
    requireAt(event.number() - 1, "event " + event);
    FeedPosition earlier = open.put(event.number(), event);
    if (earlier != null && !earlier.equals(event)) {
      throw new BrokenCluster(subject + " has got event " + earlier + ", and now " + event);
    }
    position = event;
  }

  /** Records the progress of the subscription, which the consumer then commits. */
  synchronized void offer(FeedPosition progress) {
    requireAt(progress.number(), "the progress " + progress);
    position = progress;
    offered = Math.max(offered, progress.number());
  }

  private void requireAt(long number, String call) {
    if (position != null && number != position.number()) {
      throw new BrokenCluster(subject + " has got " + call + " after " + position);
    }
    if (position == null && (number < leastStart || number > offered)) {
      throw new BrokenCluster(
          "%s has committed %d to %d, but continues with %s"
              .formatted(subject, leastStart, offered, call));
    }
  }

  synchronized void acknowledge(FeedPosition committed) {
    acknowledged = Math.max(acknowledged, committed.number());
  }

  synchronized long acknowledged() {
    return acknowledged;
  }
}

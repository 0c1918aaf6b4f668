package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.store.EventBatch;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.GroupEvents;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.ReplicaStatus;
import io.github.skywalker.examples.journey.store.RoutedProposal;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the events of a group below {@link ManagedReplica#FEED_VERSION} with its status, as release
 * 0.3.0 does. A group has that version until the upgrade is finalized, and a new group until all
 * its members run. The polling ends for good with the first event in the feed. Guarded by its
 * {@link GroupWatch}.
 */
final class UpgradePolling {

  private static final Logger log = LoggerFactory.getLogger(UpgradePolling.class);

  /** The first format of the library that has feeds. */
  private static final int FEED_FORMAT = 4;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Node node;
  private final int id;
  private final EventDelivery delivery;
  private long probedNanos = System.nanoTime() - PROBE_NANOS;
  private volatile boolean hasSeenFeed;
  private volatile boolean hasEnded;

  UpgradePolling(Node node, int id, EventDelivery delivery) {
    this.node = node;
    this.id = id;
    this.delivery = delivery;
  }

  /** Thread: any. */
  boolean hasEnded() {
    return hasEnded;
  }

  /** Like {@link GroupFeed#query}, also for a group that has no feed yet. Thread: any. */
  CompletableFuture<GroupFeed.Answer> query(
      GroupFeed feed, byte[] question, ReadConsistency consistency) {
    if (hasSeenFeed) {
      return feed.query(question, consistency);
    }
    return node.query(id, question, consistency)
        .thenCompose(
            value -> {
              if (!ReplicaStatus.decode(value).hasFeed()) {
                return CompletableFuture.completedFuture(
                    new GroupFeed.Answer(value, FeedPosition.START));
              }
              hasSeenFeed = true;
              return feed.query(question, consistency);
            });
  }

  /** Returns the events that a question must ask for. */
  Set<GroupEvents.Kind> kinds() {
    Set<GroupEvents.Kind> kinds = EnumSet.noneOf(GroupEvents.Kind.class);
    for (EventTopic topic : EventTopic.values()) {
      if (!hasEnded && delivery.isWanted(topic)) {
        Arrays.stream(GroupEvents.Kind.values()).filter(topic::includes).forEach(kinds::add);
      }
    }
    return kinds;
  }

  /** Returns whether the group must be asked again. */
  boolean tick(long now, long askedNanos) {
    if (kinds().isEmpty()) {
      return false;
    }
    if (now - probedNanos >= PROBE_NANOS && node.formats().enabled() >= FEED_FORMAT) {
      probedNanos = now;
      // A group without writes needs this empty value to emit its first event.
      node.propose(
          id,
          RoutedProposal.encode(List.of()),
          ProposeOptions.DEFAULT.withRequiredVersion(ManagedReplica.FEED_VERSION),
          result -> log.debug("The start of the feed of group {} has the result {}", id, result));
    }
    return now - askedNanos >= PAUSE_NANOS;
  }

  /** Delivers the events of an answer that follow a position. */
  void received(GroupEvents answer, long delivered, FeedPosition endOfFeed) {
    boolean hasFeed = endOfFeed.number() > 0;
    for (EventTopic topic : EventTopic.values()) {
      long keptAfter = topic == EventTopic.MESSAGES ? answer.messagesAfter() : answer.keysAfter();
      if (keptAfter > delivered) {
        delivery.lost(topic, keptAfter);
      }
      List<GroupEvents.Event> events =
          answer.events().stream()
              .filter(event -> event.position() > delivered && topic.includes(event.kind()))
              .toList();
      // The feed can have events before the end of the answer.
      delivery.deliver(topic, new EventBatch(hasFeed ? 0 : answer.upTo(), true, events));
    }
    hasEnded = hasFeed && !answer.isPartial();
  }
}

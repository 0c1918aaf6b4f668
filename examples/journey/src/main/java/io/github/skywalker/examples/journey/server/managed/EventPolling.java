package io.github.skywalker.examples.journey.server.managed;

import static java.util.concurrent.CompletableFuture.completedFuture;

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
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the events of a group without a feed, while clients wait for them. A group is below {@link
 * ManagedReplica#FEED_VERSION} until all its members run with {@code --join}: during a conversion,
 * after its creation, and after the first start on the data of version 0.3.0. The polling ends for
 * good with the first event in the feed. Thread: any.
 */
final class EventPolling {

  private static final Logger log = LoggerFactory.getLogger(EventPolling.class);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Node node;
  private final int id;
  private final EventDelivery delivery;
  private final Function<Set<GroupEvents.Kind>, byte[]> questions;
  private volatile boolean hasEnded;

  /** The events up to this position are delivered. Guarded by {@code this}. */
  private long delivered;

  /* Thread: the monitor of the cluster. */

  private long polledNanos = System.nanoTime() - PAUSE_NANOS;
  private long probedNanos = System.nanoTime() - PROBE_NANOS;

  EventPolling(
      Node node,
      int id,
      EventDelivery delivery,
      Function<Set<GroupEvents.Kind>, byte[]> questions) {
    this.node = node;
    this.id = id;
    this.delivery = delivery;
    this.questions = questions;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /** Returns whether the next poll is due. Thread: the monitor of the cluster. */
  boolean tick(long now) {
    if (now - polledNanos < PAUSE_NANOS || wantedKinds().isEmpty()) {
      return false;
    }
    polledNanos = now;
    if (now - probedNanos >= PROBE_NANOS) {
      probedNanos = now;
      // A group without writes needs this empty value to emit its first event.
      node.propose(
          id,
          RoutedProposal.encode(List.of()),
          ProposeOptions.DEFAULT.withRequiredVersion(ManagedReplica.FEED_VERSION),
          result -> log.debug("The start of the feed of group {} has the result {}", id, result));
    }
    return true;
  }

  /** Asks a group that may have no feed for its status, and delivers the events in the answer. */
  CompletableFuture<ReplicaStatus> ask(ReadConsistency consistency) {
    Set<GroupEvents.Kind> kinds = wantedKinds();
    byte[] question = questions.apply(kinds);
    return node.query(id, question, consistency)
        .thenApply(value -> ReplicaStatus.decode(new GroupFeed.Answer(value, FeedPosition.START)))
        .thenCompose(status ->
            status.hasFeed()
                ? node.feeds()
                    .group(id)
                    .query(question, consistency)
                    .thenApply(ReplicaStatus::decode)
                : completedFuture(status))
        .thenCompose(status -> deliver(status, kinds) ? completedFuture(status) : ask(consistency));
  }

  private Set<GroupEvents.Kind> wantedKinds() {
    Set<GroupEvents.Kind> kinds = EnumSet.noneOf(GroupEvents.Kind.class);
    for (EventTopic topic : EventTopic.values()) {
      if (delivery.isWanted(topic)) {
        Arrays.stream(GroupEvents.Kind.values()).filter(topic::includes).forEach(kinds::add);
      }
    }
    return kinds;
  }

  /** Returns false if a client has begun to wait for events that the question has omitted. */
  private synchronized boolean deliver(ReplicaStatus status, Set<GroupEvents.Kind> asked) {
    if (hasEnded) {
      return true;
    }
    if (!asked.containsAll(wantedKinds())) {
      return false;
    }
    GroupEvents answer = status.events();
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
      delivery.deliver(topic, new EventBatch(status.hasFeed() ? 0 : answer.upTo(), true, events));
    }
    delivered = Math.max(delivered, answer.upTo());
    hasEnded = status.hasFeed() && !answer.isPartial();
    return true;
  }
}

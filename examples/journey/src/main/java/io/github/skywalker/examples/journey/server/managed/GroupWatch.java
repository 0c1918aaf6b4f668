package io.github.skywalker.examples.journey.server.managed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.GroupFacts;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.EventBatch;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.GroupEvents;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.ReplicaStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one group for this server. The events that clients wait for come from its feed. The
 * slots, settings and statistics come with its status, which this class asks for after the log of
 * the group has grown. The heartbeats of the library show that growth. A replica on this server
 * supplies both earlier. Thread: any.
 */
final class GroupWatch {

  private static final Logger log = LoggerFactory.getLogger(GroupWatch.class);

  private final GroupFeed feed;
  private final int id;
  private final Audience audience;
  private final Runnable onSlotChange;
  private final EventDelivery delivery;
  private final TopicFollower messages;
  private final TopicFollower readyKeys;
  private final TopicFollower changes;
  private final List<TopicFollower> followers;
  private final EventPolling polling;
  private volatile GroupFacts facts = GroupFacts.NONE;
  private volatile @Nullable SlotState state;
  private volatile boolean isUrgent = true;

  /** The statistics up to this position are counted. Written with the lock of this object. */
  private volatile long counted;

  /** The last status from a majority includes the log up to this instance. */
  private volatile long knownUpTo = -1;

  /** Tracking clients have been told about all changes that heartbeats showed at this time. */
  private volatile long confirmedNanos = System.nanoTime();

  /** The instance of {@link #facts}. Guarded by {@code this}. */
  private long factsInstance;

  /* Thread: the monitor of the cluster. */

  private CompletableFuture<?> urgentQuestion = completedFuture(null);
  private CompletableFuture<?> refresh = completedFuture(null);
  private long urgentNanos = System.nanoTime();
  private long refreshNanos = System.nanoTime() - TimeUnit.MINUTES.toNanos(1);

  GroupWatch(
      Node node,
      int id,
      Audience audience,
      Consumer<GroupEvents.Event> publish,
      Runnable onSlotChange) {
    this.feed = node.feeds().group(id);
    this.id = id;
    this.audience = audience;
    this.onSlotChange = onSlotChange;
    this.delivery = new EventDelivery(audience, publish);
    this.polling = new EventPolling(node, id, delivery, this::question);
    this.messages = new TopicFollower(feed, EventTopic.MESSAGES, delivery);
    this.changes = new TopicFollower(feed, EventTopic.CHANGED_KEYS, delivery);
    this.readyKeys = new TopicFollower(feed, EventTopic.READY_KEYS, delivery);
    this.followers = List.of(messages, readyKeys, changes);
  }

  GroupFacts facts() {
    return facts;
  }

  @Nullable SlotState state() {
    return state;
  }

  boolean hasFeed() {
    return polling.hasEnded();
  }

  long confirmedNanos() {
    return confirmedNanos;
  }

  /** Makes the next {@link #tick} ask any replica. */
  void hurry() {
    isUrgent = true;
  }

  /**
   * Adapts the subscriptions, and asks the group if its status is old. Thread: the monitor of the
   * cluster.
   *
   * @param chosenUpTo the last instance that a replica has reported in its heartbeats
   * @param pauseNanos the least time between two questions that nobody waits for
   */
  void tick(long now, long chosenUpTo, long pauseNanos) {
    if (polling.hasEnded()) {
      followers.forEach(follower -> follower.adapt(now));
    } else if (polling.tick(now)) {
      hurry();
    }
    if (now - urgentNanos >= pauseNanos
        && followers.stream().anyMatch(TopicFollower::needsStatus)) {
      hurry();
    }
    if (isUrgent && urgentQuestion.isDone()) {
      isUrgent = false;
      urgentNanos = now;
      urgentQuestion = ask(ReadConsistency.LOCAL).whenComplete((status, why) -> logFailure(why));
    }

    boolean isCurrent = chosenUpTo == knownUpTo;
    if (isCurrent || !audience.wants(EventTopic.CHANGED_KEYS)) {
      confirmedNanos = now;
    }
    if (!isCurrent && refresh.isDone() && now - refreshNanos >= pauseNanos) {
      refreshNanos = now;
      refresh = refresh(now, chosenUpTo);
    }
  }

  /** Asks a majority, because a single replica may not have executed the instance yet. */
  private CompletableFuture<?> refresh(long now, long chosenUpTo) {
    return ask(ReadConsistency.LINEARIZABLE)
        .thenCompose(status ->
            audience.wants(EventTopic.CHANGED_KEYS)
                ? changes.reach(status.endOfFeed(), status.position()).thenApply(all -> status)
                : completedFuture(status))
        .whenComplete((status, failure) -> {
          if (failure != null) {
            logFailure(failure);
            hurry(); // A replica without a majority still knows slots and settings.
          } else if (!status.events().isPartial()) {
            knownUpTo = chosenUpTo;
            confirmedNanos = now;
          } else if (polling.hasEnded()) {
            confirmedNanos = now; // Only statistics are missing.
          }
        });
  }

  private void logFailure(@Nullable Throwable failure) {
    if (failure != null) {
      log.debug("Group {} has not reported its status", id, failure);
    }
  }

  /** Asks a majority. The result completes after the earlier messages and changes are delivered. */
  CompletableFuture<ReplicaStatus> catchUp() {
    return ask(ReadConsistency.LINEARIZABLE)
        .thenCompose(status ->
            CompletableFuture.allOf(
                    messages.reach(status.endOfFeed(), status.lastMessage()),
                    changes.reach(status.endOfFeed(), status.position()))
                .thenApply(reached -> status));
  }

  /** Asks the group for its status now. */
  CompletableFuture<ReplicaStatus> ask(ReadConsistency consistency) {
    CompletableFuture<ReplicaStatus> answer =
        polling.hasEnded()
            ? feed.query(question(Set.of()), consistency).thenApply(ReplicaStatus::decode)
            : polling.ask(consistency);
    return answer.thenApply(status -> {
      take(status);
      learn(status.slots());
      return status;
    });
  }

  private byte[] question(Set<GroupEvents.Kind> kinds) {
    SlotState known = state;
    return ReplicaStatus.question(
        known == null ? -1 : known.version(), counted, kinds, audience.server());
  }

  private synchronized void take(ReplicaStatus status) {
    take(status.instance(), status.facts());
    take(status.events());
    if (polling.hasEnded()) {
      followers.forEach(follower -> follower.reported(status.endOfFeed(), status.position()));
    }
  }

  private void take(long instance, GroupFacts reported) {
    if (factsInstance <= instance) {
      factsInstance = instance;
      facts = reported;
    }
  }

  private void take(GroupEvents events) {
    events.events().stream().filter(event -> event.position() > counted).forEach(this::count);
    counted = Math.max(counted, events.upTo());
    if (events.isPartial()) {
      hurry();
    }
  }

  /** See {@link ManagedReplica.Listener#emitted}. */
  void emitted(EventTopic topic, long previous, EventBatch batch) {
    if (polling.hasEnded()) {
      TopicFollower follower =
          switch (topic) {
            case MESSAGES -> messages;
            case READY_KEYS -> readyKeys;
            case CHANGED_KEYS -> changes;
          };
      follower.offer(previous, batch);
    }
  }

  /** Takes the status from the replica on this server, after an instance. */
  void executed(ManagedReplica replica, boolean hasStatistics) {
    synchronized (this) {
      take(replica.executedUpTo(), replica.facts());
      // A poll asks for all events after the counted statistics.
      if (hasStatistics && polling.hasEnded()) {
        take(replica.statistics(counted, audience.server()));
      }
    }
    learn(replica.slots());
  }

  private void count(GroupEvents.Event event) {
    if (event.kind() == GroupEvents.Kind.REPORT) {
      CommandReport.decode(event.message(), Proposal.ANONYMOUS, audience.statistics());
    } else if (event.kind() == GroupEvents.Kind.EXPIRED) {
      audience.expired(Longs.fromByteArray(event.message()));
    }
  }

  /** Tracks the keys that a client has read at a position. */
  void track(List<byte[]> keys, long reader, long position) {
    delivery.track(keys, reader, position);
  }

  /** Called when the group is deleted. Its last events may never arrive. */
  void end() {
    close();
    delivery.lost(EventTopic.CHANGED_KEYS, Long.MAX_VALUE);
    delivery.lost(EventTopic.READY_KEYS, Long.MAX_VALUE);
  }

  /** Ends the subscriptions. */
  void close() {
    followers.forEach(TopicFollower::close);
  }

  /** Takes a state of the group, unless a newer one is known. */
  void learn(@Nullable SlotState reported) {
    if (!isNewer(reported)) {
      return;
    }
    synchronized (this) {
      if (isNewer(reported)) {
        state = reported;
      }
    }
    onSlotChange.run();
  }

  private boolean isNewer(@Nullable SlotState reported) {
    SlotState known = state;
    return reported != null && (known == null || known.version() < reported.version());
  }
}

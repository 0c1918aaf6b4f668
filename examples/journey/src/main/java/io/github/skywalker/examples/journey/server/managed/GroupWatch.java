package io.github.skywalker.examples.journey.server.managed;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.GroupEvents;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.ReplicaStatus;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one group for this server. The events that clients wait for come from its feed. The
 * slots, settings and statistics come with its status, which this class asks for periodically.
 * Thread: any.
 */
final class GroupWatch {

  private static final Logger log = LoggerFactory.getLogger(GroupWatch.class);

  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** With more groups than this, the idle pause grows, apart from that of group 0. */
  private static final int FEW_GROUPS = 16;

  /** While clients track keys, a question with a majority is asked this often. */
  private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Answer(ReplicaStatus status, FeedPosition endOfFeed) {}

  private final GroupFeed feed;
  private final int id;
  private final Audience audience;
  private final Runnable onSlotChange;
  private final EventDelivery delivery;
  private final Map<EventTopic, TopicFollower> followers = new EnumMap<>(EventTopic.class);
  private final UpgradePolling polling;
  private volatile @Nullable ReplicaStatus status;
  private volatile @Nullable SlotState state;
  private volatile boolean isUrgent;
  private volatile boolean isAsking;
  private volatile boolean isConfirming;

  private long askedNanos = System.nanoTime() - TimeUnit.MINUTES.toNanos(1);

  /** Tracking clients have been told about all changes before this time. */
  private volatile long confirmedNanos = System.nanoTime();

  private long confirmingNanos = System.nanoTime();

  /** The position up to which the events of the status are delivered. Guarded by {@code this}. */
  private long delivered;

  GroupWatch(Node node, int id, Audience audience, Runnable onSlotChange) {
    this.feed = node.feeds().group(id);
    this.id = id;
    this.audience = audience;
    this.onSlotChange = onSlotChange;
    this.delivery = new EventDelivery(audience);
    this.polling = new UpgradePolling(node, id, delivery);
    for (EventTopic topic : EventTopic.values()) {
      followers.put(topic, new TopicFollower(feed, topic, delivery));
    }
  }

  @Nullable ReplicaStatus status() {
    return status;
  }

  @Nullable SlotState state() {
    return state;
  }

  long confirmedNanos() {
    return confirmedNanos;
  }

  /** Makes the next {@link #tick} ask the group. */
  void hurry() {
    isUrgent = true;
  }

  /**
   * Adapts the subscriptions, and asks the group if that is due. Thread: the monitor of the
   * cluster.
   *
   * @param groups the number of groups that share the idle questions
   */
  void tick(long now, int groups) {
    long pause = IDLE_NANOS * (1 + groups / FEW_GROUPS);
    if (!audience.wants(EventTopic.CHANGED_KEYS)) {
      confirmedNanos = now;
    } else if (!isConfirming && now - confirmingNanos >= CONFIRM_NANOS) {
      confirm(now);
    }
    synchronized (this) {
      if (polling.hasEnded()) {
        followers.values().forEach(follower -> follower.adapt(now));
      } else if (polling.tick(now, askedNanos)) {
        hurry();
      }
    }
    if (!isAsking && (isUrgent || now - askedNanos >= pause)) {
      isAsking = true;
      isUrgent = false;
      askedNanos = now;
      var unused =
          ask(ReadConsistency.LOCAL)
              .whenComplete(
                  (answer, failure) -> {
                    isAsking = false;
                    if (failure != null) {
                      log.debug("Group {} has not reported its status", id, failure);
                    }
                  });
    }
  }

  /** Asks a majority, because a replica that is cut off answers without the latest changes. */
  private void confirm(long now) {
    isConfirming = true;
    confirmingNanos = now;
    var unused =
        catchUp()
            .whenComplete(
                (answer, failure) -> {
                  if (failure != null) {
                    log.debug("Group {} has not confirmed its events", id, failure);
                  } else if (polling.hasEnded() || !answer.events().isPartial()) {
                    confirmedNanos = now;
                  }
                  isConfirming = false;
                });
  }

  /** Asks a majority. The result completes after the earlier messages and changes are delivered. */
  CompletableFuture<ReplicaStatus> catchUp() {
    return query(ReadConsistency.LINEARIZABLE).thenCompose(this::reach);
  }

  private CompletableFuture<ReplicaStatus> reach(Answer answer) {
    TopicFollower messages = requireNonNull(followers.get(EventTopic.MESSAGES));
    TopicFollower changes = requireNonNull(followers.get(EventTopic.CHANGED_KEYS));
    return CompletableFuture.allOf(
            messages.reach(answer.endOfFeed(), answer.status().lastMessage()),
            changes.reach(answer.endOfFeed(), answer.status().position()))
        .thenApply(reached -> answer.status());
  }

  /** Asks the group for its status now. */
  CompletableFuture<ReplicaStatus> ask(ReadConsistency consistency) {
    return query(consistency).thenApply(Answer::status);
  }

  private CompletableFuture<Answer> query(ReadConsistency consistency) {
    SlotState known = state;
    Set<GroupEvents.Kind> kinds;
    byte[] question;
    synchronized (this) {
      kinds = polling.kinds();
      question =
          ReplicaStatus.question(
              known == null ? -1 : known.version(), delivered, kinds, audience.server());
    }
    return polling
        .query(feed, question, consistency)
        .thenCompose(
            encoded -> {
              Answer answer = new Answer(ReplicaStatus.decode(encoded.value()), encoded.position());
              boolean isTaken = take(answer, kinds);
              learn(answer.status().slots());
              return isTaken ? CompletableFuture.completedFuture(answer) : query(consistency);
            });
  }

  /** Returns false if a client has begun to wait for events that the question has omitted. */
  private synchronized boolean take(Answer answer, Set<GroupEvents.Kind> asked) {
    if (!asked.containsAll(polling.kinds())) {
      return false;
    }
    ReplicaStatus known = status;
    if (known == null || known.instance() <= answer.status().instance()) {
      status = answer.status().withoutEvents();
    }

    GroupEvents events = answer.status().events();
    if (!polling.hasEnded()) {
      polling.received(events, delivered, answer.endOfFeed());
    }
    events.events().stream().filter(event -> event.position() > delivered).forEach(this::count);
    delivered = Math.max(delivered, events.upTo());
    if (events.isPartial()) {
      hurry();
    }
    if (polling.hasEnded()) {
      followers
          .values()
          .forEach(follower -> follower.reported(answer.endOfFeed(), answer.status().position()));
    }
    return true;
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
    followers.values().forEach(TopicFollower::close);
  }

  /** Takes a state of the group, unless a newer one is known. */
  void learn(@Nullable SlotState reported) {
    if (!isNewer(reported)) {
      return; // Without the lock, because the apply loop calls this after each instance.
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

package io.github.skywalker.examples.journey.server.managed;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.GroupEvents;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.ReplicaStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one group for this server: its status, and its events in their order. Both come from the
 * replica on this server after each execution, and from periodic questions to any replica. The
 * position of the last delivered event joins the two sources, so no event is repeated or skipped
 * when a replica arrives or leaves. Thread: any.
 */
final class GroupWatch {

  private static final Logger log = LoggerFactory.getLogger(GroupWatch.class);

  /** The pause between two questions while clients wait for a group on other servers. */
  private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A quiet group is asked less often, down to this pause. */
  private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** With more groups than this, the idle pause grows, apart from that of group 0. */
  private static final int FEW_GROUPS = 16;

  /** While clients track keys, a question with a majority is asked this often. */
  private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Node node;
  private final int id;
  private final Audience audience;
  private final Runnable onSlotChange;
  private final TrackedReads reads;
  private volatile @Nullable ReplicaStatus status;
  private volatile @Nullable SlotState state;
  private volatile boolean isUrgent;
  private volatile boolean isAsking;
  private volatile boolean isConfirming;
  private volatile long lastEventNanos = System.nanoTime();
  private long askedNanos = System.nanoTime() - TimeUnit.MINUTES.toNanos(1);

  /** Tracking clients have been told about all changes before this time. */
  private volatile long confirmedNanos = System.nanoTime();

  private long confirmingNanos = System.nanoTime();

  /** The position up to which the events are delivered. Guarded by {@code this}. */
  private long delivered;

  GroupWatch(Node node, int id, Audience audience, Runnable onSlotChange) {
    this.node = node;
    this.id = id;
    this.audience = audience;
    this.onSlotChange = onSlotChange;
    this.reads = new TrackedReads(audience);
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
   * Asks the group if that is due. Thread: the monitor of the cluster.
   *
   * @param isLocal whether this server is a member
   * @param groups the number of groups that share the idle questions
   */
  void tick(long now, boolean isLocal, int groups) {
    long pause = IDLE_NANOS * (1 + groups / FEW_GROUPS);
    Set<GroupEvents.Kind> kinds = audience.wanted();
    if (!kinds.contains(GroupEvents.Kind.CHANGES)) {
      confirmedNanos = now;
    } else if (!isConfirming && now - confirmingNanos >= CONFIRM_NANOS) {
      confirm(now);
    }
    if (!isLocal && !kinds.isEmpty()) {
      pause = now - lastEventNanos < IDLE_NANOS ? BUSY_NANOS : QUIET_NANOS;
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
        ask(ReadConsistency.LINEARIZABLE)
            .whenComplete(
                (answer, failure) -> {
                  if (failure != null) {
                    log.debug("Group {} has not confirmed its events", id, failure);
                  } else if (!answer.events().isPartial()) {
                    confirmedNanos = now;
                  }
                  isConfirming = false;
                });
  }

  /** Asks the group now. The result completes after the events of the answer are delivered. */
  CompletableFuture<ReplicaStatus> ask(ReadConsistency consistency) {
    Set<GroupEvents.Kind> kinds = audience.wanted();
    SlotState known = state;
    byte[] question =
        ReplicaStatus.question(
            known == null ? -1 : known.version(), delivered(), kinds, audience.server());
    return node.query(id, question, consistency)
        .thenApply(
            bytes -> {
              ReplicaStatus answer = ReplicaStatus.decode(bytes);
              received(answer, kinds);
              return answer;
            });
  }

  private synchronized long delivered() {
    return delivered;
  }

  private void received(ReplicaStatus answer, Set<GroupEvents.Kind> kinds) {
    synchronized (this) {
      ReplicaStatus known = status;
      status =
          known == null || known.instance() <= answer.instance() ? answer.withoutEvents() : known;
      // A client that has begun to wait meanwhile may need events that the answer omits.
      if (kinds.containsAll(audience.wanted())) {
        deliver(answer.events());
      }
      if (delivered < answer.events().upTo()
          || answer.events().isPartial()
          || isAwaited(answer.events())) {
        hurry(); // More events may be waiting.
      }
    }
    learn(answer.slots());
  }

  /** Called when the replica on this server has executed an instance. */
  void executed(ManagedReplica replica) {
    synchronized (this) {
      GroupEvents events = replica.eventsSince(delivered, audience.wanted(), audience.server());
      // A new replica lacks earlier events, which the next question gets from a member.
      if (Math.max(events.messagesAfter(), events.keysAfter()) <= delivered) {
        deliver(events);
      } else {
        hurry();
      }
    }
    learn(replica.slots());
  }

  private void deliver(GroupEvents batch) {
    if (batch.upTo() <= delivered) {
      return;
    }
    if (batch.messagesAfter() > delivered) {
      audience.messagesLost();
    }
    if (batch.keysAfter() > delivered) {
      reads.flushed(batch.keysAfter());
    }
    for (GroupEvents.Event event : batch.events()) {
      if (event.position() > delivered) {
        deliver(event);
      }
    }
    if (isAwaited(batch)) {
      lastEventNanos = System.nanoTime();
    }
    delivered = batch.upTo();
    reads.reach(delivered);
  }

  private static boolean isAwaited(GroupEvents batch) {
    return !batch.events().stream().allMatch(event -> event.kind().isStatistics());
  }

  private void deliver(GroupEvents.Event event) {
    switch (event.kind()) {
      case MESSAGE -> audience.listener().published(event.name(), event.message(), false, 0);
      case SHARD_MESSAGE -> audience.listener().published(event.name(), event.message(), true, 0);
      case READY -> audience.listener().keyReady(event.name());
      case FLUSHED -> reads.flushed(event.position());
      case CHANGES -> reads.changed(event);
      case REPORT ->
          CommandReport.decode(event.message(), Proposal.ANONYMOUS, audience.statistics());
      case EXPIRED -> audience.expired(Longs.fromByteArray(event.message()));
    }
  }

  /** Tracks the keys that a client has read at a position. */
  synchronized void track(List<byte[]> keys, long reader, long position) {
    keys.forEach(key -> reads.add(key, reader, position, delivered));
  }

  /** Called when the group is deleted. Its last events may never arrive. */
  synchronized void end() {
    reads.flushed(Long.MAX_VALUE);
  }

  /** Takes a state of the group, unless a newer one is known. */
  void learn(@Nullable SlotState reported) {
    synchronized (this) {
      SlotState known = state;
      if (reported == null || (known != null && known.version() >= reported.version())) {
        return;
      }
      state = reported;
    }
    onSlotChange.run();
  }
}

package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.keyspace.Notifications;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.GroupEvents.Event;
import io.github.skywalker.examples.journey.store.GroupEvents.Kind;
import io.github.skywalker.examples.journey.store.RoutedProposal;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the messages of a key or shard channel in order while its slot moves to another group.
 *
 * <p>The messages of each group arrive in order, but one group can lag behind another. So a message
 * for a slot passes only from the <em>confirmed</em> owner of the slot. Any other waits, with the
 * later messages of its group, for a <em>round</em>: it learns the present owners, receives the
 * messages of all groups up to a later moment, and then confirms these owners. If the order cannot
 * be kept, the subscribers are disconnected.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
final class MessageOrder {
  /** The pause between two rounds that no message waits for. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long MAX_HELD_BYTES = RoutedProposal.REPLY_BYTES;

  private static final int NO_SLOT = -1;

  /** The groups, as this server follows them. */
  interface Groups {
    SlotMap map();

    /**
     * Updates the map, and passes the earlier messages to {@link #publish}. Skips the groups
     * without a majority.
     *
     * @return whether all other groups have answered; never fails
     */
    CompletableFuture<Boolean> catchUp();

    boolean haveMajorities();
  }

  /** A message that waits, with the number of rounds that had begun at its arrival. */
  private record Held(Event message, int slot, long rounds) {}

  private final Groups groups;
  private final Audience audience;
  private final Executor monitor;

  /** The waiting messages by the ids of their groups. Changed with the lock of this object. */
  private final Map<Integer, Queue<Held>> held = new ConcurrentHashMap<>();

  private volatile SlotMap confirmed = SlotMap.EMPTY;

  /* Guarded by this object. */
  private CompletableFuture<Void> released = CompletableFuture.completedFuture(null);
  private long heldBytes;
  private long rounds;

  /* Thread: the monitor of the cluster. */
  /** No message is outstanding from a group that has lost its slot in this plan or before. */
  private int settledPlan = -1;

  private boolean isInRound;
  private long roundNanos = System.nanoTime() - PAUSE_NANOS;

  MessageOrder(Groups groups, Audience audience, Executor monitor) {
    this.groups = groups;
    this.audience = audience;
    this.monitor = monitor;
  }

  /** Takes the next message of a group. Thread: one at a time for each group. */
  void publish(int id, Event message) {
    int slot = slotOf(message);
    if (!held.containsKey(id) && mayPass(id, slot)) {
      deliver(message);
    } else if (hold(id, message, slot)) {
      monitor.execute(this::beginRound);
    }
  }

  private static int slotOf(Event message) {
    byte[] key =
        message.kind() == Kind.SHARD_MESSAGE
            ? message.name()
            : Notifications.keyOf(message.name(), message.message());
    return key == null ? NO_SLOT : Slots.of(key);
  }

  private boolean mayPass(int id, int slot) {
    return slot == NO_SLOT || confirmed.ownerOf(slot) == id;
  }

  private void deliver(Event message) {
    audience.published(message.name(), message.message(), message.kind() == Kind.SHARD_MESSAGE);
  }

  /** Returns whether the message is the only one of its group that waits. */
  private synchronized boolean hold(int id, Event message, int slot) {
    if (!held.containsKey(id) && mayPass(id, slot)) { // A round has just ended.
      deliver(message);
      return false;
    }
    if (held.isEmpty()) {
      released = new CompletableFuture<>();
    }
    Queue<Held> queue = held.computeIfAbsent(id, none -> new ArrayDeque<>());
    queue.add(new Held(message, slot, rounds));
    heldBytes += message.bytes();
    if (heldBytes > MAX_HELD_BYTES) {
      giveUp();
    }
    return queue.size() == 1;
  }

  private synchronized void giveUp() {
    audience.messagesLost();
    held.clear();
    heldBytes = 0;
    released.complete(null);
  }

  /** Completes when no message waits. Dependent actions can run with the lock of this object. */
  synchronized CompletableFuture<Void> released() {
    return released.copy();
  }

  /** Follows a resharding, also while no message waits. Thread: the monitor of the cluster. */
  void tick(long now) {
    SlotMap map = groups.map();
    SlotPlan plan = map.plan();
    if (plan == null || isInRound) {
      return;
    }
    if (held.isEmpty() && !audience.wants(EventTopic.MESSAGES)) {
      confirmed = map; // The next subscriber catches up before it gets messages.
      settledPlan = lastDone(plan);
    } else if (settledPlan < plan.number() && now - roundNanos >= PAUSE_NANOS) {
      beginRound();
    }
  }

  private static int lastDone(SlotPlan plan) {
    return plan.isDone() ? plan.number() : plan.number() - 1;
  }

  private void beginRound() {
    if (isInRound) {
      return;
    }
    isInRound = true;
    synchronized (this) {
      rounds++;
    }
    var _ = groups.catchUp().thenAcceptAsync(this::ownersLearned, monitor);
  }

  private void ownersLearned(boolean haveAnswered) {
    if (!haveAnswered) {
      endRound();
      return;
    }
    SlotMap owners = groups.map();
    boolean skipsNone = groups.haveMajorities();
    var _ =
        groups
            .catchUp()
            .thenAcceptAsync(
                haveCaughtUp -> {
                  if (haveCaughtUp) {
                    confirm(owners, skipsNone);
                  }
                  endRound();
                },
                monitor);
  }

  private synchronized void confirm(SlotMap owners, boolean isComplete) {
    SlotPlan plan = owners.plan();
    if (plan == null) {
      return;
    }
    // Without a resharding, a message for another group's slot comes from PUBLISH or a script.
    boolean wasSettled = settledPlan == plan.number();
    confirmed = owners;
    settledPlan = isComplete ? Math.max(settledPlan, lastDone(plan)) : settledPlan;
    held.forEach((id, queue) -> release(id, queue, wasSettled));
    held.values().removeIf(Queue::isEmpty);
    if (held.isEmpty()) {
      released.complete(null);
    }
  }

  private void release(int id, Queue<Held> queue, boolean wasSettled) {
    for (Held next = queue.peek(); next != null; next = queue.peek()) {
      if (!mayPass(id, next.slot()) && !(wasSettled && next.rounds() < rounds)) {
        return;
      }
      heldBytes -= queue.remove().message().bytes();
      deliver(next.message());
    }
  }

  /** Gives up if a whole round has not released a message. Later messages get the next round. */
  private void endRound() {
    isInRound = false;
    roundNanos = System.nanoTime();
    synchronized (this) {
      if (held.values().stream().anyMatch(queue -> queue.element().rounds() < rounds)) {
        giveUp();
      }
    }
    if (!held.isEmpty()) {
      beginRound();
    }
  }

  /**
   * Called when a group is deleted, so that its last messages cannot arrive any more. Thread: the
   * monitor of the cluster.
   */
  void ended(@Nullable SlotState last) {
    if (last == null || last.group() < last.plan().groups() || last.plan().number() > settledPlan) {
      audience.messagesLost();
    }
  }
}

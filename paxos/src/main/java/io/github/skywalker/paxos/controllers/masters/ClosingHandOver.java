package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Hands over all groups that a closing node leads. The node continues to vote until all of them
 * have a new master. If another member was restarted a moment ago and does not vote yet, the new
 * master needs the vote of this node.
 *
 * <p>A limited number of groups moves at once. The others keep their master until it is their turn,
 * so that the proposals of each group wait only for its own election.
 *
 * <p>Thread: one loop of the node, unless a method says otherwise.
 */
final class ClosingHandOver {

  /** The hand-over ends when no other node has taken over a group for this long. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The hand-over ends after this time in any case. */
  private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The most groups that move at once. */
  private static final int MAX_MOVING = 512;

  /** The pause between two checks of the groups that move. */
  private static final long LOOK_NANOS = 2_000_000;

  /**
   * A group that moves.
   *
   * @param successor the id of the next master; 0 for any
   * @param before the ballot of the last master entry before the hand-over
   */
  private record Move(
      ReadOnlyGroup group, int successor, Ballot before, CompletableFuture<ProposeResult> answer) {}

  private final RunLoop loop;
  private final Clock clock;

  /** Returns the other nodes that can lead, and have not told that they close. */
  private final Supplier<Set<Integer>> stayingNodes;

  private final HandOvers handOvers;
  private final long endNanos;
  private final Collection<ReadOnlyGroup> groups;

  /** The preferred successors of some or all groups, by node id. */
  private final Map<ReadOnlyGroup, Integer> successors;

  /** The groups that no other node can lead. */
  private final Set<ReadOnlyGroup> kept = new HashSet<>();

  private final Deque<ReadOnlyGroup> waiting = new ArrayDeque<>();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final List<Move> moving = new ArrayList<>();

  /** When another node took over a group the last time. */
  private long progressNanos;

  ClosingHandOver(
      RunLoop loop,
      Clock clock,
      Collection<ReadOnlyGroup> groups,
      Map<ReadOnlyGroup, Integer> successors,
      Supplier<Set<Integer>> stayingNodes,
      HandOvers handOvers) {
    this.stayingNodes = stayingNodes;
    this.loop = loop;
    this.clock = clock;
    this.successors = new HashMap<>(successors);
    this.handOvers = handOvers;
    this.progressNanos = clock.nanos();
    this.endNanos = progressNanos + LONGEST_NANOS;
    this.groups = groups;
  }

  /**
   * Begins to hand over. Thread: any.
   *
   * @return completes when other nodes lead all groups that can be handed over, or the time is over
   */
  CompletableFuture<Void> begin() {
    loop.execute(() -> {
      addLed(group -> true);
      look();
    });
    return over;
  }

  private void addLed(Predicate<ReadOnlyGroup> which) {
    groups.stream()
        .filter(group -> group.view().leads() && !kept.contains(group) && which.test(group))
        .forEach(waiting::add);
  }

  private void look() {
    // Members that close too would pass a group back, or stop before they have taken it.
    Set<Integer> staying = stayingNodes.get();
    Predicate<ReadOnlyGroup> hasHeir =
        group -> staying.stream().anyMatch(group.membership()::contains);
    moving.removeIf(move -> hasEnded(move) || (move.answer.isDone() && !hasHeir.test(move.group)));
    if (moving.isEmpty() && waiting.isEmpty()) {
      addLed(hasHeir); // The groups that this node has begun to lead since.
    }
    while (moving.size() < MAX_MOVING && !waiting.isEmpty()) {
      ReadOnlyGroup group = waiting.remove();
      int successor = successors.getOrDefault(group, 0);
      Ballot before = group.view().masterBallot();
      moving.add(new Move(group, successor, before, handOvers.begin(group.id(), successor)));
    }
    long now = clock.nanos();
    if (moving.isEmpty() || now - progressNanos >= PATIENCE_NANOS || now - endNanos >= 0) {
      over.complete(null);
    } else {
      loop.at(now + LOOK_NANOS, this::look);
    }
  }

  /** Whether another node leads the group, or no other node can. */
  private boolean hasEnded(Move move) {
    ProposeResult answer = move.answer.getNow(null);
    if (answer == null) {
      return false;
    }
    if (answer.status() == Status.OK) {
      boolean isOver = !move.group.view().masterBallot().equals(move.before);
      progressNanos = isOver ? clock.nanos() : progressNanos;
      return isOver;
    }
    if (move.successor != 0) {
      successors.remove(move.group); // Another member may be suitable.
      waiting.addFirst(move.group);
    } else {
      kept.add(move.group);
    }
    return true;
  }
}

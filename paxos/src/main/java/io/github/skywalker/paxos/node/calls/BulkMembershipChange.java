package io.github.skywalker.paxos.node.calls;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.MembershipChange.Add;
import io.github.skywalker.api.MembershipChange.Remove;
import io.github.skywalker.api.MembershipChange.Replace;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.ReconfigurableGroup;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes the same membership change in many groups. In each group it requests only the part of the
 * change that the group still lacks. So a user can repeat the call until the change is made in all
 * groups.
 *
 * <p>Thread: the loop that is passed to the constructor, unless a method says otherwise.
 */
public final class BulkMembershipChange {

  /** The number of groups that are changed at the same time. Each change costs a new ballot. */
  private static final int MAX_AT_ONCE = 16;

  private final int self;
  private final RunLoop loop;
  private final Clock clock;
  private final Executor callbacks;
  private final List<Job> jobs = new ArrayList<>();
  private boolean ended;

  /** Creates the changes of the node {@code self}, whose futures {@code callbacks} completes. */
  public BulkMembershipChange(int self, RunLoop loop, Clock clock, Executor callbacks) {
    this.self = self;
    this.loop = loop;
    this.clock = clock;
    this.callbacks = callbacks;
  }

  /** Makes a change in some groups; completes with the result of each group. Thread: any. */
  public CompletableFuture<SortedMap<Integer, ControlResult>> change(
      List<? extends ReconfigurableGroup> groups, MembershipChange change) {
    Goal goal =
        new Goal(
            now -> missing(change, now).stream().toList(),
            now -> whyNothing(change, now),
            addedBy(change));
    return new Job(groups, goal).start();
  }

  /**
   * Stores the present addresses of the members in some groups; completes with the result of each
   * group. Thread: any.
   */
  CompletableFuture<SortedMap<Integer, ControlResult>> updateAddresses(
      List<? extends ReconfigurableGroup> groups, AddressUpdate update) {
    Goal goal =
        new Goal(update::missing, _ -> "the log contains the present addresses already", null);
    return new Job(groups, goal).start();
  }

  /**
   * Ends all changes that wait, because the node is closed. The future completes when all results
   * were passed to the callbacks. Thread: any.
   */
  CompletableFuture<Void> end() {
    return CompletableFuture.runAsync(
        () -> {
          ended = true;
          List.copyOf(jobs).forEach(Job::stop);
        },
        loop);
  }

  /**
   * The change of one call.
   *
   * @param missing returns the changes that a membership still lacks
   * @param whyNothing explains why a membership needs no change
   * @param added the member that the change adds; null if it adds none
   */
  private record Goal(
      Function<Membership, List<MembershipChange>> missing,
      Function<Membership, String> whyNothing,
      @Nullable Member added) {}

  /** One call of a user, and its results so far. */
  private final class Job {
    private final CompletableFuture<SortedMap<Integer, ControlResult>> future =
        new CompletableFuture<>();

    private final Goal goal;
    private final Queue<ReconfigurableGroup> waiting;
    private final Map<Integer, Attempt> running = new HashMap<>();
    private final SortedMap<Integer, ControlResult> results = new TreeMap<>();

    Job(List<? extends ReconfigurableGroup> groups, Goal goal) {
      this.goal = goal;
      this.waiting = new ArrayDeque<>(groups);
    }

    CompletableFuture<SortedMap<Integer, ControlResult>> start() {
      loop.execute(this::begin);
      return future;
    }

    private void begin() {
      jobs.add(this);
      if (ended) {
        stop();
      } else {
        next();
      }
    }

    void stop() {
      ControlResult stopped = ControlResult.of(Status.STOPPED, "the node was closed");
      running.keySet().forEach(group -> results.put(group, stopped));
      waiting.forEach(group -> results.put(group.id(), stopped));
      running.clear();
      waiting.clear();
      next();
    }

    private void next() {
      while (running.size() < MAX_AT_ONCE && !waiting.isEmpty()) {
        ReconfigurableGroup next = waiting.remove();
        Attempt attempt = new Attempt(next);
        running.put(next.id(), attempt);
        // A request may finish at once, and a direct call would then recurse for each group.
        loop.execute(attempt::request);
      }
      if (running.isEmpty() && jobs.remove(this)) {
        callbacks.execute(() -> future.complete(results));
      }
    }

    /** The change in one group. It is requested again if another change takes effect first. */
    private final class Attempt {
      private final ReconfigurableGroup group;

      /** The instances that a new member must have learned before it is added. */
      private final long chosenAtStart;

      private final long deadline;

      Attempt(ReconfigurableGroup group) {
        this.group = group;
        this.chosenAtStart = group.chosenUpTo();
        this.deadline = clock.nanos() + group.patienceNanos();
      }

      private boolean isOver() {
        return running.get(group.id()) != this;
      }

      void request() {
        if (isOver()) {
          return;
        }
        Membership now = group.membership();
        Member added = goal.added;
        List<MembershipChange> changes = goal.missing.apply(now);
        Optional<String> tooOld =
            added == null ? Optional.empty() : group.whyTooOld(added.nodeId());
        if (changes.isEmpty()) {
          OptionalLong version = OptionalLong.of(now.version());
          finish(
              new ControlResult(Status.OK, goal.whyNothing.apply(now), version, Optional.empty()));
        } else if (tooOld.isPresent()) { // The node has halted, and would never catch up.
          finish(ControlResult.of(Status.CONFLICT, tooOld.get()));
        } else if (added != null && !isReady(now, added)) {
          againUnlessLate(ControlResult.of(Status.NOT_CAUGHT_UP, describeLag(added)));
        } else {
          var _ =
              group
                  .changeMembership(now.version(), changes, false)
                  .thenApply(BulkMembershipChange::result)
                  .thenAccept(result -> loop.execute(() -> answered(now, result)));
        }
      }

      private String describeLag(Member added) {
        Long learned = group.peers().get(added.nodeId());
        return learned != null
            ? added + " has learned " + learned + " of " + chosenAtStart + " instances"
            : added
                + " has sent no message for this group. Start it as a follower of the group, and"
                + " repeat the change";
      }

      /** Returns whether the added node has learned all values that were chosen at the start. */
      private boolean isReady(Membership now, Member added) {
        if (added.nodeId() == self || now.contains(added.nodeId())) {
          return true;
        }
        return group.peers().getOrDefault(added.nodeId(), -1L) >= chosenAtStart;
      }

      private void answered(Membership expected, ControlResult result) {
        boolean overtaken = group.membership().version() > expected.version();
        if (result.status() == Status.CONFLICT && overtaken) {
          againUnlessLate(result);
        } else {
          finish(result);
        }
      }

      private void againUnlessLate(ControlResult otherwise) {
        long next = clock.nanos() + group.retryNanos();
        if (isOver()) {
          return;
        }
        if (next - deadline > 0) {
          finish(otherwise);
        } else {
          loop.at(next, this::request);
        }
      }

      private void finish(ControlResult result) {
        if (running.remove(group.id(), this)) {
          results.put(group.id(), result);
          next();
        }
      }
    }
  }

  /** Converts the result of a proposed change. The instance of a change is the new version. */
  static ControlResult result(ProposeResult change) {
    OptionalLong version =
        change.status() == Status.OK ? OptionalLong.of(change.instance()) : OptionalLong.empty();
    return new ControlResult(change.status(), change.detail(), version, change.master());
  }

  private static @Nullable Member addedBy(MembershipChange change) {
    return switch (change) {
      case Add(Member member) -> member;
      case Replace(_, Member by) -> by;
      case Remove _ -> null;
    };
  }

  /**
   * Explains why a group needs no change. A change with a wrong node id looks like one that was
   * already made, and the text lets the user notice the mistake.
   */
  private static String whyNothing(MembershipChange change, Membership now) {
    Member added = addedBy(change);
    return added == null || isMember(added, now)
        ? "the change was already made"
        : "nothing to change: neither the node to replace nor the new one is a member";
  }

  /** Returns whether a node is a member with this id and address. */
  private static boolean isMember(Member member, Membership now) {
    return now.find(member.nodeId()).equals(Optional.of(member));
  }

  /** Returns the part of a change that a membership still lacks; empty if it lacks nothing. */
  public static Optional<MembershipChange> missing(MembershipChange change, Membership now) {
    return switch (change) {
      case Remove(int node) -> now.contains(node) ? Optional.of(change) : Optional.empty();
      case Add(Member member) -> isMember(member, now) ? Optional.empty() : Optional.of(change);
      case Replace(int old, _) when !now.contains(old) -> Optional.empty();
      case Replace(_, Member by) when !isMember(by, now) -> Optional.of(change);
      case Replace(int old, Member by) ->
          by.nodeId() == old ? Optional.empty() : Optional.of(new Remove(old));
    };
  }
}

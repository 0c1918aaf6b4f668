package io.github.skywalker.network.requests;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The admitted requests that wait for the catalog. A proposal by key waits in one queue for the
 * number of its shards. Any proposal also waits there while an earlier one in the queue may be for
 * its group (Rule G29). Proposals leave through {@link UnknownGroups}.
 *
 * <p>Thread: any. The fields are guarded by this object, which runs no code of the application.
 */
final class HeldRequests {
  /**
   * The queue of callbacks for all requests that end here. It keeps the order of a name and an id.
   */
  static final GroupKey CALLBACKS = GroupKey.of(0);

  /**
   * A scan of the queue waits this long for each proposal in it. The lookups that end meanwhile
   * share that scan, so scans take a bounded share of the loop's time, also with many names.
   */
  private static final long SCAN_DELAY_NANOS = 1_000;

  private static final class Held {
    final Proposal proposal;

    /** Takes the proposal out of the queue; null while the number of its shards is unknown. */
    @Nullable Runnable leave;

    Held(Proposal proposal) {
      this.proposal = proposal;
    }
  }

  final ShardCounts counts = new ShardCounts();

  private final KnownGroups groups;
  private final IntFunction<RequestRouter<?>> routers;
  private final RunLoop loop;
  private final Clock clock;
  private final ShardLookups lookups;
  private final UnknownGroups unknown;

  /** In the order of the calls. */
  private List<Held> queue = new ArrayList<>();

  /** The results of {@link #baseNameOf} for the proposals in the queue. */
  private final Set<String> queuedNames = new HashSet<>();

  /** The ids in the queue that had no name in the copy of the catalog. */
  private final Set<GroupKey> queuedIds = new HashSet<>();

  /** Completed by the callbacks after the next scan of the queue. */
  private CompletableFuture<Void> advanced = new CompletableFuture<>();

  /** Becomes true only after the last proposals were passed on. Read without the lock. */
  private volatile boolean isQueueEmpty = true;

  private boolean isScanPlanned;
  private @Nullable String closed;

  HeldRequests(
      KnownGroups groups, IntFunction<RequestRouter<?>> routers, RunLoop loop, Clock clock) {
    this.groups = groups;
    this.routers = routers;
    this.loop = loop;
    this.clock = clock;
    this.unknown = new UnknownGroups(groups, routers, loop, clock);
    this.lookups = new ShardLookups(counts, routers, this::runAndAdvance, clock);
  }

  boolean isEmpty() {
    return isQueueEmpty && unknown.isEmpty(); // Read in the order in which proposals pass them.
  }

  /**
   * Admits a proposal, and passes it on as soon as its group and its order allow; or returns its
   * refusal.
   *
   * @param key selects one of the shards that the proposal names; null for a single group
   * @param isPassedOn whether it comes from a shard that is split, and so waits behind no other one
   */
  synchronized @Nullable ProposeResult add(
      Proposal proposal, @Nullable KeyedProposal key, Limits ofGroup, boolean isPassedOn) {
    ProposeResult refusal =
        closed != null
            ? ProposeResult.of(Status.INVALID_NODE, closed)
            : intakeOf(proposal.group).admit(proposal, ofGroup);
    if (refusal != null) {
      return refusal;
    }
    if (key != null) {
      awaitCount(new Held(proposal), key);
    } else if (!isPassedOn && mayFollowQueued(proposal.group)) {
      Held held = new Held(proposal);
      held.leave = () -> unknown.place(proposal);
      enqueue(held);
    } else {
      unknown.place(proposal);
    }
    return null;
  }

  /** Admits a query for the number of the shards that it names, or returns its refusal. */
  synchronized @Nullable ProposeResult add(PendingQuery count) {
    ProposeResult refusal =
        closed != null
            ? ProposeResult.of(Status.INVALID_NODE, closed)
            : intakeOf(count.group).admit(count, clock.nanos());
    if (refusal == null) {
      lookups.add(
          count.group.name(),
          new ShardLookups.Request(
              count.deadline,
              true,
              routes ->
                  end(count, ByteBuffer.allocate(Integer.BYTES).putInt(routes.count()).array()),
              why -> end(count, new NodeException(why.status(), why.detail()))));
    }
    return refusal;
  }

  private Intake intakeOf(GroupKey group) {
    return routers.apply(group.id()).intakeOf(group);
  }

  private void awaitCount(Held held, KeyedProposal key) {
    Proposal proposal = held.proposal;
    enqueue(held);
    lookups.add(
        proposal.group.name(),
        new ShardLookups.Request(
            proposal.admittedAt + proposal.timeoutNanos,
            false,
            routes -> held.leave = () -> placeInShard(proposal, key.enter(routes)),
            why -> held.leave = () -> end(proposal, resultOfUnsent(why))));
  }

  private void placeInShard(Proposal proposal, GroupKey shard) {
    proposal.group = shard;
    unknown.place(proposal);
  }

  private static ProposeResult resultOfUnsent(ControlResult lookup) {
    Status status = lookup.status();
    if (status == Status.TIMEOUT) {
      status = Status.CANCELLED;
    } else if (status.fate() != Status.Fate.NEVER) {
      status = Status.UNAVAILABLE;
    }
    return ProposeResult.of(status, lookup.detail());
  }

  /**
   * Returns null if a proposal to a group would not wait in the queue. Otherwise the future
   * completes when that may have changed.
   */
  @Nullable CompletableFuture<Void> proposalsBefore(GroupKey group) {
    if (isQueueEmpty) {
      return null;
    }
    synchronized (this) {
      return mayFollowQueued(group) ? advanced : null;
    }
  }

  /**
   * Whether a proposal in the queue may be for a group. A node's copy of the catalog may lack new
   * groups, so an unknown id can belong to any name, and an unknown name to any such id.
   */
  private boolean mayFollowQueued(GroupKey group) {
    String name = baseNameOf(group);
    if (name == null) {
      return !queue.isEmpty();
    }
    GroupKey key = groups.resolve(group);
    return queuedNames.contains(name)
        || (!queuedIds.isEmpty() && (queuedIds.contains(key) || !groups.isReady(key)));
  }

  /** Returns the name of a group without the numbers of a shard; null for an unknown id. */
  private @Nullable String baseNameOf(GroupKey group) {
    String name = group.hasId() ? groups.nameOf(group.id()) : group.name();
    return name == null ? null : Shard.ofGroup(name).map(Shard::name).orElse(name);
  }

  private void enqueue(Held held) {
    String name = baseNameOf(held.proposal.group);
    if (name == null) {
      queuedIds.add(held.proposal.group);
    } else {
      queuedNames.add(name);
    }
    queue.add(held);
    isQueueEmpty = false;
  }

  private void runAndAdvance(Runnable endOfLookup) {
    loop.execute(() -> {
      synchronized (this) {
        endOfLookup.run();
        if (!isScanPlanned && !queue.isEmpty()) {
          isScanPlanned = true;
          loop.at(clock.nanos() + queue.size() * SCAN_DELAY_NANOS, this::scan);
        }
      }
    });
  }

  private synchronized void scan() {
    isScanPlanned = false;
    advance();
  }

  /** Lets each proposal leave that needs no number and follows no proposal that stays. */
  private void advance() {
    List<Held> before = queue;
    queue = new ArrayList<>();
    queuedNames.clear();
    queuedIds.clear();
    for (Held held : before) {
      if (held.leave == null || mayFollowQueued(held.proposal.group)) {
        enqueue(held);
      } else {
        held.leave.run();
      }
    }
    isQueueEmpty = queue.isEmpty();
    if (!before.isEmpty()) {
      CompletableFuture<Void> done = advanced;
      advanced = new CompletableFuture<>();
      routers.apply(0).callbacksOf(CALLBACKS).add(List.of(() -> done.complete(null)));
    }
  }

  private void end(Proposal proposal, ProposeResult result) {
    proposal.end(result);
    routers.apply(0).callBack(CALLBACKS, List.of(proposal));
  }

  private void end(PendingQuery count, Object outcome) {
    count.outcome = outcome;
    routers.apply(0).reportQueries(List.of(count));
  }

  /** Ends the requests that wait for numbers of shards, and doubts all known numbers. */
  synchronized void leaveCluster(String why) {
    lookups.failAll(ControlResult.of(Status.STOPPED, why));
    ProposeResult result = ProposeResult.of(Status.UNAVAILABLE, why);
    queue.forEach(held -> held.leave = () -> end(held.proposal, result));
    advance();
    counts.doubtAll();
  }

  /** Ends all requests, and refuses later ones. */
  synchronized void close(String why) {
    closed = why;
    lookups.failAll(ControlResult.of(Status.STOPPED, why));
    advance();
    unknown.close(ProposeResult.of(Status.UNAVAILABLE, why));
    counts.doubtAll();
  }
}

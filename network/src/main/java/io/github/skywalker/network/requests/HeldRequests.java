package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The admitted requests that wait for the catalog. A proposal by key waits for the number of its
 * shards, and later proposals to these shards wait behind it (Rule G29). On a node, a proposal also
 * waits while the copy of the catalog lacks its name or its id, because the two may turn out to be
 * one group (Rule E16).
 *
 * <p>Thread: any. The fields are guarded by this object, which runs no code of the application.
 */
final class HeldRequests {
  /** The period of the checks of the catalog and the deadlines, while proposals wait. */
  private static final long TICK_NANOS = 20_000_000;

  private static final long LEAST_TIMEOUT_NANOS = 1_000_000;

  /**
   * The queue of callbacks for all requests that end here. It keeps the order of a name and an id.
   */
  private static final GroupKey CALLBACKS = GroupKey.of(0);

  /**
   * A proposal with its place in the order of all requests.
   *
   * @param key selects its shard; null if the proposal names its group
   */
  private record Held(long number, Proposal proposal, @Nullable KeyedProposal key) {}

  /** A query whose answer is the number of shards. */
  private record Count(long number, PendingQuery query) {}

  /** The requests that wait for the number of the shards with one name. */
  private static final class OfShards {
    /** The first one has a key, or waits for one of other shards. */
    final ArrayDeque<Held> proposals = new ArrayDeque<>();

    final List<Count> counts = new ArrayList<>();

    /** The groups that the proposals name. */
    final Set<GroupKey> named = new HashSet<>();

    /** Whether one of these is an id that the copy of the catalog has lacked. */
    boolean hasUnknownId;

    /** The deadlines of the lookups in progress. */
    final List<Long> lookups = new ArrayList<>();

    /** Completed by the callbacks when no proposal waits any more. */
    CompletableFuture<Void> drained = new CompletableFuture<>();
  }

  final ShardCounts counts = new ShardCounts();
  private final KnownGroups groups;
  private final IntFunction<RequestRouter<?>> routers;
  private final RunLoop loop;
  private final Clock clock;

  private final Map<String, OfShards> shards = new LinkedHashMap<>();

  /** The proposals to unknown names and ids. Has no empty queues. */
  private final Map<GroupKey, ArrayDeque<Held>> queues = new LinkedHashMap<>();

  /** Becomes true only after the last proposals were passed on. Read without the lock. */
  private volatile boolean isEmpty = true;

  private long added;

  /** The copy has caught up after the calls up to this number. */
  private long caughtUpFor;

  private boolean isCatchingUp;
  private boolean ticks;
  private String trouble = "the catalog does not answer";
  private @Nullable String closed;

  HeldRequests(
      KnownGroups groups, IntFunction<RequestRouter<?>> routers, RunLoop loop, Clock clock) {
    this.groups = groups;
    this.routers = routers;
    this.loop = loop;
    this.clock = clock;
  }

  boolean isEmpty() {
    return isEmpty;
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
    String name = proposal.group.name();
    OfShards waiting = key == null ? shardsBefore(proposal.group) : shardsOf(name);
    if (waiting == null || isPassedOn) {
      place(proposal);
    } else {
      waiting.proposals.add(new Held(++added, proposal, key));
      waiting.named.add(proposal.group);
      waiting.hasUnknownId |= proposal.group.hasId() && groups.nameOf(proposal.group.id()) == null;
      if (waiting.proposals.size() == 1) {
        lookUp(name, waiting, deadlineOf(proposal));
      }
    }
    noteIfEmpty();
    return null;
  }

  /** Admits a query for the number of the shards that it names, or returns its refusal. */
  synchronized @Nullable ProposeResult add(PendingQuery count) {
    ProposeResult refusal =
        closed != null
            ? ProposeResult.of(Status.INVALID_NODE, closed)
            : intakeOf(count.group).admit(count, clock.nanos());
    if (refusal == null) {
      OfShards waiting = shardsOf(count.group.name());
      waiting.counts.add(new Count(++added, count));
      lookUp(count.group.name(), waiting, count.deadline);
    }
    return refusal;
  }

  /**
   * Completes when the proposals by key have left that a group must wait for; null if there are
   * none.
   */
  @Nullable CompletableFuture<Void> proposalsBefore(GroupKey group) {
    if (isEmpty) {
      return null;
    }
    synchronized (this) {
      OfShards waiting = shardsBefore(group);
      return waiting == null ? null : waiting.drained;
    }
  }

  private Intake intakeOf(GroupKey group) {
    return routers.apply(group.id()).intakeOf(group);
  }

  private void noteIfEmpty() {
    isEmpty =
        queues.isEmpty() && shards.values().stream().allMatch(each -> each.proposals.isEmpty());
  }

  /* The numbers of shards. */

  private OfShards shardsOf(String name) {
    return shards.computeIfAbsent(name, first -> new OfShards());
  }

  /**
   * Returns the queue whose proposals by key may be for a group; null if there is none. A node's
   * copy of the catalog may lack new shards, so an unknown id can belong to any of them. An unknown
   * name may be that of such an id.
   */
  private @Nullable OfShards shardsBefore(GroupKey group) {
    String name = nameOf(group);
    String ofShards = shardsNameOf(group);
    OfShards found = null;
    for (Map.Entry<String, OfShards> each : shards.entrySet()) {
      OfShards waiting = each.getValue();
      if (waiting.named.contains(group)
          || (name != null && waiting.named.contains(GroupKey.of(name)))) {
        return waiting;
      } else if ((!waiting.proposals.isEmpty() && (name == null || each.getKey().equals(ofShards)))
          || (found == null && waiting.hasUnknownId && !groups.isReady(group))) {
        found = waiting;
      }
    }
    return found;
  }

  /** Returns null for an id that the copy of the catalog lacks. */
  private @Nullable String nameOf(GroupKey group) {
    return group.hasId() ? groups.nameOf(group.id()) : group.name();
  }

  private @Nullable String shardsNameOf(GroupKey group) {
    String name = nameOf(group);
    return name == null ? null : Shard.ofGroup(name).map(Shard::name).orElse(name);
  }

  /** Asks for a number until a deadline, unless another lookup ends by then. */
  private void lookUp(String name, OfShards waiting, long deadline) {
    if (waiting.lookups.stream().allMatch(other -> other - deadline > 0)) {
      waiting.lookups.add(deadline);
      long upTo = added;
      long nanos = Math.max(LEAST_TIMEOUT_NANOS, deadline - clock.nanos());
      var _ =
          routers
              .apply(Catalog.GROUP)
              .countShards(name, Duration.ofNanos(nanos))
              .whenCompleteAsync(
                  (count, failure) -> lookupEnded(name, waiting, deadline, upTo, count, failure),
                  loop);
    }
  }

  /**
   * Ends the wait of the requests that a lookup concerns, and asks again for the others.
   *
   * @param upTo the number of the last request before the lookup began
   */
  private synchronized void lookupEnded(
      String name,
      OfShards waiting,
      Long deadline,
      long upTo,
      @Nullable FeedAnswer told,
      @Nullable Throwable failure) {
    if (!waiting.equals(shards.get(name))) {
      return;
    }
    waiting.lookups.remove(deadline);
    if (told != null) {
      int count = told.getShards();
      ShardRoutes found = counts.routesFor(name, count);
      told.getSplitShardsList().forEach(index -> found.noteSplit(index, count));
      takeProposals(
          waiting,
          any -> true,
          held -> {
            held.proposal.group = requireNonNull(held.key).enter(found);
            place(held.proposal);
          });
      byte[] answer = ByteBuffer.allocate(Integer.BYTES).putInt(count).array();
      endCounts(waiting, each -> each.number <= upTo, answer);
    } else {
      failed(waiting, upTo, ControlResult.ofFailure(requireNonNull(failure)));
    }
    lookUpAgain(name, waiting);
    resumeOtherShards();
    noteIfEmpty();
  }

  private void lookUpAgain(String name, OfShards waiting) {
    Stream.concat(
            Stream.ofNullable(waiting.proposals.peek())
                .filter(first -> first.key != null)
                .map(first -> deadlineOf(first.proposal)),
            waiting.counts.stream().map(each -> each.query.deadline))
        .min((one, other) -> Long.signum(one - other))
        .ifPresent(next -> lookUp(name, waiting, next));
    if (waiting.proposals.isEmpty() && waiting.counts.isEmpty()) {
      shards.remove(name);
    }
  }

  /** Passes on the proposals that have waited only for those of other shards. */
  private void resumeOtherShards() {
    for (Map.Entry<String, OfShards> each : shards.entrySet()) {
      Held first = each.getValue().proposals.peek();
      if (first != null && first.key == null && !followsOtherShards(first)) {
        takeProposals(each.getValue(), _ -> false, _ -> {});
        lookUpAgain(each.getKey(), each.getValue());
        resumeOtherShards();
        return;
      }
    }
  }

  /** Silence ends the requests whose time is over, and a refusal those before the lookup. */
  private void failed(OfShards waiting, long upTo, ControlResult why) {
    boolean isSilence = why.status() == Status.TIMEOUT;
    long late = clock.nanos() + LEAST_TIMEOUT_NANOS;
    Status status = why.status().fate() == Status.Fate.NEVER ? why.status() : Status.UNAVAILABLE;
    ProposeResult result = ProposeResult.of(isSilence ? Status.CANCELLED : status, why.detail());
    takeProposals(
        waiting,
        held -> isSilence ? deadlineOf(held.proposal) - late < 0 : held.number <= upTo,
        held -> end(held.proposal, result));
    endCounts(
        waiting,
        each -> isSilence ? each.query.isOver(late) : each.number <= upTo,
        new NodeException(why.status(), why.detail()));
  }

  private static long deadlineOf(Proposal proposal) {
    return proposal.admittedAt + proposal.timeoutNanos;
  }

  /**
   * Removes the first proposals by key while they are due, and passes on the others between them.
   */
  private void takeProposals(OfShards waiting, Predicate<Held> isDue, Consumer<Held> byKey) {
    for (Held next = waiting.proposals.peek(); next != null; next = waiting.proposals.peek()) {
      if (next.key == null) {
        if (followsOtherShards(next)) {
          return;
        }
        place(next.proposal);
      } else if (isDue.test(next)) {
        byKey.accept(next);
      } else {
        return;
      }
      waiting.proposals.remove();
    }
    noteDrained(waiting);
  }

  /** Whether an earlier proposal that still waits may be for the group of one without a key. */
  private boolean followsOtherShards(Held held) {
    String own = shardsNameOf(held.proposal.group);
    return shards.entrySet().stream()
        .filter(each -> own == null || own.equals(each.getKey()))
        .map(each -> each.getValue().proposals.peek())
        .anyMatch(first -> first != null && first.number < held.number);
  }

  private void noteDrained(OfShards waiting) {
    CompletableFuture<Void> drained = waiting.drained;
    waiting.drained = new CompletableFuture<>();
    waiting.named.clear();
    waiting.hasUnknownId = false;
    routers.apply(0).callbacksOf(CALLBACKS).add(List.of(() -> drained.complete(null)));
  }

  private void endCounts(OfShards waiting, Predicate<Count> isDue, Object outcome) {
    List<PendingQuery> ended = waiting.counts.stream().filter(isDue).map(Count::query).toList();
    if (waiting.counts.removeIf(isDue)) {
      ended.forEach(query -> query.outcome = outcome);
      routers.apply(0).reportQueries(ended);
    }
  }

  /** Ends the requests that wait for numbers of shards, and doubts all known numbers. */
  synchronized void leaveCluster(String why) {
    ProposeResult result = ProposeResult.of(Status.UNAVAILABLE, why);
    for (OfShards waiting : shards.values()) {
      waiting.proposals.forEach(held -> end(held.proposal, result));
      noteDrained(waiting);
      endCounts(waiting, any -> true, new NodeException(Status.STOPPED, why));
    }
    shards.clear();
    counts.doubtAll();
    noteIfEmpty();
  }

  /* Names and ids. */

  /** Passes a proposal to the router of its group, or lets it wait for the copy of the catalog. */
  private void place(Proposal proposal) {
    GroupKey key = groups.resolve(proposal.group);
    if (!groups.isReady(key)) {
      queues
          .computeIfAbsent(key, absent -> new ArrayDeque<>())
          .add(new Held(++added, proposal, null));
      if (!ticks) {
        ticks = true;
        loop.execute(this::tick);
      }
      return;
    }
    if (key.hasId()) {
      release(key.id(), groups.nameOf(key.id()));
    }
    passOn(proposal, key);
  }

  /** Passes the proposals to the id and to the name of a known group to its router. */
  private void release(int id, @Nullable String name) {
    List<Held> all = new ArrayList<>(0);
    take(GroupKey.of(id), all);
    if (name != null) {
      take(GroupKey.of(name), all);
    }
    inOrder(all).forEach(proposal -> passOn(proposal, GroupKey.of(id)));
  }

  private void take(GroupKey key, List<Held> into) {
    ArrayDeque<Held> queue = queues.remove(key);
    if (queue != null) {
      into.addAll(queue);
    }
  }

  private void passOn(Proposal proposal, GroupKey group) {
    proposal.group = group;
    intakeOf(group).submit(proposal);
  }

  private static List<Proposal> inOrder(List<Held> some) {
    return some.stream()
        .sorted(Comparator.comparingLong(Held::number))
        .map(Held::proposal)
        .toList();
  }

  /** Thread: the loop. */
  private void tick() {
    long upTo;
    synchronized (this) {
      check();
      ticks = !queues.isEmpty();
      if (ticks) {
        loop.at(clock.nanos() + TICK_NANOS, this::tick);
      }
      if (!ticks || isCatchingUp) {
        return;
      }
      isCatchingUp = true;
      upTo = added;
    }
    var _ = groups.catchUp().whenCompleteAsync((done, why) -> caughtUp(upTo, why), loop);
  }

  private synchronized void caughtUp(long upTo, @Nullable Throwable failure) {
    isCatchingUp = false;
    if (failure == null) {
      caughtUpFor = upTo;
    } else {
      // A dependent future wraps the failure.
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      trouble = ExceptionText.rawMessage(cause);
    }
    check();
  }

  /** Passes on the proposals whose groups are known now, and ends those that cannot wait. */
  private void check() {
    List<Held> ended = new ArrayList<>(0);
    for (GroupKey key : List.copyOf(queues.keySet())) {
      int id = key.hasId() ? key.id() : idOf(key);
      if (!key.hasId() && id != KnownGroups.NO_ID) {
        release(id, key.name());
      } else if (key.hasId() && groups.knows(id)) {
        release(id, groups.nameOf(id));
      } else if (queues.containsKey(key)) {
        endUnknown(key, ended);
      }
    }
    noteIfEmpty();
    report(ended);
  }

  /** Groups must serve without the catalog, so an old id counts after half of the timeout. */
  private int idOf(GroupKey name) {
    ArrayDeque<Held> queue = queues.get(name);
    Held first = queue == null ? null : queue.element();
    return first != null
            && (first.number <= caughtUpFor
                || clock.nanos() - first.proposal.admittedAt >= first.proposal.timeoutNanos / 2)
        ? groups.lastIdOf(name.name())
        : groups.idOf(name.name());
  }

  private void endUnknown(GroupKey key, List<Held> ended) {
    ArrayDeque<Held> queue = requireNonNull(queues.get(key));
    long now = clock.nanos();
    for (Held next = queue.peek(); next != null; next = queue.peek()) {
      Proposal proposal = next.proposal;
      if (next.number <= caughtUpFor) {
        proposal.end(
            groups.isSplit(key)
                ? Proposal.SPLIT
                : ProposeResult.of(Status.INVALID_NODE, groups.describeAbsent(key)));
      } else if (now - proposal.admittedAt >= proposal.timeoutNanos) {
        proposal.end(
            ProposeResult.of(
                Status.CANCELLED,
                Proposal.tooLate(key.describe(Labels.NONE))
                    + "; the last attempt failed: "
                    + trouble));
      } else {
        return;
      }
      ended.add(queue.remove());
    }
    queues.remove(key);
  }

  private void end(Proposal proposal, ProposeResult result) {
    proposal.end(result);
    routers.apply(0).callBack(CALLBACKS, List.of(proposal));
  }

  private void report(List<Held> ended) {
    if (!ended.isEmpty()) {
      routers.apply(0).callBack(CALLBACKS, inOrder(ended));
    }
  }

  /**
   * Ends all requests, and refuses later ones. The router of a known group ends its proposals,
   * because it may have earlier ones.
   */
  synchronized void close(String why) {
    closed = why;
    ProposeResult result = ProposeResult.of(Status.UNAVAILABLE, why);
    while (shards.values().stream().anyMatch(each -> !each.proposals.isEmpty())) {
      for (OfShards waiting : shards.values()) {
        takeProposals(waiting, any -> true, held -> end(held.proposal, result));
      }
    }
    for (GroupKey key : List.copyOf(queues.keySet())) {
      int id = key.hasId() ? key.id() : groups.lastIdOf(key.name());
      if (id != KnownGroups.NO_ID && groups.knows(id)) {
        release(id, key.hasId() ? groups.nameOf(id) : key.name());
      }
    }
    List<Held> all = queues.values().stream().flatMap(ArrayDeque::stream).toList();
    queues.clear();
    all.forEach(each -> each.proposal.end(result));
    loop.execute(() -> report(all));
    leaveCluster(why);
  }
}

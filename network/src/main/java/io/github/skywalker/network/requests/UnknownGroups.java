package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The admitted proposals whose name or id a node's copy of the catalog lacks. They wait until the
 * copy has caught up, because a name and an id may turn out to be one group. Rule E16.
 *
 * <p>Thread: any. The fields are guarded by this object, which runs no code of the application.
 */
final class UnknownGroups {
  /** The period of the checks of the catalog and the deadlines, while proposals wait. */
  private static final long TICK_NANOS = 20_000_000;

  /** A proposal with its place in the order of all proposals. */
  private record Held(long number, Proposal proposal) {}

  private final KnownGroups groups;
  private final IntFunction<RequestRouter<?>> routers;
  private final RunLoop loop;
  private final Clock clock;

  /** Has no empty queues. */
  private final Map<GroupKey, ArrayDeque<Held>> queues = new LinkedHashMap<>();

  /** Becomes true only after the last proposals were passed on. Read without the lock. */
  private volatile boolean isEmpty = true;

  private long added;

  /** The copy has caught up after the calls up to this number. */
  private long caughtUpFor;

  private boolean isCatchingUp;
  private boolean ticks;
  private String trouble = "the catalog does not answer";

  UnknownGroups(
      KnownGroups groups, IntFunction<RequestRouter<?>> routers, RunLoop loop, Clock clock) {
    this.groups = groups;
    this.routers = routers;
    this.loop = loop;
    this.clock = clock;
  }

  boolean isEmpty() {
    return isEmpty;
  }

  /** Passes a proposal to the router of its group, or lets it wait for the copy of the catalog. */
  synchronized void place(Proposal proposal) {
    GroupKey key = groups.resolve(proposal.group);
    if (!groups.isReady(key)) {
      queues.computeIfAbsent(key, absent -> new ArrayDeque<>()).add(new Held(++added, proposal));
      isEmpty = false;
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
    isEmpty = queues.isEmpty();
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
    routers.apply(group.id()).intakeOf(group).submit(proposal);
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
    isEmpty = queues.isEmpty();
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

  private void report(List<Held> ended) {
    if (!ended.isEmpty()) {
      routers.apply(0).callBack(HeldRequests.CALLBACKS, inOrder(ended));
    }
  }

  /**
   * Ends all proposals. The router of a known group does that, because it may have earlier ones.
   */
  synchronized void close(ProposeResult result) {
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
    isEmpty = true;
  }
}

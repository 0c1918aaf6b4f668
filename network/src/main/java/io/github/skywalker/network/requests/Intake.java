package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Quota;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.RoomWaiters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Admits the requests to the groups of one shard, and passes them to the loop of the router. It
 * keeps the {@link Quota}s and the {@link QueueLimit} of each group to which the sender has
 * requests. Rules Q9, Q16.
 *
 * <p>Any group may use the places within the limits. When these are taken, a reserve is left for
 * the groups that have few requests and are not stalled.
 *
 * <p>Thread: any. The callers of different shards share no lock.
 */
final class Intake {
  /** A group whose requests have waited for this time without a success is stalled. */
  static final long STALL_NANOS = 1_000_000_000;

  /** The wait in a short queue, for timeouts from one second to ten. */
  private static final long SHORT_NANOS = 500_000_000;

  /** The part of its timeout that a proposal may be expected to wait, since the rate varies. */
  private static final double USABLE_TIME = 0.9;

  /** The state of a group that has waiting requests, or has recently executed a proposal. */
  private final class Account {
    final Quota proposals;
    final Quota queries;
    final QueueLimit queue;

    /** Null until a caller has waited for room. */
    @Nullable RoomWaiters waiters;

    /** Whether the {@link #queue} has counted answers, which outlast an empty queue. */
    boolean hasRate;

    /** The later of the last success and the begin of the wait. */
    long progressAt;

    /** The latest deadline among the waiting proposals. Later proposals have no earlier one. */
    long lastDeadline;

    Account(long now) {
      this.proposals = new Quota(shard, shared);
      this.queries = new Quota(shard, shared);
      this.queue = new QueueLimit(SHORT_NANOS, 0, now);
    }

    boolean hasRequests() {
      return proposals.taken() + queries.taken() > 0;
    }

    /** Whether the group could stall between the question for room and the proposal. */
    boolean stallsSoon(long now) {
      return hasRequests() && now - progressAt >= STALL_NANOS / 2;
    }

    boolean isIdle() {
      return !hasRequests() && (waiters == null || waiters.isEmpty());
    }
  }

  private final Executor loop;
  private final Clock clock;
  private final Labels labels;
  private final RequestBounds shared;
  private final int shard;
  private final Consumer<List<Proposal>> begin;

  // Guarded by `this`.
  private final Map<GroupKey, Account> accounts = new HashMap<>();
  private @Nullable String closed;

  /** The proposals for a task of the loop that has not begun; null if there is no such task. */
  private @Nullable List<Proposal> submitted;

  /** Like {@link #submitted}, for queries. */
  private @Nullable List<PendingQuery> asked;

  /**
   * Creates an open intake.
   *
   * @param shared the bounds of all shards together
   * @param begin takes admitted proposals on the loop
   */
  Intake(
      Executor loop,
      Clock clock,
      RequestBounds shared,
      int shard,
      Consumer<List<Proposal>> begin,
      Labels labels) {
    this.labels = labels;
    this.loop = loop;
    this.clock = clock;
    this.shared = shared;
    this.shard = shard;
    this.begin = begin;
  }

  /** Counts a proposal and passes it to the loop, before any {@link #close}; or refuses it. */
  synchronized @Nullable ProposeResult propose(Proposal proposal, Limits ofGroup) {
    ProposeResult refusal = admit(proposal, ofGroup);
    if (refusal == null) {
      submit(proposal);
    }
    return refusal;
  }

  /** Counts a proposal, or returns its refusal. */
  synchronized @Nullable ProposeResult admit(Proposal proposal, Limits ofGroup) {
    if (closed != null) {
      return ProposeResult.of(Status.INVALID_NODE, closed);
    }
    long now = clock.nanos();
    proposal.intake = this;
    proposal.admittedAt = now;
    GroupKey group = proposal.admittedFor;
    Account account = accountOf(group, now);
    int waiting = account.proposals.taken();
    // The first proposal passes, so that the group can refuse one that is too large for it.
    account.proposals.setBounds(
        ofGroup.requests(),
        waiting == 0 ? Math.max(ofGroup.bytes(), proposal.bytes) : ofGroup.bytes());
    long timeout = proposal.timeoutNanos;
    long timeLeft = waiting == 0 ? timeout : Math.max(timeout, account.lastDeadline - now);
    ProposeResult refusal =
        account.queue.admits(waiting, (long) (USABLE_TIME * timeLeft), now)
            ? take(group, account, account.proposals, "proposals to ", proposal.bytes, now)
            : account.queue.refusal(group, labels);
    if (refusal == null) {
      account.lastDeadline = now + timeLeft;
      account.queue.setShortNanos(Math.max(timeout / 20, Math.min(SHORT_NANOS, timeout / 2)));
      if (waiting == 0) {
        account.queue.flows();
      }
    } else if (refusal.status() == Status.OVERLOADED) {
      account.queue.refused(now);
    }
    return refusal;
  }

  private Account accountOf(GroupKey group, long now) {
    Account known = accounts.get(group);
    return known != null ? known : accounts.computeIfAbsent(group, key -> new Account(now));
  }

  private @Nullable ProposeResult take(
      GroupKey group, Account account, Quota quota, String what, int bytes, long now) {
    account.progressAt = account.hasRequests() ? account.progressAt : now;
    boolean fits = bytes <= shared.maxBytes();
    if (fits && quota.take(1, bytes, now - account.progressAt < STALL_NANOS)) {
      return null;
    }
    forgetIfUnused(group, account);
    String options = "maxPendingProposals (in a client: maxPendingRequests) or maxPendingBytes";
    return fits
        ? ProposeResult.of(Status.OVERLOADED, quota.refusal(what + group.describe(labels), options))
        : ProposeResult.of(
            Status.TOO_LARGE,
            "at most " + shared.maxBytes() + " bytes may wait (maxPendingBytes); got " + bytes);
  }

  /** Passes a proposal to the loop, which any intake has admitted. */
  synchronized void submit(Proposal proposal) {
    if (submitted == null) {
      List<Proposal> batch = new ArrayList<>();
      submitted = batch;
      asked = null;
      batch.add(proposal);
      loop.execute(() -> begin.accept(seal(batch)));
    } else {
      submitted.add(proposal);
    }
  }

  /** Like {@link #propose}, for a query. It begins after the proposals that were passed before. */
  synchronized @Nullable ProposeResult ask(
      PendingQuery query, long now, Consumer<List<PendingQuery>> onLoop) {
    ProposeResult refusal = admit(query, now);
    if (refusal == null) {
      submit(query, onLoop);
    }
    return refusal;
  }

  /** Counts a query, or returns its refusal. */
  synchronized @Nullable ProposeResult admit(PendingQuery query, long now) {
    if (closed != null) {
      return ProposeResult.of(Status.INVALID_NODE, closed);
    }
    Account account = accountOf(query.group, now);
    ProposeResult refusal =
        take(query.group, account, account.queries, "queries to ", query.question.length, now);
    query.isAdmitted = refusal == null;
    return refusal;
  }

  synchronized void submit(PendingQuery query, Consumer<List<PendingQuery>> onLoop) {
    if (asked == null) {
      List<PendingQuery> batch = new ArrayList<>();
      asked = batch;
      batch.add(query);
      loop.execute(() -> onLoop.accept(sealQueries(batch)));
    } else {
      asked.add(query);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private synchronized List<PendingQuery> sealQueries(List<PendingQuery> batch) {
    if (asked == batch) {
      asked = null;
    }
    return batch;
  }

  @SuppressWarnings("ReferenceEquality")
  private synchronized List<Proposal> seal(List<Proposal> batch) {
    if (submitted == batch) {
      submitted = null;
    }
    return batch;
  }

  /** Lets later requests go to a new task. */
  synchronized void seal() {
    asked = null;
    submitted = null;
  }

  /**
   * Frees the places of proposals with their results, which were admitted for one group. Returns
   * the callers that wait for room in it; null if none has waited.
   */
  synchronized @Nullable RoomWaiters release(List<Proposal> proposals) {
    long now = clock.nanos();
    long bytes = 0;
    int executed = 0;
    long waitedNanos = 0;
    for (Proposal proposal : proposals) {
      bytes += proposal.bytes;
      if (Objects.requireNonNull(proposal.result).status() == Status.OK) {
        executed++;
        waitedNanos = now - proposal.admittedAt;
      }
    }
    GroupKey group = proposals.get(0).admittedFor;
    Account account = Objects.requireNonNull(accounts.get(group));
    if (executed > 0) {
      account.hasRate = true;
      account.progressAt = now;
      account.queue.answered(executed, waitedNanos, now);
    }
    account.proposals.giveBack(proposals.size(), bytes);
    forgetIfUnused(group, account);
    return account.waiters;
  }

  /** Like {@link #release}, for queries. */
  synchronized @Nullable RoomWaiters releaseQueries(
      GroupKey group, int count, long bytes, boolean hasSucceeded) {
    Account account = Objects.requireNonNull(accounts.get(group));
    account.queries.giveBack(count, bytes);
    account.progressAt = hasSucceeded ? clock.nanos() : account.progressAt;
    forgetIfUnused(group, account);
    return account.waiters;
  }

  private void forgetIfUnused(GroupKey group, Account account) {
    if (account.isIdle() && !account.hasRate) {
      accounts.remove(group);
    }
  }

  /** Forgets the groups without requests, since many of them may have been deleted. */
  synchronized void forgetIdle() {
    accounts.values().removeIf(Account::isIdle);
  }

  /** Whether the queue of a group is short, and far from all bounds. */
  synchronized boolean hasRoom(GroupKey group) {
    Account account = accounts.get(group);
    if (account == null) {
      return shared.hasRoomForFirst();
    }
    return account.queue.isShort(account.proposals.taken())
        && account.proposals.isFarFromBounds(!account.stallsSoon(clock.nanos()));
  }

  /** Whether {@link #hasRoom} depends only on the places of other groups. */
  synchronized boolean dependsOnOthers(GroupKey group) {
    Account account = accounts.get(group);
    return account == null
        || (account.proposals.taken() == 0 && !account.stallsSoon(clock.nanos()));
  }

  /**
   * Adds a future that {@code callbacks} completes when the group has room. Returns false if the
   * intake is closed.
   */
  synchronized boolean awaitRoom(GroupKey group, CompletableFuture<Void> room, Executor callbacks) {
    if (closed != null) {
      return false;
    }
    Account account = accountOf(group, clock.nanos());
    if (account.waiters == null) {
      account.waiters =
          new RoomWaiters(
              () -> hasRoom(group), () -> dependsOnOthers(group), shared.line(), callbacks);
    }
    RoomWaiters waiters = account.waiters;
    waiters.add(room);
    if (hasRoom(group) || dependsOnOthers(group)) { // Otherwise a release follows.
      loop.execute(waiters::offerSoon);
    }
    return true;
  }

  /** Refuses all later requests. */
  synchronized void close(String why) {
    closed = why;
  }
}

package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.Quota;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.RoomLine;
import io.github.skywalker.util.RoomWaiters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Quota}s and the {@link QueueLimit} of each group to which a sender has requests,
 * and forgets those of the others. Rules Q9, Q16.
 *
 * <p>Any group may use the places within the limits. When these are taken, a reserve is left for
 * the groups that have few requests and are not stalled.
 *
 * <p>An object serves the groups of one shard, and shares its {@link RequestBounds} with the
 * others. Not thread-safe.
 */
final class Places {
  /** A group whose requests have waited for this time without a success is stalled. */
  static final long STALL_NANOS = 1_000_000_000;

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

    Account(GroupKey group, long now) {
      this.proposals = new Quota(() -> "proposals to " + group, shard, shared);
      this.queries = new Quota(() -> "queries to " + group, shard, shared);
      this.queue = new QueueLimit(now);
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

  private final RequestBounds shared;
  private final int shard;
  private final Map<GroupKey, Account> accounts = new HashMap<>();

  Places(RequestBounds shared, int shard) {
    this.shared = shared;
    this.shard = shard;
  }

  /** Takes a place for a proposal, or returns its refusal. */
  @Nullable ProposeResult admit(Proposal proposal, Limits ofGroup) {
    GroupKey group = proposal.admittedFor;
    long now = proposal.admittedAt;
    Account account = accountOf(group, now);
    int waiting = account.proposals.taken();
    // The first proposal passes, so that the group can refuse one that is too large for it.
    account.proposals.setBounds(
        ofGroup.requests(),
        waiting == 0 ? Math.max(ofGroup.bytes(), proposal.bytes) : ofGroup.bytes());
    ProposeResult refusal =
        account.queue.admits(waiting, proposal.timeoutNanos, now)
            ? take(group, account, account.proposals, proposal.bytes, now)
            : account.queue.refusal(group);
    if (refusal == null) {
      account.queue.admitted(waiting, proposal.timeoutNanos, now);
    } else if (refusal.status() == Status.OVERLOADED) {
      account.queue.refused(now);
    }
    return refusal;
  }

  /** Takes a place for a query, or returns its refusal. */
  @Nullable ProposeResult admitQuery(GroupKey group, int bytes, long now) {
    Account account = accountOf(group, now);
    return take(group, account, account.queries, bytes, now);
  }

  private Account accountOf(GroupKey group, long now) {
    Account known = accounts.get(group);
    return known != null ? known : accounts.computeIfAbsent(group, key -> new Account(key, now));
  }

  private @Nullable ProposeResult take(
      GroupKey group, Account account, Quota quota, int bytes, long now) {
    account.progressAt = account.hasRequests() ? account.progressAt : now;
    boolean fits = bytes <= shared.maxBytes();
    if (fits && quota.take(1, bytes, now - account.progressAt < STALL_NANOS)) {
      return null;
    }
    forgetIfUnused(group, account);
    return fits
        ? ProposeResult.of(Status.OVERLOADED, quota.refusal())
        : ProposeResult.of(
            Status.TOO_LARGE,
            "at most " + shared.maxBytes() + " bytes may wait (maxPendingBytes); got " + bytes);
  }

  /**
   * Frees the places of proposals with their results, which were admitted for one group. Returns
   * the callers that wait for room in it; null if none has waited.
   */
  @Nullable RoomWaiters release(List<Proposal> proposals, long now) {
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

  /** Like {@link #release}, for a query. */
  @Nullable RoomWaiters releaseQuery(GroupKey group, int bytes, boolean hasSucceeded, long now) {
    Account account = Objects.requireNonNull(accounts.get(group));
    account.queries.giveBack(bytes);
    account.progressAt = hasSucceeded ? now : account.progressAt;
    forgetIfUnused(group, account);
    return account.waiters;
  }

  private void forgetIfUnused(GroupKey group, Account account) {
    if (account.isIdle() && !account.hasRate) {
      accounts.remove(group);
    }
  }

  /** Forgets the groups without requests, since many of them may have been deleted. */
  void forgetIdle() {
    accounts.values().removeIf(Account::isIdle);
  }

  /** Whether the queue of a group is short, and far from all bounds. */
  boolean hasRoom(GroupKey group, long now) {
    Account account = accounts.get(group);
    if (account == null) {
      return shared.hasRoomForFirst();
    }
    return account.queue.isShort(account.proposals.taken())
        && account.proposals.isFarFromBounds(!account.stallsSoon(now));
  }

  /** Whether {@link #hasRoom} depends only on the places of other groups. */
  boolean dependsOnOthers(GroupKey group, long now) {
    Account account = accounts.get(group);
    return account == null || (account.proposals.taken() == 0 && !account.stallsSoon(now));
  }

  /** Returns the callers that wait for room in a group. Add one before the next call. */
  RoomWaiters waitersOf(GroupKey group, long now, Function<RoomLine, RoomWaiters> first) {
    Account account = accountOf(group, now);
    if (account.waiters == null) {
      account.waiters = first.apply(shared.line());
    }
    return account.waiters;
  }
}

package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.RequestBounds;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the requests of a sender that wait for their results: in count and bytes, and for each
 * group by a {@link QueueLimit}. Rules Q9, Q16.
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

  private static final class Usage {
    long requests;
    long bytes;

    void add(long count, long size) {
      requests += count;
      bytes += size;
    }

    boolean hasRoom(int size, long maxRequests, long maxBytes) {
      return requests < maxRequests && bytes + size <= maxBytes;
    }

    @Override
    public String toString() {
      return requests + " requests with " + bytes + " bytes";
    }
  }

  /** The places of a group that has waiting requests, or has recently executed a proposal. */
  private static final class Account {
    final Usage all = new Usage();
    final Usage proposals = new Usage();
    final QueueLimit queue;

    /** The callers that wait for room. */
    final ArrayDeque<CompletableFuture<Void>> waiters = new ArrayDeque<>(0);

    /** The bounds of the last proposal. */
    Limits limits = Limits.NONE;

    /** Whether the {@link #queue} has counted answers, which outlast an empty queue. */
    boolean hasRate;

    /** The later of the last success and the begin of the wait. */
    long progressAt;

    Account(long now) {
      this.queue = new QueueLimit(now);
    }

    boolean isIdle() {
      return all.requests == 0 && waiters.isEmpty();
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
    Account account = accounts.get(group);
    long waiting = account == null ? 0 : account.proposals.requests;
    ProposeResult refusal =
        account == null || account.queue.admits(waiting, proposal.timeoutNanos, now)
            ? take(group, account, proposal.bytes, ofGroup, now)
            : account.queue.refusal(group);
    if (refusal == null) {
      account = account != null ? account : accountOf(group, now);
      account.limits = ofGroup;
      account.queue.admitted(waiting, proposal.timeoutNanos, now);
    } else if (account != null && refusal.status() == Status.OVERLOADED) {
      account.queue.refused(now);
    }
    return refusal;
  }

  private Account accountOf(GroupKey group, long now) {
    return accounts.computeIfAbsent(group, absent -> new Account(now));
  }

  /**
   * Takes a place, or returns the refusal of the request.
   *
   * @param ofProposals the bounds of the proposals of the group; null for a query
   */
  @Nullable ProposeResult take(GroupKey group, int bytes, @Nullable Limits ofProposals, long now) {
    return take(group, accounts.get(group), bytes, ofProposals, now);
  }

  private @Nullable ProposeResult take(
      GroupKey group,
      @Nullable Account account,
      int bytes,
      @Nullable Limits ofProposals,
      long now) {
    if (bytes > shared.maxBytes()) {
      return ProposeResult.of(
          Status.TOO_LARGE,
          "at most " + shared.maxBytes() + " bytes may wait (maxPendingBytes); got " + bytes);
    }
    // The first proposal passes, so that the group can refuse one that is too large for it.
    if (account != null
        && ofProposals != null
        && account.proposals.requests > 0
        && !account.proposals.hasRoom(bytes, ofProposals.requests(), ofProposals.bytes())) {
      return overloaded(account.proposals + " wait for " + group, ofProposals);
    }
    if (!shared.take(shard, 1, bytes) && !takeReserve(account, bytes, now)) {
      Usage total = new Usage();
      total.add(shared.taken(), shared.takenBytes());
      long own = account == null ? 0 : account.all.requests;
      return overloaded(
          total + " wait, " + own + " of them for " + group,
          new Limits(shared.maxRequests(), shared.maxBytes()));
    }
    Account own = account != null ? account : accountOf(group, now);
    own.progressAt = own.all.requests == 0 ? now : own.progressAt;
    count(own, 1, bytes, ofProposals != null);
    return null;
  }

  private boolean takeReserve(@Nullable Account account, int bytes, long now) {
    if (account == null || account.all.requests == 0) {
      return shared.takeReserve(1, bytes, 0, 0);
    }
    return now - account.progressAt < STALL_NANOS
        && shared.takeReserve(1, bytes, account.all.requests, account.all.bytes);
  }

  private static ProposeResult overloaded(String waiting, Limits bound) {
    return ProposeResult.of(
        Status.OVERLOADED,
        waiting + "; at most " + bound.requests() + " with " + bound.bytes() + " bytes");
  }

  /**
   * Frees the places of proposals with their results, which were admitted for one group. Returns
   * whether callers wait for room in it.
   */
  boolean release(List<Proposal> proposals, long now) {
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
      account.queue.answered(executed, waitedNanos, now);
    }
    release(group, proposals.size(), bytes, true, executed > 0, now);
    return !account.waiters.isEmpty();
  }

  /** Frees the places of requests that have their results, and {@code bytes} together. */
  void release(
      GroupKey group,
      int requests,
      long bytes,
      boolean isProposal,
      boolean hasSucceeded,
      long now) {
    Account account = Objects.requireNonNull(accounts.get(group));
    count(account, -requests, -bytes, isProposal);
    shared.giveBack(shard, requests, bytes);
    account.progressAt = hasSucceeded ? now : account.progressAt;
    forgetIfUnused(group, account);
  }

  private void forgetIfUnused(GroupKey group, Account account) {
    if (account.isIdle() && !account.hasRate) {
      accounts.remove(group);
    }
  }

  /** Forgets the rates of the groups without requests, since many of them may have been deleted. */
  void forgetIdle() {
    accounts.values().removeIf(Account::isIdle);
  }

  /**
   * Whether the queue of a group is short, and far from all bounds. A group without proposals
   * always has room, so a caller needs to wait only for the results of that group.
   */
  boolean hasRoom(GroupKey group) {
    Account account = accounts.get(group);
    if (account == null || account.proposals.requests == 0) {
      return true;
    }
    Usage own = account.proposals;
    return account.queue.isShort(own.requests)
        && own.requests < account.limits.requests() / 2
        && own.bytes < account.limits.bytes() / 2
        && shared.isBelowShare(account.all.requests, account.all.bytes);
  }

  void addWaiter(GroupKey group, CompletableFuture<Void> waiter, long now) {
    accountOf(group, now).waiters.add(waiter);
  }

  int waitersOf(GroupKey group) {
    Account account = accounts.get(group);
    return account == null ? 0 : account.waiters.size();
  }

  /** Removes the oldest waiter of a group; returns null if there is none, or no room. */
  @Nullable CompletableFuture<Void> nextWaiter(GroupKey group) {
    Account account = accounts.get(group);
    if (account == null || !hasRoom(group)) {
      return null;
    }
    CompletableFuture<Void> next = account.waiters.poll();
    forgetIfUnused(group, account);
    return next;
  }

  private static void count(Account account, int change, long bytes, boolean isProposal) {
    account.all.add(change, bytes);
    if (isProposal) {
      account.proposals.add(change, bytes);
    }
  }
}

package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.ShardedLimit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the requests of a sender that wait for their results. Rule Q9.
 *
 * <p>Any group may use the places within the limits. When these are taken, a reserve is left for
 * the groups that have few requests and are not stalled.
 *
 * <p>An object serves the groups of one shard, and shares its {@link Bounds} with the others. Not
 * thread-safe.
 */
final class Places {
  /** The reserve is the limits divided by this number. */
  private static final int RESERVE_DIVISOR = 4;

  /** A group may hold the free part of the reserve divided by this number. */
  private static final int SHARE_DIVISOR = 8;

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

  /** The places of a group that has waiting requests. */
  private static final class Account {
    final Usage all = new Usage();
    final Usage proposals = new Usage();

    /** The later of the last success and the begin of the wait. */
    long progressAt;

    Account(long now) {
      this.progressAt = now;
    }
  }

  private final Limits limits;
  private final Bounds shared;
  private final int shard;
  private final Map<GroupKey, Account> accounts = new HashMap<>();

  Places(Bounds shared, int shard) {
    this.limits = shared.limits;
    this.shared = shared;
    this.shard = shard;
  }

  /**
   * Takes a place, or returns the refusal of the request.
   *
   * @param ofProposals the bounds of the proposals of the group; null for a query
   */
  @Nullable ProposeResult take(GroupKey group, int bytes, @Nullable Limits ofProposals, long now) {
    if (bytes > limits.bytes()) {
      return ProposeResult.of(
          Status.TOO_LARGE,
          "at most " + limits.bytes() + " bytes may wait (maxPendingBytes); got " + bytes);
    }
    Account account = accounts.get(group);
    // The first proposal passes, so that the group can refuse one that is too large for it.
    if (account != null
        && ofProposals != null
        && account.proposals.requests > 0
        && !account.proposals.hasRoom(bytes, ofProposals.requests(), ofProposals.bytes())) {
      return overloaded(account.proposals + " wait for " + group, ofProposals);
    }
    ProposeResult refusal =
        takeWithinLimits(bytes) ? null : takeReserve(group, account, bytes, now);
    if (refusal != null) {
      return refusal;
    }
    if (account == null) {
      account = new Account(now);
      accounts.put(group, account);
    }
    count(account, 1, bytes, ofProposals != null);
    return null;
  }

  private boolean takeWithinLimits(int bytes) {
    if (!shared.requests.take(shard, 1)) {
      return false;
    }
    if (!shared.bytes.take(shard, bytes)) {
      shared.requests.giveBack(shard, 1);
      return false;
    }
    return true;
  }

  /** Takes a place beyond the limits, or returns the refusal of the request. */
  private @Nullable ProposeResult takeReserve(
      GroupKey group, @Nullable Account account, int bytes, long now) {
    synchronized (shared) {
      Usage total = new Usage();
      total.add(shared.requests.taken(), shared.bytes.taken());
      if (!total.hasRoom(bytes, limits.requests(), limits.bytes())
          && !fitsReserve(total, account, bytes, now)) {
        long own = account == null ? 0 : account.all.requests;
        return overloaded(total + " wait, " + own + " of them for " + group, limits);
      }
      shared.requests.takeAnyway(1);
      shared.bytes.takeAnyway(bytes);
      return null;
    }
  }

  private boolean fitsReserve(Usage total, @Nullable Account account, int bytes, long now) {
    long freeRequests = free(limits.requests(), total.requests);
    long freeBytes = free(limits.bytes(), total.bytes);
    if (account == null) {
      return freeRequests > 0 && bytes <= freeBytes;
    }
    // A bound that is not reached does not restrict the share.
    return now - account.progressAt < STALL_NANOS
        && account.all.hasRoom(
            bytes,
            total.requests < limits.requests() ? Long.MAX_VALUE : freeRequests / SHARE_DIVISOR,
            total.bytes + bytes <= limits.bytes() ? Long.MAX_VALUE : freeBytes / SHARE_DIVISOR);
  }

  /** Returns the free part of a limit and its reserve. */
  private static long free(long limit, long used) {
    return Math.min(limit, Long.MAX_VALUE / 2) + limit / RESERVE_DIVISOR - used;
  }

  private static ProposeResult overloaded(String waiting, Limits bound) {
    return ProposeResult.of(
        Status.OVERLOADED,
        waiting + "; at most " + bound.requests() + " with " + bound.bytes() + " bytes");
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
    shared.requests.giveBack(shard, requests);
    shared.bytes.giveBack(shard, bytes);
    if (account.all.requests == 0) {
      accounts.remove(group);
    } else if (hasSucceeded) {
      account.progressAt = now;
    }
  }

  private static void count(Account account, int change, long bytes, boolean isProposal) {
    account.all.add(change, bytes);
    if (isProposal) {
      account.proposals.add(change, bytes);
    }
  }
}

package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.RequestBounds;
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

  private final RequestBounds shared;
  private final int shard;
  private final Map<GroupKey, Account> accounts = new HashMap<>();

  Places(RequestBounds shared, int shard) {
    this.shared = shared;
    this.shard = shard;
  }

  /**
   * Takes a place, or returns the refusal of the request.
   *
   * @param ofProposals the bounds of the proposals of the group; null for a query
   */
  @Nullable ProposeResult take(GroupKey group, int bytes, @Nullable Limits ofProposals, long now) {
    if (bytes > shared.maxBytes()) {
      return ProposeResult.of(
          Status.TOO_LARGE,
          "at most " + shared.maxBytes() + " bytes may wait (maxPendingBytes); got " + bytes);
    }
    Account account = accounts.get(group);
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
    if (account == null) {
      account = new Account(now);
      accounts.put(group, account);
    }
    count(account, 1, bytes, ofProposals != null);
    return null;
  }

  private boolean takeReserve(@Nullable Account account, int bytes, long now) {
    if (account == null) {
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

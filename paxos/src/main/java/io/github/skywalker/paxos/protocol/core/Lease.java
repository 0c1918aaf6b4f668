package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The lease of this node in a group. While it is live, no other lease is, and without fast failover
 * nothing is chosen in a higher ballot. It is live while a majority has confirmed this node's
 * ballot, each member with the stamp of a grant that has not run out: Rule L3.
 *
 * <p>The lease ends for good when its ballot is released, or when a membership change is proposed
 * or recovered in it: Rules L7, L8.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public final class Lease {

  /**
   * The confirmations at one moment; never changed.
   *
   * @param counts whether the ballot is prepared
   * @param notBefore when all leases of lower ballots have ended; {@code Long.MIN_VALUE} if the
   *     promises have shown that: Rule F3
   * @param confirmed three numbers for each confirmation, with the newest last: the member, and the
   *     boot count and the number of the stamp
   */
  private record View(
      Ballot ballot, Voters voters, boolean counts, long notBefore, long[] confirmed) {
    int size() {
      return confirmed.length / 3;
    }

    int member(int index) {
      return (int) confirmed[3 * index];
    }

    GrantStamp stamp(int index) {
      return new GrantStamp((int) confirmed[3 * index + 1], confirmed[3 * index + 2]);
    }

    /** The index of the newest confirmation of a member; -1 if there is none. */
    int newestOf(int member) {
      int index = size() - 1;
      while (index >= 0 && member(index) != member) {
        index--;
      }
      return index;
    }
  }

  private static final long[] NONE = {};
  private static final long MAX_CHECK_AGE_NANOS = 10_000_000;

  private final int self;
  private final boolean mayBeOverridden;
  private final Grants grants;
  private volatile View view;

  /** The view from which {@link #liveUntil} was computed; null if the result is invalid. */
  private @Nullable View checked;

  /** When the last result of {@link #wasLiveRecently} expires. */
  private long liveUntil;

  /**
   * Makes the lease of a group.
   *
   * @param mayBeOverridden whether the group has fast failover on this node
   */
  Lease(int self, boolean mayBeOverridden, Grants grants, Voters voters) {
    this.self = self;
    this.mayBeOverridden = mayBeOverridden;
    this.grants = grants;
    this.view = new View(Ballot.ZERO, voters, false, Long.MIN_VALUE, NONE);
  }

  Voters voters() {
    return view.voters;
  }

  /** Begins with a new ballot, which is not prepared and not confirmed. */
  void begin(Ballot ballot, Voters itsVoters) {
    view = new View(ballot, itsVoters, false, Long.MIN_VALUE, NONE);
  }

  /** A promise says that the lease of a lower ballot may be live for this long. Rule F3. */
  void delay(long nanos, long nowNanos) {
    if (nanos > Grants.left(view.notBefore, nowNanos)) {
      view = new View(view.ballot, view.voters, view.counts, nowNanos + nanos, view.confirmed);
    }
  }

  /**
   * For how long the lease of a lower ballot may still be live. None is if all members have
   * confirmed this ballot, since a member ends its own ballot before it confirms another. Rule F3.
   */
  long delayNanos(long nowNanos) {
    return delayNanos(view, nowNanos);
  }

  private long delayNanos(View now, long nowNanos) {
    long left = Grants.left(now.notBefore, nowNanos);
    return left == 0 || isConfirmedByAll(now) ? 0 : left;
  }

  /** The ballot is prepared: the lease may become live. */
  void prepared() {
    view = new View(view.ballot, view.voters, true, view.notBefore, view.confirmed);
  }

  /** Ends the lease for good in this ballot. */
  void end() {
    view = new View(Ballot.ZERO, view.voters, false, Long.MIN_VALUE, NONE);
  }

  /**
   * A member has confirmed that its promise is exactly this ballot. Its earlier confirmations still
   * count with the earlier grants, until a grant with the new stamp arrives.
   */
  void confirm(int member, Ballot itsPromise, GrantStamp stamp) {
    View now = view;
    int newest = now.newestOf(member);
    if (!itsPromise.equals(now.ballot)
        || !stamp.newerThan(newest < 0 ? GrantStamp.NONE : now.stamp(newest))) {
      return;
    }
    LongStream.Builder more = LongStream.builder();
    for (int i = 0; i < now.size(); i++) {
      if (now.member(i) != member || grants.heldUntil(member, now.stamp(i)) != Long.MIN_VALUE) {
        more.add(now.member(i)).add(now.stamp(i).boot()).add(now.stamp(i).number());
      }
    }
    more.add(member).add(stamp.boot()).add(stamp.number());
    view = new View(now.ballot, now.voters, now.counts, now.notBefore, more.build().toArray());
  }

  /** Whether a member has confirmed this ballot, with or without a grant. */
  boolean isConfirmedBy(int member) {
    return view.newestOf(member) >= 0;
  }

  /** Whether every other member has confirmed this ballot, with or without a grant. */
  boolean isConfirmedByAll() {
    return isConfirmedByAll(view);
  }

  private boolean isConfirmedByAll(View now) {
    for (int node : now.voters.nodes()) {
      if (node != self && now.newestOf(node) < 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether the newest grant of a connected member has a stamp that none of its confirmations has.
   */
  boolean lacksConfirmation(int member) {
    View now = view;
    GrantStamp granted = grants.stampOf(member);
    return now.counts
        && member != self
        && !grants.isDisconnected(member)
        && !granted.equals(GrantStamp.NONE)
        && IntStream.range(0, now.size())
            .noneMatch(i -> now.member(i) == member && now.stamp(i).equals(granted));
  }

  /**
   * Whether the next grants of connected members extend the lease without more confirmations.
   *
   * @param until a member counts only if its newest grant lasts beyond this time
   */
  boolean isRenewed(long until) {
    int[] nodes = view.voters.nodes();
    int renewing = 0;
    for (int node : nodes) {
      boolean grantsAgain =
          !grants.isDisconnected(node)
              && Grants.left(grants.heldUntil(node, grants.stampOf(node)), until) > 0;
      renewing += node == self || (grantsAgain && !lacksConfirmation(node)) ? 1 : 0;
    }
    return renewing > nodes.length / 2;
  }

  /**
   * For how long the lease is live; 0 if it is not. This node's own vote needs no grant: Rule L4.
   * Thread: any.
   */
  public long leftNanos(long nowNanos) {
    View now = view;
    return delayNanos(now, nowNanos) > 0 ? 0 : confirmedNanos(now, nowNanos);
  }

  /** Whether a read can rely on the lease. Rules R3, F4. */
  boolean coversReads(long nowNanos) {
    return !mayBeOverridden && leftNanos(nowNanos) > 0;
  }

  /**
   * Like {@link #leftNanos}, but also while the lease waits for the end of an earlier one. Thread:
   * any.
   */
  public long confirmedNanos(long nowNanos) {
    return confirmedNanos(view, nowNanos);
  }

  private long confirmedNanos(View now, long nowNanos) {
    int[] nodes = now.voters.nodes();
    if (!now.counts || nodes.length == 0) {
      return 0;
    }
    grants.noticeSuspension(nowNanos);
    long[] left = new long[nodes.length];
    for (int i = 0; i < nodes.length; i++) {
      left[i] = nodes[i] == self ? Long.MAX_VALUE : grantLeft(nodes[i], now, nowNanos);
    }
    Arrays.sort(left);
    return left[nodes.length - (nodes.length / 2 + 1)];
  }

  /**
   * Whether the lease is live, by a result of {@link #confirmedNanos} that may be up to 10 ms old.
   * That is precise enough for the timer of {@link LeaseMonitor}, but not for reads and promises.
   */
  @SuppressWarnings("ReferenceEquality") // Each change creates a new view.
  boolean wasLiveRecently(long nowNanos) {
    boolean isChanged = checked != view;
    if (isChanged) {
      checked = view;
    }
    if (isChanged || liveUntil - nowNanos <= 0) {
      liveUntil = nowNanos + Math.min(confirmedNanos(nowNanos), MAX_CHECK_AGE_NANOS);
    }
    return liveUntil - nowNanos > 0;
  }

  /** Makes the next call of {@link #wasLiveRecently} read the grants again. */
  void grantsChanged() {
    checked = null;
  }

  private long grantLeft(int member, View now, long nowNanos) {
    long most = 0;
    for (int i = 0; i < now.size(); i++) {
      long until =
          now.member(i) == member ? grants.heldUntil(member, now.stamp(i)) : Long.MIN_VALUE;
      most = until == Long.MIN_VALUE ? most : Math.max(most, until - nowNanos);
    }
    return most;
  }
}

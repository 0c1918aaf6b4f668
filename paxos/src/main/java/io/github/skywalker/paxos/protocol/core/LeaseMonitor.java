package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Times;
import org.jspecify.annotations.Nullable;

/**
 * Watches the lease of a prepared node. It asks for the confirmations that the lease lacks, and
 * ends a ballot that has had no live lease for the length of a lease: Rule L11.
 */
final class LeaseMonitor {

  private final long leaseNanos;
  private final Lease lease;
  private final StepOutput out;
  private final long retryNanos;

  /** Null unless a confirmation is being asked for. */
  private @Nullable RetryTimer asking;

  /** Whether the requests pause. A node that starts can need a minute to open all its groups. */
  private boolean awaitsOpening;

  /** When the ballot ends if it has no live lease until then. */
  private long checkAt = Times.NEVER;

  /** Since when the ballot has had no live lease; {@link Times#NEVER} if it has one. */
  private long withoutSince = Times.NEVER;

  LeaseMonitor(long leaseNanos, long retryNanos, Lease lease, StepOutput out) {
    this.leaseNanos = leaseNanos;
    this.lease = lease;
    this.out = out;
    this.retryNanos = retryNanos;
  }

  /** The ballot has ended. */
  void end() {
    checkAt = Times.NEVER;
    withoutSince = Times.NEVER;
    awaitsOpening = false;
    asking = null;
  }

  /** Asks each member for a confirmation if none has the stamp of its newest grant. */
  void confirm(Ballot ballot, Voters voters, long now) {
    for (int node : voters.nodes()) {
      if (lease.lacksConfirmation(node) && !out.deliveries().isUnopenedAt(node)) {
        out.send(node, new Message.Confirm(ballot, 0));
      }
    }
    askAgainIfLacking(voters, now);
  }

  /**
   * Whether the lease has begun or ended, or confirmations have to be asked for. A member changes
   * its stamp again and again while it catches up. So the requests wait until the stamps have
   * settled, unless the lease needs them to continue.
   */
  boolean needsGrants(Voters voters, boolean areSettled, long now) {
    if ((withoutSince == Times.NEVER) == (lease.confirmedNanos(now) == 0)) {
      return true;
    }
    for (int node : voters.nodes()) {
      if (lease.lacksConfirmation(node)
          && !(awaitsOpening && out.deliveries().isUnopenedAt(node))) {
        // The next check comes within half a lease, and the answers need some time.
        return areSettled || !lease.isRenewed(now + leaseNanos / 2 + leaseNanos / 10);
      }
    }
    return false;
  }

  /** Repeats the requests that are neither answered nor still queued. */
  void askAgain(Ballot ballot, Voters voters, long now) {
    for (int node : voters.nodes()) {
      if (lease.lacksConfirmation(node) && asking != null && asking.mayRepeat(node)) {
        out.send(node, new Message.Confirm(ballot, 0));
      }
    }
    askAgainIfLacking(voters, now);
  }

  /** Repeats the requests as long as a confirmation is missing. */
  void askAgainIfLacking(Voters voters, long now) {
    awaitsOpening = false;
    for (int node : voters.nodes()) {
      if (lease.lacksConfirmation(node)) {
        if (!out.deliveries().isUnopenedAt(node)) {
          if (asking == null) {
            asking =
                RetryTimer.started(
                    retryNanos, out, () -> voters.stream().filter(lease::lacksConfirmation), now);
          }
          return;
        }
        awaitsOpening = true;
      }
    }
    asking = null;
  }

  /** A heartbeat has named the group. Continues the requests that have waited for its opening. */
  void reported(Ballot ballot, Voters voters, long now) {
    if (awaitsOpening) {
      confirm(ballot, voters, now);
    }
  }

  /**
   * Notes whether the lease is live. Called at the end of each step of a prepared node. A live
   * lease needs no timer: it ends in a step, or when a grant runs out, which causes {@link
   * Event.GrantsChanged}. Rule Q6.
   */
  void watch(long now) {
    if (lease.wasLiveRecently(now)) {
      withoutSince = Times.NEVER;
      checkAt = Times.NEVER;
    } else if (withoutSince == Times.NEVER) {
      withoutSince = now;
      checkAt = now + leaseNanos;
    }
  }

  /** Whether the lease is not live, or waits for a member to open the group. */
  boolean isWaiting() {
    return awaitsOpening || withoutSince != Times.NEVER;
  }

  /** Whether the ballot has had no live lease for the length of a lease. */
  boolean hasExpired(long now) {
    return withoutSince != Times.NEVER && now - withoutSince >= leaseNanos;
  }

  /** Whether it is time to ask again for missing confirmations. */
  boolean isRequestDue(long now) {
    return asking != null && asking.due(now);
  }

  /** When the next call of {@link #hasExpired} or {@link #isRequestDue} is due. */
  long deadline() {
    return Math.min(checkAt, RetryTimer.deadlineOf(asking));
  }
}

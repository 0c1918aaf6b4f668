package io.github.skywalker.examples.journey.server;

import java.time.Duration;

/**
 * Decides whether a server that hears no majority is cut off. After a pause of the server itself,
 * the heartbeats of the others may only be unread, so they get a quarter of a lease to arrive.
 */
final class Silence {
  private final long leaseNanos;
  private long checkedAt;
  private long resumedAt;
  private long excusedUntil;
  private boolean hasHeardMajority;
  private boolean isSilent;

  Silence(Duration lease, long now) {
    this.leaseNanos = lease.toNanos();
    this.checkedAt = now;
    this.resumedAt = now - leaseNanos;
  }

  /** Takes the result of a frequent check. A server that is starting is not cut off. */
  boolean isCutOff(boolean hearsMajority, long now) {
    if (now - checkedAt > leaseNanos / 4) {
      resumedAt = now;
    }
    checkedAt = now;
    if (!isSilent) { // Further pauses do not extend the time.
      excusedUntil = resumedAt + leaseNanos / 4;
    }
    isSilent = !hearsMajority;
    hasHeardMajority |= hearsMajority;
    return hasHeardMajority && isSilent && now - excusedUntil >= 0;
  }
}

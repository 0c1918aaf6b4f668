package io.github.skywalker.paxos.controllers.health;

import java.util.function.BooleanSupplier;

/**
 * Notices that this node was paused or cut off from all peers, and tells whether it has caught up
 * since. Only then are its groups examined, so progress causes no work at other times. Rule N5.
 */
public final class Absence {
  /** A report of a peer counts as overdue only after one to two leases. */
  private static final int WATCHED_LEASES = 2;

  private final long leaseNanos;

  // Thread: heartbeat loop.
  private boolean hasHadPeers;
  private long lastBeat;

  /** The last time at which this node was absent. */
  private volatile long absentAt;

  /** The value of {@link #absentAt} after which this node has caught up. */
  private volatile long caughtUpAfter;

  public Absence(long leaseNanos) {
    this.leaseNanos = leaseNanos;
  }

  /** Called for each heartbeat. Thread: heartbeat loop. */
  public void beat(boolean hearsPeers, long now) {
    if (hasHadPeers && (!hearsPeers || now - lastBeat >= leaseNanos)) {
      absentAt = now;
    }
    hasHadPeers |= hearsPeers;
    lastBeat = now;
  }

  /** Ends the last absence, unless the machines lack overdue values. Thread: monitor loop. */
  public void check(BooleanSupplier lacksOverdueValues, long now) {
    long last = absentAt;
    if (last != caughtUpAfter
        && now - last >= WATCHED_LEASES * leaseNanos
        && !lacksOverdueValues.getAsBoolean()) {
      caughtUpAfter = last;
    }
  }

  /** Returns whether this node may still lack what it has missed. Thread: any. */
  public boolean isCatchingUp() {
    return absentAt != caughtUpAfter;
  }
}

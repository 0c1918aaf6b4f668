package io.github.skywalker.paxos.controllers.health;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats.GroupProgress;

/**
 * One group on a peer, as its heartbeats have reported it. The numbers change in place.
 *
 * <p>Thread: heartbeat loop for changes, any for reading.
 */
public final class HostedReplica {
  /** Most replicas have the same state, apart from their group and its numbers. */
  private static final Interner<GroupProgress> STATES = Interners.newWeakInterner();

  private final int group;
  private volatile GroupProgress state;

  private volatile long chosenUpTo;
  private volatile long storedUpTo;
  private volatile long catchUpTo;

  /** The contact with the peer in which {@link #catchUpTo} was set. */
  private int contact;

  /*
   * Three reports of chosenUpTo show how far the peer had come a lease ago. The middle one stays
   * until it has that age, and the old one had that age when the middle one arrived. Guarded by this.
   */
  private long old;
  private long middle;
  private long middleAt;
  private long lastAt;

  HostedReplica(GroupProgress first, int contact, long now) {
    this.group = first.group();
    this.state = STATES.intern(first.withoutNumbers());
    this.chosenUpTo = first.chosenUpTo();
    this.storedUpTo = first.storedUpTo();
    this.catchUpTo = first.chosenUpTo();
    this.contact = contact;
    this.middle = first.chosenUpTo();
    this.middleAt = now;
    this.lastAt = now;
  }

  public int group() {
    return group;
  }

  /** The last report, {@linkplain GroupProgress#withoutNumbers without its numbers}. */
  public GroupProgress state() {
    return state;
  }

  void setState(GroupProgress next) {
    state = STATES.intern(next.withoutNumbers());
  }

  /**
   * Takes the numbers of a report.
   *
   * @param isCurrent whether the peer has told all changes since the present contact began
   */
  synchronized void advance(
      long chosen, long stored, int presentContact, boolean isCurrent, long now, long leaseNanos) {
    if (!isCurrent && contact != presentContact) {
      catchUpTo = chosen;
    }
    contact = presentContact;
    if (middle == 0 || now - middleAt >= leaseNanos) {
      old = upToAt(now - leaseNanos);
      middle = chosen;
      middleAt = now;
    }
    lastAt = now;
    chosenUpTo = chosen;
    if (storedUpTo != stored) {
      storedUpTo = stored;
    }
  }

  /** Raises {@link #catchUpTo} to the last report. */
  void includeMissed() {
    catchUpTo = chosenUpTo;
  }

  /** Returns the newest {@link #chosenUpTo} that had arrived at a time, which is a lease ago. */
  synchronized long upToAt(long nanos) {
    if (nanos - lastAt >= 0) {
      return chosenUpTo;
    }
    return nanos - middleAt >= 0 ? middle : old;
  }

  public long chosenUpTo() {
    return chosenUpTo;
  }

  /** See {@link GroupProgress#storedUpTo}. */
  public long storedUpTo() {
    return storedUpTo;
  }

  /**
   * The first {@code chosenUpTo} that the peer has reported since it was last connected or silent.
   * This node has missed the values up to that instance, or knows them.
   */
  long catchUpTo() {
    return catchUpTo;
  }
}

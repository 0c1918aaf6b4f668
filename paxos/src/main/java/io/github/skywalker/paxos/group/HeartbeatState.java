package io.github.skywalker.paxos.group;

import io.github.skywalker.paxos.group.status.GroupView;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * Whether the next heartbeat must report a group, and which peers have another group with its id.
 * Thread: any, unless a method says otherwise.
 */
public final class HeartbeatState {

  /** The kind of report in the next heartbeat. A state includes the progress. */
  public enum News {
    /** The replica may have learned or stored further values, or has got a read. */
    PROGRESS,
    /** Any other part of its report may have changed. */
    STATE
  }

  private static final int HAS_PROGRESS = 1;
  private static final int HAS_STATE = 2;

  /** 0 without news. */
  private static final AtomicIntegerFieldUpdater<HeartbeatState> NEWS =
      AtomicIntegerFieldUpdater.newUpdater(HeartbeatState.class, "news");

  private volatile int news;

  /** The peers whose group with this id has other founding members; never changed, but replaced. */
  private volatile Set<Integer> strangers = Set.of();

  /**
   * Notes the founding members that a peer has reported for this id. Thread: heartbeat loop.
   *
   * @param founders see {@link GroupView#foundersHash}
   */
  public void heardFounders(GroupView own, int peer, int founders) {
    if (own.hasOtherFounders(founders) != isStranger(peer)) {
      Set<Integer> changedPeers = new TreeSet<>(strangers);
      var _ = changedPeers.add(peer) || changedPeers.remove(peer);
      strangers = changedPeers;
    }
  }

  /**
   * Whether a peer has another group with this id, so that its messages must be dropped. Rule M8.
   */
  public boolean isStranger(int peer) {
    Set<Integer> known = strangers;
    return !known.isEmpty() && known.contains(peer);
  }

  /** Notes news for the next heartbeat. Returns true if there was none before. */
  public boolean add(News kind) {
    int level = kind == News.STATE ? HAS_STATE : HAS_PROGRESS;
    return news < level && NEWS.getAndAccumulate(this, level, Math::max) == 0;
  }

  /** Returns and clears the news of a group that has any. Thread: heartbeat loop. */
  public News take() {
    return NEWS.getAndSet(this, 0) == HAS_STATE ? News.STATE : News.PROGRESS;
  }

  public boolean hasNews() {
    return news != 0;
  }
}

package io.github.skywalker.paxos.runtime.changes;

import java.util.NavigableSet;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** Describes the groups and the changes that one controller follows. Immutable. */
public record Subscription(
    ChangedGroups changes,
    String name,
    Supplier<NavigableSet<Integer>> all,
    Interest interest,
    Supplier<?> facts) {
  /** The changes that a list gets. Each constant includes the earlier ones. */
  enum Interest {
    OWN,
    PEERS,
    PROGRESS
  }

  static final int SLICE = 256;

  /** Covers other groups than the open ones. The supplier returns a view of their ids. */
  public Subscription over(Supplier<NavigableSet<Integer>> groups) {
    return new Subscription(changes, name, groups, interest, facts);
  }

  /** Also follows {@link ChangedGroups#progressed}. */
  public Subscription withProgress() {
    return new Subscription(changes, name, all, Interest.PROGRESS, facts);
  }

  /** Does not follow {@link ChangedGroups#peerChanged}. */
  public Subscription withoutPeers() {
    return new Subscription(changes, name, all, Interest.OWN, facts);
  }

  boolean followsProgress() {
    return interest == Interest.PROGRESS;
  }

  /**
   * Names facts of the whole node that can cause work in any group. Each round reads them, and
   * examines all groups if they do not equal those of the round before.
   */
  public Subscription dependingOn(Supplier<?> ofNode) {
    return new Subscription(changes, name, all, interest, ofNode);
  }

  /**
   * Creates a list. Its first round examines all groups.
   *
   * @param hasWork has no effects. Each change that can make it true must be published, or be
   *     passed to {@link WorkList#changed}. A list that has no round for a minute may miss the
   *     deletion of a group.
   */
  public WorkList list(IntPredicate hasWork) {
    return changes.add(this, hasWork, group -> false, Integer.MAX_VALUE);
  }

  /** Creates a tally. Its first update reads all groups. */
  public <T> Tally<T> tally(Tally.Reader<T> read, Tally.Sums<T> sums) {
    return new Tally<>(this, read, sums, Integer.MAX_VALUE);
  }

  /**
   * Creates a tally for a group loop, which must not be held up. Each later update reads the
   * published groups, and a slice of those with progress or a changed fact of the node.
   */
  public <T> Tally<T> tallyInSlices(Tally.Reader<T> read, Tally.Sums<T> sums) {
    return new Tally<>(this, read, sums, SLICE);
  }
}

package io.github.skywalker.paxos.group.digest;

import io.github.skywalker.paxos.protocol.budget.DigestSchedule;
import io.github.skywalker.paxos.protocol.life.Evidence;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The digests of one group that were computed on this node or received from others. Keeps those of
 * the last instances, since nodes reach an instance at different times. A node that takes few
 * rounds is late by as many, so an instance is kept longer the more often it is divisible by two.
 * The digests of an instance also stay while this node is about to compute its own for it.
 */
final class GroupDigests {

  /** The number of kept instances with the same number of factors of two. */
  static final int KEPT_OF_A_LEVEL = 2;

  private static final int MAX_WANTED = 4;

  private final int self;
  private final long patienceNanos;
  final DigestSchedule.Rounds rounds;

  /** The digests by instance and node id. */
  private final TreeMap<Long, Map<Integer, NodeDigests>> digests = new TreeMap<>();

  private Set<Integer> members = Set.of();

  /** The difference that was reported last; null if the states have been equal since. */
  private @Nullable Difference reported;

  /** For the instances that requests name, whether one of them is urgent. */
  private final TreeMap<Long, Boolean> wanted = new TreeMap<>();

  /** Whether the request for the instance that the machines have just reached is urgent. */
  private boolean isUrgent;

  /** The instance of the last state that this node has captured; 0 if there is none. */
  private long captured;

  /** Whether this node is computing digests. */
  private boolean isComputing;

  /** Whether the last own digests have failed. */
  boolean hasFailed;

  private StateComparison.@Nullable Listener listener;

  /**
   * Creates the digests of a group on a node.
   *
   * @param patienceNanos the wait for the digests of further members, if none has a majority
   */
  GroupDigests(int self, DigestSchedule.Rounds rounds, long patienceNanos) {
    this.self = self;
    this.rounds = rounds;
    this.patienceNanos = patienceNanos;
  }

  /* Requests. */

  /** See {@link StateComparison#want}. A replica that lags keeps the oldest and the newest ones. */
  long want(long instance, boolean isUrgent) {
    wanted.merge(instance, isUrgent, Boolean::logicalOr);
    if (wanted.size() > MAX_WANTED) {
      wanted.remove(wanted.lowerKey(wanted.lastKey()));
    }
    return wanted.firstKey();
  }

  boolean isWanted(long instance) {
    return wanted.containsKey(instance);
  }

  /** See {@link StateComparison#reached}. */
  long reached(long instance) {
    isUrgent = wanted.getOrDefault(instance, false);
    wanted.headMap(instance, true).clear();
    return wanted.isEmpty() ? Long.MAX_VALUE : wanted.firstKey();
  }

  boolean isUrgent() {
    return isUrgent;
  }

  /* The own digests. */

  boolean isComputing() {
    return isComputing;
  }

  long captured() {
    return captured;
  }

  void beginComputing(long instance, StateComparison.Listener ofReplica) {
    captured = instance;
    isComputing = true;
    listener = ofReplica;
  }

  void endComputing() {
    isComputing = false;
  }

  @Nullable NodeDigests own(long instance) {
    return digests.getOrDefault(instance, Map.of()).get(self);
  }

  /**
   * Drops the equal digests up to an instance, because the group needs no further comparison.
   *
   * @param keepsOwn whether the own digests of that instance stay, for a node that starts later
   * @return whether nothing is left
   */
  boolean rest(long instance, boolean keepsOwn) {
    NodeDigests own = keepsOwn ? own(instance) : null;
    wanted.clear();
    dropEqual(instance + 1);
    if (own != null) {
      digests.computeIfAbsent(instance, _ -> new TreeMap<>()).put(self, own);
    }
    return digests.isEmpty() && reported == null;
  }

  /** Keeps all while any differ, because the report of that difference needs them. */
  private void dropEqual(long before) {
    if (digests.values().stream().allMatch(all -> Difference.find(all.values(), members) == null)) {
      digests.headMap(before).clear();
    }
  }

  /* The comparison. */

  /**
   * Adds the digests of one node.
   *
   * @param present the ids of the present full members of the group
   * @return whether the states of a machine differ between nodes after this instance
   */
  boolean add(NodeDigests added, Set<Integer> present) {
    members = present;
    long instance = added.instance();
    digests.computeIfAbsent(instance, _ -> new TreeMap<>()).put(added.node(), added);
    int level = Long.numberOfTrailingZeros(instance);
    digests.descendingKeySet().stream()
        .filter(each -> Long.numberOfTrailingZeros(each) == level)
        .skip(KEPT_OF_A_LEVEL)
        .filter(each -> each != captured && !wanted.containsKey(each))
        .toList()
        .forEach(digests::remove);
    Map<Integer, NodeDigests> all = digests.get(instance);
    if (all == null) {
      return false; // The node is too far behind for a comparison.
    }
    Difference found = Difference.find(all.values(), members);
    if (found == null && reported != null && all.keySet().containsAll(reported.suspects())) {
      reported = null;
    }
    if (listener != null) {
      tell(listener, instance, all, found);
    }
    if (all.containsKey(self) && all.keySet().containsAll(members)) {
      dropEqual(instance);
    }
    return found != null;
  }

  /** The digests of the last member usually follow at once, and may yield a majority. Rule H8. */
  private void tell(
      StateComparison.Listener replica,
      long instance,
      Map<Integer, NodeDigests> all,
      @Nullable Difference found) {
    if (found != null) {
      replica.differ(
          new Evidence(
              instance,
              found.machine(),
              members.stream().sorted().toList(),
              all.values().stream().flatMap(each -> each.of(found.machine()).stream()).toList()),
          found.isDecided() || all.keySet().containsAll(members) ? 0 : patienceNanos);
    }
    NodeDigests own = all.get(self);
    for (NodeDigests other : all.values()) {
      if (own != null && other.node() != self) {
        replica.compared(instance, own.generation(), other.node(), other.boot());
      }
    }
  }

  /**
   * Returns the difference after an instance, to be reported now; null if the last report was the
   * same, or there is no difference.
   */
  @Nullable Difference report(long instance) {
    Map<Integer, NodeDigests> all = digests.get(instance);
    Difference found = all == null ? null : Difference.find(all.values(), members);
    if (found == null || found.equals(reported)) {
      return null;
    }
    reported = found;
    return found;
  }
}

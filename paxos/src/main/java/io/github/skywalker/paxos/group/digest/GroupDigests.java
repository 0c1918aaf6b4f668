package io.github.skywalker.paxos.group.digest;

import io.github.skywalker.paxos.protocol.budget.DigestSchedule;
import io.github.skywalker.paxos.protocol.life.Evidence;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The digests of one group that were computed on this node or received from others. Keeps those of
 * the last instances, since nodes reach an instance at different times. A node that takes few
 * rounds is late by as many, so an instance is kept longer the more often it is divisible by two.
 */
final class GroupDigests {

  /** The number of kept instances with the same number of factors of two. */
  static final int KEPT_OF_A_LEVEL = 2;

  final DigestSchedule.Rounds rounds;

  /** The digests by instance and node id. */
  private final TreeMap<Long, Map<Integer, NodeDigests>> digests = new TreeMap<>();

  private Set<Integer> members = Set.of();

  /** The difference that was reported last; null if the states have been equal since. */
  private @Nullable Difference reported;

  /** Whether this node is computing digests. */
  private boolean isComputing;

  private Consumer<Evidence> listener = found -> {};

  GroupDigests(DigestSchedule.Rounds rounds) {
    this.rounds = rounds;
  }

  boolean isComputing() {
    return isComputing;
  }

  void beginComputing(Consumer<Evidence> ofReplica) {
    isComputing = true;
    listener = ofReplica;
  }

  void endComputing() {
    isComputing = false;
  }

  /**
   * Adds the digests of one node.
   *
   * @param present the ids of the present members of the group
   * @return whether the states of a machine differ between nodes after this instance
   */
  boolean add(NodeDigests added, Set<Integer> present) {
    members = present;
    digests.computeIfAbsent(added.instance(), _ -> new TreeMap<>()).put(added.node(), added);
    int level = Long.numberOfTrailingZeros(added.instance());
    digests.descendingKeySet().stream()
        .filter(instance -> Long.numberOfTrailingZeros(instance) == level)
        .skip(KEPT_OF_A_LEVEL)
        .findFirst()
        .ifPresent(digests::remove);
    Map<Integer, NodeDigests> all = digests.get(added.instance());
    if (all == null) {
      return false; // The node is too far behind for a comparison.
    }
    Difference found = Difference.find(all.values(), members);
    if (found != null) {
      listener.accept(
          new Evidence(
              added.instance(),
              found.machine(),
              List.copyOf(members),
              all.values().stream().flatMap(each -> each.of(found.machine()).stream()).toList()));
    } else if (reported != null && all.keySet().containsAll(reported.suspects())) {
      reported = null;
    }
    return found != null;
  }

  /** See {@link StateComparison#differ}. */
  boolean differ(int one, int other, long from) {
    for (Map<Integer, NodeDigests> all : digests.tailMap(from, true).descendingMap().values()) {
      NodeDigests first = all.get(one);
      NodeDigests second = all.get(other);
      if (first != null && second != null) {
        return !first.digests().equals(second.digests());
      }
    }
    return false;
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

package io.github.skywalker.paxos.managed.placement;

import com.google.common.collect.HashMultiset;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides how many members the catalog has. Rules G13, W6.
 *
 * <p>Witnesses count only up to the number of full nodes, and only beside at least two of them. A
 * catalog that was founded with more than {@link #MOST} members keeps the largest odd number that
 * the rules allow.
 */
final class CatalogSize {

  /** The number of members up to which the catalog grows. */
  private static final int MOST = 5;

  /** The least number of members, and of zones, that survives the loss of one of them. */
  private static final int LEAST_REDUNDANT = 3;

  private CatalogSize() {}

  /**
   * Returns the wanted number of members. Nodes that are only down count, so no outage lowers it.
   *
   * @param members the present number
   * @param active the nodes that are neither drained nor lost
   */
  static int wanted(int members, List<Placement.Site> active) {
    int usable = WitnessBounds.largestGroup(active);
    if (usable < LEAST_REDUNDANT) {
      return Math.max(1, usable);
    }
    int most = Math.min(Math.max(MOST, members), usable);
    int odd = most % 2 == 0 ? most - 1 : most;
    for (int size = odd; size >= LEAST_REDUNDANT; size -= 2) {
      if (allowsLossOfAnyZone(active, size)) {
        return size;
      }
    }
    return odd;
  }

  /**
   * Whether a number of some nodes can be chosen so that each zone holds less than half of them.
   */
  static boolean allowsLossOfAnyZone(List<Placement.Site> sites, int size) {
    int minority = size - Majority.of(size);
    int full = places(sites.stream().filter(site -> !site.isWitness()), minority);
    return Math.min(places(sites.stream(), minority), full + WitnessBounds.most(size)) >= size;
  }

  /** Returns the number of nodes, without those above a limit in each zone. */
  private static int places(Stream<Placement.Site> sites, int limit) {
    return HashMultiset.create(sites.map(Placement.Site::zone).toList()).entrySet().stream()
        .mapToInt(zone -> Math.min(limit, zone.getCount()))
        .sum();
  }
}

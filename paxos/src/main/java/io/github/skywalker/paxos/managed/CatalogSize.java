package io.github.skywalker.paxos.managed;

import com.google.common.collect.HashMultiset;
import java.util.List;

/** Decides how many members the catalog has. Rule G13. */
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
   * @param zones the zone of each node that is neither drained nor lost
   */
  static int wanted(int members, List<String> zones) {
    if (zones.size() < LEAST_REDUNDANT) {
      return Math.max(1, zones.size());
    }
    int most = Math.min(Math.max(MOST, members), zones.size());
    int odd = most % 2 == 0 ? most - 1 : most;
    for (int size = odd; size >= LEAST_REDUNDANT; size -= 2) {
      if (allowsLossOfAnyZone(zones, size)) {
        return size;
      }
    }
    return odd;
  }

  /**
   * Whether a number of some nodes can be chosen so that each zone holds less than half of them.
   */
  static boolean allowsLossOfAnyZone(List<String> zones, int size) {
    int minority = (size - 1) / 2;
    return HashMultiset.create(zones).entrySet().stream()
            .mapToInt(zone -> Math.min(minority, zone.getCount()))
            .sum()
        >= size;
  }
}

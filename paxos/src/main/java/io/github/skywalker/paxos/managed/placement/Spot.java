package io.github.skywalker.paxos.managed.placement;

import java.util.LinkedHashSet;
import java.util.Set;

/** A node, as if all moves that {@link Placement} has planned so far had ended. */
final class Spot {
  final Placement.Site site;
  final DiskLoad disk;

  /** The number of replicas, without the catalog. */
  int load;

  int moves;

  /** The number of groups other than the catalog in which the node is a member now. */
  int held;

  /** The part of {@link #load} that moves have yet to bring. */
  int arriving;

  /** The groups on this node that need no repair, and whose other members all vote. */
  final Set<Spread> movable = new LinkedHashSet<>();

  Spot(Placement.Site site) {
    this.site = site;
    this.disk = new DiskLoad(site.disk());
  }

  /** Whether the node would take replicas if space were freed on its disk. */
  boolean lacksOnlyRoom() {
    return site.isUp() && !site.isLeaving() && disk.isFillingUp();
  }
}

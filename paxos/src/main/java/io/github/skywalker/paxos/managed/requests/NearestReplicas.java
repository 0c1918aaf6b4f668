package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.paxos.controllers.masters.Distances;
import io.github.skywalker.paxos.controllers.masters.LinkWatch;
import io.github.skywalker.paxos.controllers.masters.Links;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Finds the replica of a group that is nearest to the zone of a client. Rule N8. Thread: any. */
public final class NearestReplicas {
  private static final int UNKNOWN = Integer.MAX_VALUE;

  private final ClusterView view;
  private final LinkWatch linkWatch;
  private volatile ZoneDistances zones = new ZoneDistances(List.of(), Distances.NONE);

  public NearestReplicas(ClusterView view, LinkWatch linkWatch) {
    this.view = view;
    this.linkWatch = linkWatch;
  }

  /** Returns the round trips between the zones. They are computed again after each heartbeat. */
  @SuppressWarnings("ReferenceEquality") // Comparing the reports would cost as much as computing.
  public ZoneDistances zones() {
    Distances present = linkWatch.distances();
    ZoneDistances known = zones;
    if (known.source != present) {
      known = new ZoneDistances(view.catalog().nodes().toList(), present);
      zones = known;
    }
    return known;
  }

  /**
   * Returns the nearest member that works. Among equally near ones, this node comes first, so that
   * a client stays with it.
   *
   * @param zone the zone of the client; empty if it has named none
   * @param otherwise the result if no such member has a known distance from the zone
   */
  int find(String zone, CatalogGroup group, int otherwise) {
    if (zone.isEmpty()) {
      return otherwise;
    }
    List<Integer> members = new ArrayList<>(group.getMembersList());
    Collections.rotate(members, group.getId()); // Spreads the groups over equally near nodes.
    return members.stream()
        .filter(node -> works(node, group))
        .min(
            Comparator.<Integer>comparingInt(node -> micros(zone, node))
                .thenComparing(node -> node != view.self()))
        .filter(node -> micros(zone, node) != UNKNOWN)
        .orElse(otherwise);
  }

  private boolean works(int node, CatalogGroup group) {
    Links links = linkWatch.links();
    return view.executes(node, group.getId())
        && node != group.getMove().getFrom()
        && !links.catchingUp().contains(node)
        && !links.slow().contains(node);
  }

  private int micros(String zone, int node) {
    CatalogNode row = view.catalog().node(node);
    if (row == null) {
      return UNKNOWN;
    }
    return row.getZone().equals(zone) ? 0 : zones().micros(zone, row.getZone()).orElse(UNKNOWN);
  }
}

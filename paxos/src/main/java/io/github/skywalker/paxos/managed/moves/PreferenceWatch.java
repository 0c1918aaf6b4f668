package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.masters.MasterPreferences;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tells the balancer of the masters the facts from the catalog that it needs. Rules N6, N7.
 *
 * <p>Thread: management loop.
 */
public final class PreferenceWatch {
  private final ClusterView view;
  private final long leaseNanos;
  private final Consumer<MasterPreferences> balancer;

  private MasterPreferences told = MasterPreferences.NONE;
  private long toldChanges = -1;

  /** The instance of the catalog that this node must execute next to count as current. */
  private long goal;

  private long goalSetAt;

  public PreferenceWatch(ClusterView view, long leaseNanos, Consumer<MasterPreferences> balancer) {
    this.view = view;
    this.leaseNanos = leaseNanos;
    this.balancer = balancer;
  }

  /**
   * Tells the balancer of a change, if there is one.
   *
   * @param changes the number of changes of this node's copy of the catalog
   * @param newest the highest instance of the catalog that any node is known to have learned
   */
  public void check(long changes, long newest, long now) {
    if (!view.hasFormat4()) {
      return;
    }
    if (view.catalogUpTo() >= goal) {
      goal = newest;
      goalSetAt = now;
    }
    // With an old copy, this node would hand groups back to a zone that is no longer preferred.
    boolean isCurrent = now - goalSetAt < leaseNanos;
    if (changes != toldChanges || isCurrent != told.isCurrent()) {
      toldChanges = changes;
      MasterPreferences present = new MasterPreferences(ofOwnGroups(view.catalog()), isCurrent);
      if (!present.equals(told)) {
        told = present;
        balancer.accept(present);
      }
    }
  }

  private static Map<Integer, MasterPreferences.OfGroup> ofOwnGroups(CatalogState state) {
    Map<String, Set<Integer>> zones =
        state
            .nodes()
            .filter(node -> !node.getZone().isEmpty() && !node.getWitness())
            .collect(
                Collectors.groupingBy(
                    CatalogNode::getZone,
                    Collectors.mapping(node -> node.getMember().getNode(), Collectors.toSet())));
    Map<Integer, MasterPreferences.OfGroup> groups = new HashMap<>();
    for (int id : state.own()) {
      CatalogGroup row = state.group(id);
      if (row != null && id != Catalog.GROUP) {
        Set<Integer> preferred = zones.getOrDefault(row.getPreferredZone(), Set.of());
        groups.put(id, new MasterPreferences.OfGroup(preferred, row.getMove().getFrom()));
      }
    }
    return groups;
  }
}

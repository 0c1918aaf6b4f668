package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.controllers.masters.MasterPreferences;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the balancer of the masters the facts from the catalog that it needs. Rules N6, N7.
 *
 * <p>Thread: management loop.
 */
public final class PreferenceWatch {
  private final ClusterView view;
  private final Consumer<MasterPreferences> balancer;

  private MasterPreferences told = MasterPreferences.NONE;
  private long toldChanges = -1;
  private int toldGroups;

  /** The own groups that have a preferred zone, or a member that leaves. */
  private final Set<Integer> withPreference = new HashSet<>();

  private final WorkList outdated;

  /** The instance of the catalog that this node must execute next to count as current. */
  private long goal;

  private long goalSetAt;
  private @Nullable CatalogState toldState;

  public PreferenceWatch(ClusterView view, Consumer<MasterPreferences> balancer) {
    this.view = view;
    this.balancer = balancer;
    this.outdated =
        view.subscribe("preferences")
            .withoutPeers()
            .list(id -> hasPreference(id) != withPreference.contains(id));
  }

  /**
   * Tells the balancer of a change, if there is one.
   *
   * @param changes the number of changes of this node's copy of the catalog
   * @param newest the highest instance of the catalog that any node is known to have learned
   */
  public void check(long changes, long newest, long now) {
    for (int id : outdated.nextRound()) {
      var _ = hasPreference(id) ? withPreference.add(id) : withPreference.remove(id);
    }
    if (view.catalogUpTo() >= goal) {
      goal = newest;
      goalSetAt = now;
    }
    // With an old copy, this node would hand groups back to a zone that is no longer preferred.
    boolean isCurrent = now - goalSetAt < view.leaseNanos();
    if (changes != toldChanges || isCurrent != told.isCurrent()) {
      toldChanges = changes;
      CatalogState state = view.catalog();
      MasterPreferences present = new MasterPreferences(ofOwnGroups(state), state.own(), isCurrent);
      boolean isNews = !present.equals(told) || state.own().size() != toldGroups;
      // A checkpoint of the catalog replaces the set, of which the balancer has a view.
      if (isNews || !state.equals(toldState)) {
        toldState = state;
        toldGroups = state.own().size();
        told = present;
        balancer.accept(present);
      }
    }
  }

  private boolean hasPreference(int id) {
    CatalogGroup row = view.catalog().group(id);
    return row != null
        && CatalogState.holds(row, view.self())
        && (!row.getPreferredZone().isEmpty() || row.getMove().getFrom() != 0);
  }

  private Map<Integer, MasterPreferences.OfGroup> ofOwnGroups(CatalogState state) {
    Map<String, Set<Integer>> zones =
        state
            .nodes()
            .filter(node -> !node.getZone().isEmpty() && !node.getWitness())
            .collect(
                Collectors.groupingBy(
                    CatalogNode::getZone,
                    Collectors.mapping(node -> node.getMember().getNode(), Collectors.toSet())));
    Map<Integer, MasterPreferences.OfGroup> groups = new HashMap<>();
    for (int id : withPreference) {
      CatalogGroup row = state.group(id);
      if (row != null && id != Catalog.GROUP) {
        Set<Integer> preferred = zones.getOrDefault(row.getPreferredZone(), Set.of());
        groups.put(id, new MasterPreferences.OfGroup(preferred, row.getMove().getFrom()));
      }
    }
    return groups;
  }
}

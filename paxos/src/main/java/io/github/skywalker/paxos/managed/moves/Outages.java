package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.proto.CatalogNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * For how long the nodes have been down, and which of them are replaced. Rule G5. Thread:
 * management loop.
 */
public final class Outages {
  private final ClusterView view;
  private final ManagedOptions options;
  private final Map<Integer, Long> downSince = new HashMap<>();

  private volatile @Nullable String held;

  public Outages(ClusterView view, ManagedOptions options) {
    this.view = view;
    this.options = options;
  }

  /** Looks at all nodes that are not removed, and returns them for the placement. */
  public List<Placement.Site> check(long now) {
    List<CatalogNode> nodes = view.catalog().nodes().toList();
    int active = 0;
    int down = 0;
    Map<Integer, Long> before = new HashMap<>(downSince);
    downSince.clear();
    for (CatalogNode node : nodes) {
      int id = node.getMember().getNode();
      if (!view.isUp(id)) {
        downSince.put(id, before.getOrDefault(id, now));
      }
      if (node.getState() == CatalogNode.State.ACTIVE) {
        active++;
        down += downSince.containsKey(id) ? 1 : 0;
      }
    }
    boolean areMany = down > 1 && 100 * down > options.maxDownPercent() * active;
    held =
        areMany
            ? down
                + " of "
                + active
                + " nodes are down, more than ManagedOptions.maxDownPercent allows, so their"
                + " replicas are not created elsewhere. Drain the nodes that will not return"
            : null;
    List<Placement.Site> sites = new ArrayList<>();
    for (CatalogNode node : nodes) {
      int id = node.getMember().getNode();
      boolean leaves =
          node.getState() != CatalogNode.State.ACTIVE || (!areMany && isDownForLong(id, now));
      Placement.Site site = Placement.Site.of(node, !downSince.containsKey(id), leaves);
      sites.add(site.isUp() && !view.works(id) ? site.withoutSpace() : site);
    }
    return sites;
  }

  boolean isDownForLong(int node, long now) {
    return now - downSince.getOrDefault(node, now) >= options.replaceAfter().toNanos();
  }

  /** Returns why nodes that are down are not replaced; null if they are. Thread: any. */
  public @Nullable String held() {
    return held;
  }
}

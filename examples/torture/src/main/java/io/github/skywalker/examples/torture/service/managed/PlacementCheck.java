package io.github.skywalker.examples.torture.service.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.examples.torture.node.ManagedGroups;
import io.github.skywalker.examples.torture.node.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that the placement of a cluster is final. Each method describes a flaw, and returns empty
 * if there is none.
 *
 * <p>The catalog must list exactly the running nodes. Each group must have a master, no move, and a
 * voting replica in each zone; the catalog must have five. The numbers of replicas on the nodes of
 * a zone may differ by at most one. Each node must hold the catalog and its own groups, and no
 * others.
 */
final class PlacementCheck {
  private static final int CATALOG_MEMBERS = 5;

  private PlacementCheck() {}

  /** Checks a layout, and compares it with the groups that the nodes hold. */
  static String flaw(Layout layout, List<NodeStatus> running) {
    String ofNodes = flawOfNodes(layout, running);
    if (!ofNodes.isEmpty()) {
      return ofNodes;
    }
    return Stream.of(
            layout.groups().stream().map(group -> flawOfGroup(layout, group)),
            Stream.of(flawOfBalance(layout)),
            running.stream().map(node -> flawOfReplicas(layout, node)))
        .flatMap(flaws -> flaws)
        .filter(flaw -> !flaw.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** Checks that the layout has exactly the running nodes, and that all of them take replicas. */
  static String flawOfNodes(Layout layout, List<NodeStatus> running) {
    List<Integer> ids = running.stream().map(NodeStatus::node).sorted().toList();
    boolean isExact =
        layout.nodes().stream().map(host -> host.member().nodeId()).sorted().toList().equals(ids)
            && layout.nodes().stream().allMatch(host -> host.isUp() && isActive(host));
    return isExact
        ? ""
        : "the nodes "
            + ids
            + " are running, but the catalog has "
            + layout.nodes()
            + " "
            + layout.notes();
  }

  /**
   * Checks that some hosts are members of no group. The catalog does not shrink because nodes are
   * down, so a host that is not drained stays in it if all running nodes are members already.
   */
  static String flawOfEmptied(Layout layout, Set<String> hosts) {
    Layout.Group catalog = layout.group("").orElse(null);
    if (catalog == null) {
      return "the node does not know the catalog: " + layout.notes();
    }
    boolean isDraining = layout.nodes().stream().anyMatch(host -> !isActive(host));
    if (!isDraining && catalog.replicas().size() < CATALOG_MEMBERS) {
      return "the catalog has shrunk without a drain: " + catalog;
    }
    boolean hasNoSpare =
        layout.nodes().stream()
            .allMatch(host -> !host.isUp() || holds(host.member().nodeId(), catalog));
    return layout.nodes().stream()
        .filter(host -> hosts.contains(host.member().host()))
        .filter(host -> {
          boolean stays = hasNoSpare && isActive(host) && holds(host.member().nodeId(), catalog);
          return host.replicas() > (stays ? 1 : 0);
        })
        .map(Layout.Host::toString)
        .collect(Collectors.joining(", "));
  }

  private static boolean isActive(Layout.Host host) {
    return host.state() == Layout.State.ACTIVE;
  }

  private static String flawOfGroup(Layout layout, Layout.Group group) {
    int wanted = group.id() == Catalog.GROUP ? CATALOG_MEMBERS : ManagedGroups.REPLICAS;
    if (group.replicas().size() != wanted
        || group.lacksReplicas()
        || group.move().isPresent()
        || group.master() == 0) {
      return "a group is moving, or lacks a master or " + wanted + " voting members: " + group;
    }
    Map<String, Integer> inZone = new TreeMap<>();
    layout
        .nodes()
        .forEach(host ->
            inZone.merge(host.zone(), holds(host.member().nodeId(), group) ? 1 : 0, Integer::sum));
    return isEven(inZone.values())
        ? ""
        : "group " + group.id() + " is not spread over the zones: " + inZone;
  }

  /** Compares only the nodes of one zone, because each zone has one replica of each group. */
  private static String flawOfBalance(Layout layout) {
    Map<String, List<Integer>> loads = new TreeMap<>();
    for (Layout.Host host : layout.nodes()) {
      long load =
          layout.groups().stream()
              .filter(group -> group.id() != Catalog.GROUP && holds(host.member().nodeId(), group))
              .count();
      loads.computeIfAbsent(host.zone(), zone -> new ArrayList<>()).add((int) load);
    }
    return loads.values().stream().allMatch(PlacementCheck::isEven)
        ? ""
        : "the nodes of a zone have uneven numbers of replicas: " + loads;
  }

  /**
   * Checks that a node has the catalog and its groups, with the members of the layout, and no
   * others.
   */
  private static String flawOfReplicas(Layout layout, NodeStatus node) {
    Map<Integer, Set<Integer>> expected = new TreeMap<>();
    layout.groups().stream()
        .filter(group -> group.id() == Catalog.GROUP || holds(node.node(), group))
        .forEach(group -> expected.put(group.id(), members(group)));
    Map<Integer, Set<Integer>> actual = new TreeMap<>();
    node.groups().forEach(group -> actual.put(group.group(), new TreeSet<>(group.members())));
    return expected.equals(actual)
        ? ""
        : "node " + node.node() + " should have the groups " + expected + ", but has " + actual;
  }

  private static Set<Integer> members(Layout.Group group) {
    return group.replicas().stream()
        .map(Layout.Replica::nodeId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static boolean holds(int node, Layout.Group group) {
    return members(group).contains(node);
  }

  private static boolean isEven(Collection<Integer> counts) {
    return Collections.max(counts) - Collections.min(counts) <= 1;
  }
}

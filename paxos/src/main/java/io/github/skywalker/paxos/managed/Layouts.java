package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Layout;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes the cluster for users. Thread: any. */
final class Layouts {
  private Layouts() {}

  static Layout of(String clusterId, ClusterView view, List<String> notes) {
    CatalogState state = view.catalog();
    List<Layout.Host> nodes =
        state
            .nodes()
            .map(node -> host(view, node))
            .sorted(
                Comparator.comparing(Layout.Host::zone)
                    .thenComparing(host -> host.member().host())
                    .thenComparing(host -> host.member().port()))
            .toList();
    List<String> zones =
        nodes.stream()
            .filter(host -> host.state() == Layout.State.ACTIVE)
            .map(Layout.Host::zone)
            .toList();
    return new Layout(
        clusterId,
        nodes,
        state.groups().stream().map(group -> group(view, group, zones)).toList(),
        state.isPaused(),
        notes);
  }

  private static Layout.Host host(ClusterView view, CatalogNode node) {
    int id = node.getMember().getNode();
    Layout.State state =
        switch (node.getState()) {
          case ACTIVE -> Layout.State.ACTIVE;
          case DRAINING -> Layout.State.DRAINING;
          case LOST, REMOVED, UNRECOGNIZED -> Layout.State.LOST;
        };
    return new Layout.Host(
        Members.read(node.getMember()),
        node.getZone(),
        state,
        view.isUp(id),
        view.catalog().replicasOn(id));
  }

  private static Layout.Group group(ClusterView view, CatalogGroup group, List<String> zones) {
    List<Layout.Replica> replicas =
        group.getMembersList().stream().map(node -> view.replica(node, group.getId())).toList();
    long chosen = replicas.stream().mapToLong(Layout.Replica::chosenUpTo).max().orElse(0);
    CatalogMove move = group.getMove();
    long learned =
        move.getTo() == 0 ? chosen : view.replica(move.getTo(), group.getId()).chosenUpTo();
    return new Layout.Group(
        group.getId(),
        group.getName(),
        group.getType(),
        Placement.wantedReplicas(group, zones),
        replicas,
        view.leader(group),
        group.hasMove()
            ? Optional.of(
                new Layout.Move(move.getFrom(), move.getTo(), learned, Math.max(learned, chosen)))
            : Optional.empty());
  }
}

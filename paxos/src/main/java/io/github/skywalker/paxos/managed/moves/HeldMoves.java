package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.proto.CatalogGroup;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Watches the groups whose moves depend on the condition of their states, and reports those that
 * must keep a member or have lost their majority. No change of the catalog tells of such a
 * condition.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
final class HeldMoves {
  private static final String NO_MAJORITY =
      "the group has no majority, and its missing members are not expected to return. Start their"
          + " nodes, or run \"skywalker recover-group\"";
  private static final String NO_REPLICA =
      "all members of the group are down, and are not expected to return. Start their nodes,"
          + " restore a backup, or delete the group";

  private record Replica(int node, int group) {}

  private final ClusterView view;
  private final Map<Replica, StateCondition> watched = new HashMap<>();
  private volatile Map<Integer, String> warnings = Map.of();

  HeldMoves(ClusterView view) {
    this.view = view;
  }

  void clear() {
    watched.clear();
    warnings = Map.of();
  }

  /** Whether a watched state has another condition than at the last {@link #update}. */
  boolean haveChanged() {
    return watched.entrySet().stream()
        .anyMatch(
            each ->
                view.replica(each.getKey().node, each.getKey().group).copy().condition()
                    != each.getValue());
  }

  /**
   * Called before each plan.
   *
   * @param leaving the nodes whose replicas must move
   */
  void update(List<CatalogGroup> groups, Set<Integer> leaving) {
    watched.clear();
    Map<Integer, String> found = new TreeMap<>();
    for (CatalogGroup group : groups) {
      GroupFacts facts = view.facts(group);
      List<Copy> members = facts.copies();
      int lost = facts.nodes(each -> leaving.contains(each.node()) && !each.isUp()).size();
      if (Majority.isLostWithout(lost, members.size()) && group.getId() != Catalog.GROUP) {
        found.put(group.getId(), lost < members.size() ? NO_MAJORITY : NO_REPLICA);
      } else if (group.hasMove() || members.stream().anyMatch(Copy::isImpaired)) {
        members.forEach(
            copy -> watched.put(new Replica(copy.node(), group.getId()), copy.condition()));
        int target = group.getMove().getTo();
        watched.put(
            new Replica(target, group.getId()),
            view.replica(target, group.getId()).copy().condition());
        whyHeld(group, members, leaving).ifPresent(why -> found.put(group.getId(), why));
      }
    }
    warnings = found;
  }

  private Optional<String> whyHeld(CatalogGroup group, List<Copy> members, Set<Integer> leaving) {
    if (group.hasMove()) {
      return Optional.empty();
    }
    boolean shrinks = group.getId() != Catalog.GROUP && members.size() > group.getReplicas();
    List<Copy> anyTarget = shrinks ? List.of() : List.of(new Copy(0, true, StateCondition.INTACT));
    List<Optional<String>> obstacles =
        members.stream()
            .sorted(Comparator.comparing(Copy::isIntact))
            .map(Copy::node)
            .filter(
                node -> shrinks || leaving.contains(node) || group.getFailedList().contains(node))
            .map(
                node ->
                    Remainder.ofPlan(members, List.of(node), anyTarget)
                        .obstacle(Remainder.Step.ofMove(view.drainsItself(node), !shrinks))
                        .map(
                            reason ->
                                Remainder.ofPlan(members, List.of(node), List.of())
                                    .explain(reason, view.labels()))
                        .map(
                            why ->
                                String.format(
                                    "the replica on node %s stays, because %s",
                                    view.labels().ofNode(node), why)))
            .toList();
    return shrinks && obstacles.contains(Optional.<String>empty())
        ? Optional.empty()
        : obstacles.stream().flatMap(Optional::stream).findFirst();
  }

  /** Returns why each group keeps a member that should leave, by group id. Thread: any. */
  Map<Integer, String> warnings() {
    return warnings;
  }
}

package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.paxos.protocol.life.Remainder.Reason;
import io.github.skywalker.paxos.protocol.life.Remedy;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.proto.CatalogGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Watches the groups whose moves depend on the condition of their states, and reports those that
 * must keep a member or have lost their majority. No change of the catalog tells of such a
 * condition.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
final class HeldMoves {
  private static final String NO_MAJORITY =
      "the group has no majority. " + Remedy.RECOVER_GROUP.advice;
  private static final String NO_REPLICA =
      "all members of the group are down, and are not expected to return. Start their nodes,"
          + " restore a backup, or delete the group";

  private final ClusterView view;
  private final Map<CatalogGroup, List<StateCondition>> watched = new HashMap<>();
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
        .anyMatch(each -> !conditions(each.getKey()).equals(each.getValue()));
  }

  private List<StateCondition> conditions(CatalogGroup group) {
    return Stream.concat(group.getMembersList().stream(), Stream.of(group.getMove().getTo()))
        .map(node -> view.replica(node, group.getId()).copy().condition())
        .toList();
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
      Predicate<ReplicaFacts> remains = each -> each.isUp() || !leaving.contains(each.node());
      if (!facts.most(remains) && group.getId() != Catalog.GROUP) {
        found.put(group.getId(), facts.has(remains) ? NO_MAJORITY : NO_REPLICA);
      } else if (group.hasMove() || members.stream().anyMatch(Copy::isImpaired)) {
        watched.put(group, conditions(group));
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
    List<String> obstacles = new ArrayList<>();
    for (Copy member : members.stream().sorted(Comparator.comparing(Copy::isIntact)).toList()) {
      int node = member.node();
      if (shrinks || leaving.contains(node) || group.getFailedList().contains(node)) {
        Remainder.Step step = Remainder.Step.ofMove(view.drainsItself(node), !shrinks);
        Optional<Reason> reason =
            Remainder.ofPlan(members, List.of(node), anyTarget).obstacle(step);
        if (reason.isPresent()) {
          obstacles.add(explain(reason.get(), members, node));
        } else if (shrinks) {
          return Optional.empty(); // The group can give up this member instead.
        }
      }
    }
    return obstacles.stream().findFirst();
  }

  private String explain(Reason reason, List<Copy> members, int node) {
    String why = Remainder.ofPlan(members, List.of(node), List.of()).explain(reason, view.labels());
    return "the replica on node " + view.labels().ofNode(node) + " stays, because " + why;
  }

  /** Returns why each group keeps a member that should leave, by group id. Thread: any. */
  Map<Integer, String> warnings() {
    return warnings;
  }
}

package io.github.skywalker.paxos.managed.placement;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.GroupSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A group and the nodes of its members, during one plan of {@link Placement}. */
final class Spread {
  /** The time of a move of this size depends on its round trips, and not on its bytes. */
  private static final long TINY_BYTES = 1 << 20;

  final CatalogGroup group;
  final List<Spot> members;

  /** The members that are down, or do not vote. */
  final List<Spot> silent;

  /** The urgency of its moves. No group moves without the catalog, so that is always urgent. */
  final Danger danger;

  final Placement.Votes votes;
  private final List<Copy> copies;

  /** Whether all members vote, and all their states are intact. */
  private final boolean isWhole;

  Spread(CatalogGroup group, List<Spot> members, Placement.Votes votes) {
    this(group, members, votes, spot -> votes.votes(spot.site.id(), group.getId()));
  }

  private Spread(
      CatalogGroup group, List<Spot> members, Placement.Votes votes, Predicate<Spot> isVoting) {
    this.group = group;
    this.members = members;
    this.silent =
        members.stream().filter(each -> !each.site.isUp() || !isVoting.test(each)).toList();
    this.votes = votes;
    this.copies = members.stream().map(this::copyOn).toList();
    IntPredicate drains =
        node ->
            members.stream().anyMatch(each -> each.site.id() == node && each.site.drainsItself());
    boolean isClosing = members.stream().anyMatch(each -> each.site.drainsItself());
    this.danger = !isClosing ? Danger.NONE : isCatalog() ? Danger.STATE : Danger.of(copies, drains);
    this.isWhole = silent.isEmpty() && copies.stream().noneMatch(Copy::isImpaired);
  }

  private Copy copyOn(Spot spot) {
    int node = spot.site.id();
    StateCondition ofFull =
        spot.site.isUp() ? votes.condition(node, group.getId()) : StateCondition.UNKNOWN;
    return new Copy(
        node, !silent.contains(spot), spot.site.isWitness() ? StateCondition.NONE : ofFull);
  }

  boolean isCatalog() {
    return group.getId() == Catalog.GROUP;
  }

  /** Whether a member must be replaced. Rules G5, G12. */
  boolean leaves(Spot member) {
    return member.site.isLeaving()
        || (group.getFailedList().contains(member.site.id())
            && silent.contains(member)
            && !FailedMembers.isGivenUp(group));
  }

  /**
   * Whether a member closes during a dispute or a decision, in which a silent one stays. Rule I4.
   */
  boolean leavesInDispute(Spot member) {
    return member.site.drainsItself()
        && copies.stream()
            .map(Copy::condition)
            .anyMatch(each -> each.isInDispute() || each == StateCondition.OVERRULED);
  }

  /** Returns the group with a further member, which counts as voting if it is up. */
  Spread with(Spot added) {
    return with(Stream.concat(members.stream(), Stream.of(added)));
  }

  Spread without(Spot member) {
    return with(members.stream().filter(other -> !other.equals(member)));
  }

  private Spread with(Stream<Spot> others) {
    return new Spread(group, others.toList(), votes, spot -> !silent.contains(spot));
  }

  List<Spot> witnesses() {
    return members.stream().filter(member -> member.site.isWitness()).toList();
  }

  /** Whether a change of the members keeps the {@link WitnessBounds}, and enough states. */
  boolean allows(List<Spot> removed, List<Spot> added) {
    List<Spot> after = new ArrayList<>(members);
    after.removeAll(removed);
    after.addAll(added);
    return WitnessBounds.allow(
            members, after, spot -> spot.site.isWitness(), spot -> !silent.contains(spot))
        && canSpare(removed, added);
  }

  boolean mayLose(Spot... removed) {
    return allows(List.of(removed), List.of());
  }

  /** Whether the {@link Remainder} of a change of the members is sufficient. */
  boolean canSpare(List<Spot> removed, List<Spot> added) {
    if (isWhole) {
      return true; // A plan asks for each pair of a group and a node.
    }
    Remainder.Step step =
        Remainder.Step.ofMove(
            removed.stream().anyMatch(spot -> spot.site.drainsItself()),
            added.stream().anyMatch(spot -> !spot.site.isWitness()));
    return Remainder.ofPlan(
            copies,
            removed.stream().map(spot -> spot.site.id()).toList(),
            added.stream().map(this::copyOn).toList())
        .obstacle(step)
        .isEmpty();
  }

  /** Whether the replica on a node, which need not be a member, waits at a command. */
  boolean waitsOn(Spot spot) {
    return votes.condition(spot.site.id(), group.getId()) == StateCondition.WAITING;
  }

  boolean survivesAnyZone() {
    return CatalogSize.allowsLossOfAnyZone(
        members.stream().map(member -> member.site).toList(), members.size());
  }

  /** The number of members in a zone that do not leave. */
  int in(String zone) {
    int count = 0;
    for (Spot member : members) {
      count += !leaves(member) && member.site.zone().equals(zone) ? 1 : 0;
    }
    return count;
  }

  boolean prefers(Spot spot) {
    return !spot.site.isWitness()
        && !group.getPreferredZone().isEmpty()
        && group.getPreferredZone().equals(spot.site.zone());
  }

  /** Whether a node would become the only member in the preferred zone. Rule N6. */
  boolean needsForMaster(Spot spot) {
    return prefers(spot) && in(spot.site.zone()) == 0;
  }

  /** Whether a move would take the last member out of the preferred zone. Rule N6. */
  boolean losesPreferredZone(Spot from, Spot to) {
    return prefers(from) && !prefers(to) && in(from.site.zone()) == 1;
  }

  GroupSize size() {
    return group.getSize();
  }

  /** Whether the group is known to be tiny. Only nodes that report their disks report sizes. */
  boolean isTiny() {
    return !isCatalog()
        && size().getBytes() <= TINY_BYTES
        && members.stream().anyMatch(member -> member.disk.hasCapacity());
  }

  /** Whether a move between nodes that stay leaves the members spread as evenly over the zones. */
  boolean keepsZones(Spot from, Spot to) {
    return from.site.zone().equals(to.site.zone()) || in(to.site.zone()) < in(from.site.zone());
  }
}

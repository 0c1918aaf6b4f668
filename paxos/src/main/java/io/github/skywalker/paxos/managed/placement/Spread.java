package io.github.skywalker.paxos.managed.placement;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.GroupSize;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A group and the nodes of its members, during one plan of {@link Placement}. */
final class Spread {
  final CatalogGroup group;
  final List<Spot> members;

  /** The members that are down, or do not vote. */
  final List<Spot> silent;

  Spread(CatalogGroup group, List<Spot> members, Placement.Votes votes) {
    this.group = group;
    this.members = members;
    this.silent =
        members.stream()
            .filter(member -> !member.site.isUp() || !votes.votes(member.site.id(), group.getId()))
            .toList();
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

  /** Returns the group with other members. */
  Spread with(Stream<Spot> others) {
    return new Spread(
        group,
        others.toList(),
        (node, id) -> silent.stream().noneMatch(each -> each.site.id() == node));
  }

  List<Spot> witnesses() {
    return members.stream().filter(member -> member.site.isWitness()).toList();
  }

  /** Whether a change of the members keeps the {@link WitnessBounds}. */
  boolean allows(List<Spot> removed, List<Spot> added) {
    List<Spot> after = new ArrayList<>(members);
    after.removeAll(removed);
    after.addAll(added);
    return WitnessBounds.allow(
        members, after, spot -> spot.site.isWitness(), spot -> !silent.contains(spot));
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

  /** Whether a move between nodes that stay leaves the members spread as evenly over the zones. */
  boolean keepsZones(Spot from, Spot to) {
    return from.site.zone().equals(to.site.zone()) || in(to.site.zone()) < in(from.site.zone());
  }
}

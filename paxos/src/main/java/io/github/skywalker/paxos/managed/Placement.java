package io.github.skywalker.paxos.managed;

import com.google.common.hash.Hashing;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides where replicas belong: in different zones first, then in equal numbers on all nodes, with
 * as few moves as possible. A pure function of the nodes and the groups. Rule G4.
 */
final class Placement {
  /** The most members of the catalog. */
  static final int CATALOG_MEMBERS = 5;

  /**
   * A node.
   *
   * @param isLeaving whether its replicas must move to other nodes
   * @param successor the node that should get them; 0 for any
   */
  record Site(int id, String zone, boolean isUp, boolean isLeaving, int successor) {
    static Site of(CatalogNode node, boolean isUp, boolean isLeaving) {
      return new Site(
          node.getMember().getNode(), node.getZone(), isUp, isLeaving, node.getSuccessor());
    }
  }

  /** The moves that have not ended in time. Rule G8. */
  interface Setbacks {
    Setbacks NONE =
        new Setbacks() {
          @Override
          public int timeoutsOf(int group) {
            return 0;
          }

          @Override
          public boolean avoids(int group, int node) {
            return false;
          }
        };

    /** Returns the number of timeouts since the members of a group have last changed. */
    int timeoutsOf(int group);

    /** Whether a group must not move to a node now. */
    boolean avoids(int group, int node);
  }

  /** A node, as if all moves that are planned so far had ended. */
  private static final class Spot {
    final Site site;
    int load;
    int moves;

    /** The groups on this node that may be moved for balance. */
    final Set<Spread> movable = new LinkedHashSet<>();

    /** The nodes that can take none of them. */
    final Set<Spot> excluded = new HashSet<>();

    Spot(Site site) {
      this.site = site;
    }

    boolean takesReplicas() {
      return site.isUp && !site.isLeaving;
    }
  }

  /** A group and the nodes of its members. */
  private static final class Spread {
    final CatalogGroup group;
    final List<Spot> members;

    Spread(CatalogGroup group, List<Spot> members) {
      this.group = group;
      this.members = members;
    }

    /** The number of members in a zone that do not leave. */
    int in(String zone) {
      int count = 0;
      for (Spot member : members) {
        count += !member.site.isLeaving && member.site.zone.equals(zone) ? 1 : 0;
      }
      return count;
    }

    long up() {
      return members.stream().filter(member -> member.site.isUp).count();
    }
  }

  private final Map<Integer, Spot> spots = new TreeMap<>();
  private final List<Spot> targets;
  private final int maxMovesPerNode;
  private final Setbacks setbacks;
  private final List<CatalogMove> planned = new ArrayList<>();

  private Placement(Collection<Site> sites, Setbacks setbacks, int maxMovesPerNode) {
    this.setbacks = setbacks;
    sites.forEach(site -> spots.put(site.id, new Spot(site)));
    this.targets = spots.values().stream().filter(Spot::takesReplicas).toList();
    this.maxMovesPerNode = maxMovesPerNode;
  }

  /** Returns the founding members of a new group, in the order of their ids. */
  static List<Integer> ofNewGroup(
      int group, int replicas, List<Site> sites, IntUnaryOperator load) {
    List<Site> free = new ArrayList<>(sites);
    List<Site> chosen = new ArrayList<>();
    Comparator<Site> better =
        Comparator.<Site, Boolean>comparing(site -> !site.isUp)
            .thenComparingLong(
                site -> chosen.stream().filter(other -> other.zone.equals(site.zone)).count())
            .thenComparingInt(site -> load.applyAsInt(site.id))
            .thenComparingInt(site -> scatter(group, site.id));
    while (chosen.size() < replicas) {
      Site best = Collections.min(free, better);
      free.remove(best);
      chosen.add(best);
    }
    return chosen.stream().map(Site::id).sorted().toList();
  }

  /**
   * Orders equal nodes differently for each group, so that a node shares its groups with many
   * others.
   */
  private static int scatter(int group, int node) {
    return Hashing.murmur3_32_fixed().hashLong((long) group << Integer.SIZE | node).asInt();
  }

  /** Returns the number of members that a group should have. */
  static int wantedReplicas(CatalogGroup group, long stayingNodes) {
    if (group.getId() != Catalog.GROUP) {
      return group.getReplicas();
    }
    return stayingNodes >= CATALOG_MEMBERS
        ? CATALOG_MEMBERS
        : (int) Math.max(1, Math.min(3, stayingNodes));
  }

  /**
   * Returns the moves to start now.
   *
   * @param canChange whether a group has the majority that a change needs
   */
  static List<CatalogMove> plan(
      Collection<Site> sites,
      Collection<CatalogGroup> groups,
      Predicate<CatalogGroup> canChange,
      Setbacks setbacks,
      int maxMovesPerNode) {
    Placement placement = new Placement(sites, setbacks, maxMovesPerNode);
    List<Spread> idle = new ArrayList<>();
    for (CatalogGroup group : groups) {
      Spread spread = placement.add(group);
      if (!group.hasMove() && canChange.test(group)) {
        idle.add(spread);
      }
    }
    // The weakest first, but after all groups whose moves have not timed out.
    idle.sort(
        Comparator.<Spread>comparingInt(spread -> setbacks.timeoutsOf(spread.group.getId()))
            .thenComparingLong(spread -> spread.up() - spread.members.size()));
    long staying = sites.stream().filter(site -> !site.isLeaving).count();
    for (Spread spread : idle) {
      boolean isSettled = !placement.repair(spread, wantedReplicas(spread.group, staying));
      if (isSettled
          && spread.up() == spread.members.size()
          && spread.group.getId() != Catalog.GROUP) {
        spread.members.forEach(member -> member.movable.add(spread));
      }
    }
    placement.balance();
    return placement.planned;
  }

  private Spot spot(int node) {
    // An operator may have added a node to a group that has not joined the cluster.
    return spots.computeIfAbsent(node, id -> new Spot(new Site(id, "", false, true, 0)));
  }

  private Spread add(CatalogGroup group) {
    Spread spread = new Spread(group, group.getMembersList().stream().map(this::spot).toList());
    spread.members.forEach(member -> member.load += weight(spread));
    CatalogMove move = group.getMove();
    count(
        spread,
        move.getFrom() == 0 ? null : spot(move.getFrom()),
        move.getTo() == 0 ? null : spot(move.getTo()),
        1);
    return spread;
  }

  private static int weight(Spread spread) {
    return spread.group.getId() == Catalog.GROUP ? 0 : 1;
  }

  private static void count(Spread spread, @Nullable Spot from, @Nullable Spot to, int moves) {
    if (from != null) {
      from.load -= weight(spread);
      from.moves += moves;
    }
    if (to != null) {
      to.load += weight(spread);
      to.moves += moves;
    }
  }

  /**
   * Starts a move if its nodes have room. Otherwise only its effect counts, so that no other move
   * is started for the same purpose.
   */
  private void move(Spread spread, @Nullable Spot from, @Nullable Spot to) {
    boolean starts = hasRoom(from) && hasRoom(to);
    count(spread, from, to, starts ? 1 : 0);
    if (starts) {
      planned.add(
          CatalogMove.newBuilder()
              .setGroup(spread.group.getId())
              .setVersion(spread.group.getVersion())
              .setFrom(from == null ? 0 : from.site.id)
              .setTo(to == null ? 0 : to.site.id)
              .build());
    }
  }

  private boolean hasRoom(@Nullable Spot spot) {
    return spot == null || !spot.site.isUp || spot.moves < maxMovesPerNode;
  }

  /** Plans the move that a group needs for its own sake. Returns whether it needs one. */
  private boolean repair(Spread spread, int wanted) {
    Spot worst =
        Collections.max(
            spread.members,
            Comparator.<Spot, Boolean>comparing(member -> member.site.isLeaving)
                .thenComparing(member -> !member.site.isUp)
                .thenComparingInt(member -> spread.in(member.site.zone))
                .thenComparingInt(member -> member.load));
    if (spread.members.size() > wanted) {
      move(spread, worst, null);
      return true;
    }
    boolean mustChange = worst.site.isLeaving || spread.members.size() < wanted;
    int crowd = spread.in(worst.site.zone);
    if (!mustChange && (crowd < 2 || !worst.site.isUp)) {
      return false;
    }
    Spot target = target(spread, worst);
    if (target != null && (mustChange || spread.in(target.site.zone) + 1 < crowd)) {
      move(spread, worst.site.isLeaving || !mustChange ? worst : null, target);
      return true;
    }
    return mustChange;
  }

  private @Nullable Spot target(Spread spread, Spot replaced) {
    Spot successor = spots.get(replaced.site.successor);
    if (successor != null && !successor.site.isLeaving && mayGet(successor, spread)) {
      return successor.site.isUp ? successor : null;
    }
    return targets.stream()
        .filter(spot -> mayGet(spot, spread))
        .min(
            Comparator.<Spot>comparingInt(spot -> spread.in(spot.site.zone))
                .thenComparingInt(spot -> spot.load)
                .thenComparingInt(spot -> scatter(spread.group.getId(), spot.site.id)))
        .orElse(null);
  }

  /** Moves replicas from the fullest nodes to the emptiest, as far as the zones allow it. */
  private void balance() {
    List<Spot> byLoad = new ArrayList<>(targets);
    for (int left = targets.size() * maxMovesPerNode; left > 0; left--) {
      byLoad.sort(Comparator.comparingInt(spot -> spot.load));
      if (byLoad.stream().noneMatch(target -> fill(target, byLoad))) {
        return;
      }
    }
  }

  /** Plans one move to a node. Returns false if none would improve the balance. */
  private boolean fill(Spot target, List<Spot> byLoad) {
    for (int i = byLoad.size() - 1; byLoad.get(i).load >= target.load + 2; i--) {
      Spot source = byLoad.get(i);
      Spread spread =
          source.excluded.contains(target)
              ? null
              : source.movable.stream()
                  .filter(each -> mayMove(each, source, target))
                  .findFirst()
                  .orElse(null);
      if (spread != null) {
        spread.members.forEach(member -> member.movable.remove(spread));
        move(spread, source, target);
        return true;
      }
      source.excluded.add(target);
    }
    return false;
  }

  private boolean mayGet(Spot spot, Spread spread) {
    return !spread.members.contains(spot) && !setbacks.avoids(spread.group.getId(), spot.site.id);
  }

  private boolean mayMove(Spread spread, Spot from, Spot to) {
    return mayGet(to, spread)
        && (from.site.zone.equals(to.site.zone)
            || spread.in(to.site.zone) < spread.in(from.site.zone));
  }
}

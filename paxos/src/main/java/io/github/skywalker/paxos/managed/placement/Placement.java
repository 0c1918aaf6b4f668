package io.github.skywalker.paxos.managed.placement;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.DiskUse;
import io.github.skywalker.proto.GroupSize;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where replicas belong: in different zones first, then as {@link Balance} finds best. A
 * pure function of the nodes and the groups. Rules G4, G13, G17, G25, N6, W6, W7.
 */
public final class Placement {

  /**
   * A node.
   *
   * @param isLeaving whether its replicas must move to other nodes
   * @param successor the node that should get them; 0 for any
   * @param isActive whether it {@linkplain #stays stays}, even if it has been down for long
   * @param hasSpace whether its disk takes further replicas
   * @param disk its last report; null if there is none
   */
  public record Site(
      int id,
      String zone,
      boolean isUp,
      boolean isLeaving,
      int successor,
      boolean isActive,
      boolean hasSpace,
      @Nullable DiskUse disk,
      boolean isWitness,
      CatalogNode.Departure departure) {

    public static Site of(CatalogNode node, boolean isUp, boolean isLeaving) {
      return new Site(
          node.getMember().getNode(),
          node.getZone(),
          isUp,
          isLeaving,
          node.getSuccessor(),
          stays(node),
          !node.getLacksSpace(),
          DiskLoad.reportOf(node),
          node.getWitness(),
          node.getDeparture());
    }

    private static Site unknown(int id) {
      return new Site(
          id, "", false, true, 0, false, true, null, false, CatalogNode.Departure.STAYS);
    }

    /** Whether a node is neither drained, lost nor retired, and does not drain itself. */
    public static boolean stays(CatalogNode node) {
      return node.getState() == CatalogNode.State.ACTIVE
          && (node.getDeparture() == CatalogNode.Departure.STAYS
              || node.getDeparture() == CatalogNode.Departure.STOPPED);
    }

    /** Whether the node is closing, and its disk ends with it. Rule G25. */
    public boolean drainsItself() {
      return drainsItself(departure);
    }

    /** Like {@link #drainsItself()}. */
    public static boolean drainsItself(CatalogNode.Departure departure) {
      return departure == CatalogNode.Departure.LEAVING
          || departure == CatalogNode.Departure.OVERDUE;
    }

    boolean isOverdue() {
      return departure == CatalogNode.Departure.OVERDUE;
    }

    public Site withoutSpace() {
      return new Site(
          id, zone, isUp, isLeaving, successor, isActive, false, disk, isWitness, departure);
    }

    /** Returns a value that is equal for all reports of the disk. */
    public Site withoutFigures() {
      DiskUse any = disk == null ? null : DiskUse.getDefaultInstance();
      return new Site(
          id, zone, isUp, isLeaving, successor, isActive, hasSpace, any, isWitness, departure);
    }

    public boolean takesReplicas() {
      return isUp && hasSpace && !isLeaving;
    }
  }

  /** The state of the replicas. */
  public interface Votes {
    /** Whether a node has reported that it votes in a group. */
    boolean votes(int node, int group);

    /** The condition of a full replica on a running node. By default, each voter is intact. */
    default StateCondition condition(int node, int group) {
      return votes(node, group) ? StateCondition.INTACT : StateCondition.UNKNOWN;
    }

    /** Whether a node is too old for a group, or its replica must be avoided. Rules G27, U6. */
    default boolean isUnfit(int node, int group) {
      return false;
    }
  }

  /**
   * The result of a plan.
   *
   * @param started the moves to start now
   * @param displaced the running moves to cancel, because groups in worse danger need their places
   */
  public record Plan(List<CatalogMove> started, List<CatalogMove> displaced) {}

  private final Map<Integer, Spot> spots = new TreeMap<>();
  private final MovePlaces places;
  private final Setbacks setbacks;
  private final List<CatalogMove> planned = new ArrayList<>();

  private Placement(Collection<Site> sites, Setbacks setbacks, MoveLimits limits) {
    this.setbacks = setbacks;
    sites.forEach(site -> spots.put(site.id, new Spot(site)));
    this.places = new MovePlaces(limits);
  }

  /**
   * Returns the founding members of a new group, in the order of their ids.
   *
   * @param replicas at most {@link WitnessBounds#largestGroup}
   */
  public static List<Integer> ofNewGroup(
      int group, int replicas, List<Site> sites, IntUnaryOperator load) {
    List<Site> free = new ArrayList<>(sites);
    List<Site> chosen = new ArrayList<>();
    Comparator<Site> better =
        Comparator.<Site, Boolean>comparing(site -> !site.isUp || !site.hasSpace)
            .thenComparingLong(
                site -> chosen.stream().filter(other -> other.zone.equals(site.zone)).count())
            .thenComparing(Site::isWitness)
            .thenComparing(site -> new DiskLoad(site.disk).isFillingUp())
            .thenComparingInt(site -> load.applyAsInt(site.id))
            .thenComparingInt(site -> scatter(group, site.id));
    while (chosen.size() < replicas) {
      if (chosen.stream().filter(Site::isWitness).count() == WitnessBounds.most(replicas)) {
        free.removeIf(Site::isWitness);
      }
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

  /**
   * Returns the number of members that a group should have.
   *
   * @param active the nodes that are neither drained nor lost
   */
  public static int wantedReplicas(CatalogGroup group, List<Site> active) {
    return group.getId() == Catalog.GROUP
        ? CatalogSize.wanted(group.getMembersCount(), active)
        : group.getReplicas();
  }

  /**
   * Whether a group must shrink at once, because it would otherwise lose its majority with members
   * whose time is nearly over. Rule G25.
   */
  public static boolean mustShrink(List<Site> members) {
    if (members.stream().noneMatch(Site::isOverdue)) {
      return false;
    }
    List<Site> staying = members.stream().filter(site -> site.isUp && !site.isLeaving).toList();
    return !Majority.isReached(staying.size(), members.size())
        && !staying.stream().allMatch(Site::isWitness);
  }

  /**
   * Plans the next moves.
   *
   * @param canChange whether a group has the majority that a change needs
   */
  public static Plan plan(
      Collection<Site> sites,
      Collection<CatalogGroup> groups,
      Predicate<CatalogGroup> canChange,
      Votes votes,
      Setbacks setbacks,
      MoveLimits limits) {
    Placement placement = new Placement(sites, setbacks, limits);
    List<Spread> idle = new ArrayList<>();
    for (CatalogGroup group : groups) {
      Spread spread = placement.add(group, votes);
      if (!group.hasMove() && canChange.test(group)) {
        idle.add(spread);
      }
    }
    // The weakest first, but after all groups whose moves have not timed out.
    idle.sort(
        Comparator.<Spread>comparingInt(spread -> setbacks.timeoutsOf(spread.group.getId()))
            .thenComparing(spread -> spread.danger)
            .thenComparingInt(spread -> -spread.silent.size()));
    List<Site> active = sites.stream().filter(Site::isActive).toList();
    for (Spread spread : idle) {
      boolean isSettled = !placement.repair(spread, wantedReplicas(spread.group, active));
      if (isSettled && !spread.isCatalog()) {
        spread.members.stream()
            .filter(member -> spread.silent.stream().allMatch(member::equals))
            .forEach(member -> member.movable.add(spread));
      }
    }
    new Balance(placement.spots.values(), placement, limits.ordinary()).plan();
    return new Plan(placement.planned, placement.places.displaced());
  }

  private Spot spot(int node) {
    // An operator may have added a node to a group that has not joined the cluster.
    return spots.computeIfAbsent(node, id -> new Spot(Site.unknown(id)));
  }

  private Spread add(CatalogGroup group, Votes votes) {
    Spread spread =
        new Spread(group, group.getMembersList().stream().map(this::spot).toList(), votes);
    for (Spot member : spread.members) {
      member.load += weight(spread);
      member.held += weight(spread);
      member.disk.hold(spread.size());
    }
    CatalogMove move = group.getMove();
    if (group.hasMove()) {
      Spot from = move.getFrom() == 0 ? null : spot(move.getFrom());
      Spot to = move.getTo() == 0 ? null : spot(move.getTo());
      count(spread, from, to, 1);
      places.occupy(claim(spread, move, from, to, spread.danger));
    }
    return spread;
  }

  private static MovePlaces.Claim claim(
      Spread spread, CatalogMove move, @Nullable Spot from, @Nullable Spot to, Danger danger) {
    List<Spot> nodes = Stream.of(from, to).filter(Objects::nonNull).toList();
    boolean isRepair = from == null || spread.leaves(from);
    return new MovePlaces.Claim(move, nodes, danger, isRepair && spread.isTiny());
  }

  private static int weight(Spread spread) {
    return spread.isCatalog() ? 0 : 1;
  }

  private static void count(Spread spread, @Nullable Spot from, @Nullable Spot to, int moves) {
    if (from != null) {
      from.load -= weight(spread);
      from.moves += moves;
      from.disk.send(spread.size());
    }
    if (to != null) {
      to.load += weight(spread);
      to.arriving += weight(spread);
      to.moves += moves;
      to.disk.receive(spread.size());
    }
  }

  /**
   * Starts a move if its nodes may take part in another one. Otherwise only its effect counts, so
   * that no other move is started for the same purpose.
   */
  void move(Spread spread, @Nullable Spot from, @Nullable Spot to) {
    move(spread, from, to, 0);
  }

  private void move(Spread spread, @Nullable Spot from, @Nullable Spot to, int second) {
    if (from != null
        && second == 0
        && !spread.canSpare(List.of(from), to == null ? List.of() : List.of(to))) {
      return;
    }
    CatalogMove move =
        CatalogMove.newBuilder()
            .setGroup(spread.group.getId())
            .setVersion(spread.group.getVersion())
            .setFrom(from == null ? 0 : from.site.id)
            .setTo(to == null ? 0 : to.site.id)
            .setSecond(second)
            .build();
    // A group whose moves time out must not displace those that work.
    Danger danger = setbacks.timeoutsOf(move.getGroup()) == 0 ? spread.danger : Danger.NONE;
    boolean starts = places.take(claim(spread, move, from, to, danger));
    count(spread, from, to, starts ? 1 : 0);
    if (starts) {
      planned.add(move);
    }
  }

  /** Plans the move that a group needs for its own sake. Returns whether it needs one. */
  private boolean repair(Spread spread, int wanted) {
    if (mustShrink(Lists.transform(spread.members, member -> member.site))) {
      removeLeaving(spread);
      return true;
    }
    if (spread.members.size() > wanted) {
      if (spread.isCatalog()) {
        shrinkCatalog(spread, wanted);
      } else {
        removeOne(spread);
      }
      return true;
    }
    Spot worst =
        Collections.max(
            spread.members,
            Comparator.comparing(spread::leaves)
                .thenComparing(spread::leavesInDispute)
                .thenComparing(dispensable(spread)));
    if (!spread.leaves(worst) && spread.members.size() == wanted) {
      return spreadOverZones(spread, worst)
          || enterPreferredZone(spread, worst)
          || moveWitness(spread);
    }
    Spot target =
        spread.leaves(worst)
            ? target(spread, worst)
            : target(spread, worst, spot -> spread.allows(List.of(), List.of(spot)));
    if (target != null && spread.leaves(worst)) {
      move(spread, worst, target);
    } else if (target != null && spread.isCatalog()) {
      growCatalog(spread, wanted, target);
    } else if (target != null) {
      move(spread, null, target);
    } else if (spread.members.stream().anyMatch(member -> member.site.drainsItself())) {
      removeLeaving(spread);
    } else {
      var _ = moveWitness(spread);
    }
    return true;
  }

  /** Orders the members so that the loss of the last one weakens the group least. */
  private static Comparator<Spot> dispensable(Spread spread) {
    return Comparator.<Spot, Boolean>comparing(spread.silent::contains)
        .thenComparing(spread::leaves)
        .thenComparingInt(member -> spread.in(member.site.zone))
        .thenComparing(member -> member.site.isWitness)
        .thenComparing(member -> !spread.prefers(member))
        .thenComparing(member -> member.disk.isFillingUp())
        .thenComparingLong(member -> member.disk.savingOf(spread.size()))
        .thenComparingInt(member -> member.load);
  }

  private static Stream<Spot> mostDispensableFirst(Spread spread) {
    return spread.members.stream().sorted(dispensable(spread).reversed());
  }

  /** Removes a leaving member without a replacement, if a full member stays. Rule G25. */
  private void removeLeaving(Spread spread) {
    if (spread.members.stream().allMatch(each -> spread.leaves(each) || each.site.isWitness)) {
      return;
    }
    List<Spot> leaving = mostDispensableFirst(spread).filter(spread::leaves).toList();
    leaving.stream()
        .filter(member -> spread.mayLose(member))
        .findFirst()
        .or(() -> surplusWitness(spread, leaving))
        .ifPresent(member -> move(spread, member, null));
  }

  /** Returns a witness that must go first, because the smaller group has no place for it. */
  private static Optional<Spot> surplusWitness(Spread spread, List<Spot> leaving) {
    return spread.witnesses().stream()
        .filter(witness -> !leaving.contains(witness) && spread.mayLose(witness))
        .filter(witness -> leaving.stream().anyMatch(member -> spread.mayLose(member, witness)))
        .findFirst();
  }

  /** If no member may go, one that leaves is replaced first. */
  private void removeOne(Spread spread) {
    mostDispensableFirst(spread)
        .filter(member -> spread.mayLose(member))
        .findFirst()
        .ifPresentOrElse(
            member -> move(spread, member, null), () -> repair(spread, spread.members.size()));
  }

  /** Returns the two most dispensable members that may go together; empty if there are none. */
  private static List<Spot> dispensablePair(Spread spread) {
    return mostDispensableFirst(spread)
        .flatMap(first ->
            mostDispensableFirst(spread.without(first)).map(second -> List.of(first, second)))
        .filter(pair -> spread.allows(pair, List.of()))
        .findFirst()
        .orElse(List.of());
  }

  /**
   * Plans the move of a witness that leaves, has a better zone, or can give its place to a full
   * node. Returns whether there is one. A witness that can stay does so while another member is
   * down, because the group may need the target for that place. Rule W6.
   */
  private boolean moveWitness(Spread spread) {
    for (Spot witness : spread.witnesses()) {
      if (!spread.leaves(witness)
          && spread.members.stream().anyMatch(each -> !each.equals(witness) && !each.site.isUp)) {
        continue;
      }
      Spot target = spread.leaves(witness) ? target(spread, witness) : fullTarget(spread, witness);
      if (target != null) {
        move(spread, witness, target);
        return true;
      } else if (spreadOverZones(spread, witness)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a full node that serves a group as well as one of its witnesses; null if none does. */
  private @Nullable Spot fullTarget(Spread spread, Spot witness) {
    Predicate<Spot> isFull = spot -> !spot.site.isWitness;
    if (spread.witnesses().size() > WitnessBounds.most(spread.members.size())) {
      return target(spread, witness, isFull);
    }
    Predicate<Spot> isAsGood =
        spot -> spread.keepsZones(witness, spot) && spot.disk.hasAmpleRoomFor(spread.size());
    return spread.group.hasPin() ? null : target(spread, witness, isFull.and(isAsGood));
  }

  /** Plans the move of a member to a zone with fewer members. Returns whether there is one. */
  private boolean spreadOverZones(Spread spread, Spot member) {
    int crowd = spread.in(member.site.zone);
    Spot target = crowd < 2 || spread.silent.contains(member) ? null : target(spread, member);
    if (target == null || spread.in(target.site.zone) + 1 >= crowd) {
      return false;
    }
    move(spread, member, target);
    return true;
  }

  /** Plans the move of a member to a preferred zone without one. Returns whether there is one. */
  private boolean enterPreferredZone(Spread spread, Spot member) {
    String zone = spread.group.getPreferredZone();
    if (zone.isEmpty()
        || spread.in(zone) > 0
        || spread.group.hasPin()
        || !spread.silent.isEmpty()) {
      return false;
    }
    Spot target = target(spread, member, spot -> !spot.site.isWitness);
    if (target == null || !spread.prefers(target) || !target.disk.hasAmpleRoomFor(spread.size())) {
      return false;
    }
    move(spread, member, target);
    return true;
  }

  /** Adds two members at once, since four members in three zones do not survive each of them. */
  private void growCatalog(Spread spread, int wanted, Spot first) {
    if (wanted - spread.members.size() == 1 || spread.members.size() % 2 == 0) {
      move(spread, null, first);
      return;
    }
    Spread larger = spread.with(first);
    Spot second = target(larger, first, spot -> larger.allows(List.of(), List.of(spot)));
    if (second != null && (!spread.survivesAnyZone() || larger.with(second).survivesAnyZone())) {
      move(spread, null, first, second.site.id);
    }
  }

  private void shrinkCatalog(Spread spread, int wanted) {
    if (spread.members.stream()
        .anyMatch(member ->
            !member.site.isActive
                && member.site.isUp
                && member.held > 0
                && !member.site.drainsItself())) {
      return; // The drain may never end, and the node then stays in the cluster.
    }
    if (spread.members.size() - wanted == 1 || spread.members.size() % 2 == 0) {
      removeOne(spread);
      return;
    }
    List<Spot> pair = dispensablePair(spread);
    if (pair.isEmpty()) {
      var _ = repair(spread, spread.members.size());
      return;
    }
    Spot first = pair.get(0);
    Spot second = pair.get(1);
    List<Site> active =
        spots.values().stream().map(spot -> spot.site).filter(Site::isActive).toList();
    boolean isForZones = WitnessBounds.largestGroup(active) >= spread.members.size();
    if (!isForZones) {
      move(spread, first, null, second.site.id);
    } else if (spread.members.stream().anyMatch(spread::leaves)) {
      var _ = repair(spread, spread.members.size());
    } else if (spread.silent.isEmpty()
        && !spreadOverZones(spread, first)
        && spread.members.stream().map(member -> member.site.zone).distinct().count() >= 3) {
      move(spread, first, null, second.site.id);
    }
  }

  /** Returns the best node for the place of a member; null if there is none. */
  private @Nullable Spot target(Spread spread, Spot replaced) {
    return target(spread, replaced, spot -> spread.allows(List.of(replaced), List.of(spot)));
  }

  private @Nullable Spot target(Spread spread, Spot replaced, Predicate<Spot> isSuitable) {
    GroupSize size = spread.size();
    Spot successor = spots.get(replaced.site.successor);
    if (successor != null
        && !successor.site.isLeaving
        && successor.site.hasSpace
        && mayGet(successor, spread)
        && isSuitable.test(successor)
        && (successor.site.disk == null || successor.disk.fits(size))) {
      return successor.site.isUp && successor.disk.fits(size) ? successor : null;
    }
    Comparator<Spot> safer =
        Comparator.<Spot, Boolean>comparing(spot ->
                spread.leaves(replaced)
                    && (setbacks.hasTimedOut(spread.group.getId(), spot.site.id)
                        || spread.waitsOn(spot)))
            .thenComparingInt(spot -> spread.in(spot.site.zone));
    List<Spot> candidates =
        spots.values().stream()
            .filter(spot -> spot.site.takesReplicas() || spot.lacksOnlyRoom())
            .filter(spot -> mayGet(spot, spread) && isSuitable.test(spot))
            .toList();
    return candidates.stream()
        .filter(spot -> spot.site.hasSpace && spot.disk.fits(size))
        .min(
            safer
                .thenComparing(spot -> spot.site.isWitness)
                .thenComparing(spot -> !spot.disk.hasAmpleRoomFor(size))
                .thenComparing(spot -> !spread.needsForMaster(spot))
                .thenComparingLong(spot -> spot.disk.costOf(size))
                .thenComparingInt(spot -> spot.load)
                .thenComparingInt(spot -> scatter(spread.group.getId(), spot.site.id)))
        // A member that works waits for room in a better zone.
        .filter(best ->
            !weakens(spread, replaced, best)
                || safer.compare(best, Collections.min(candidates, safer)) == 0)
        .orElse(null);
  }

  /** Whether a move takes a leaving member that votes to a zone with more other members. */
  private static boolean weakens(Spread spread, Spot from, Spot to) {
    return spread.leaves(from)
        && !spread.silent.contains(from)
        && spread.in(to.site.zone) > spread.in(from.site.zone);
  }

  /** Whether a node may become a member of a group, apart from zones and room. */
  boolean mayGet(Spot spot, Spread spread) {
    return !spread.members.contains(spot)
        && !spread.group.getFailedList().contains(spot.site.id)
        && !setbacks.avoids(spread.group.getId(), spot.site.id)
        && !spread.votes.isUnfit(spot.site.id, spread.group.getId());
  }
}

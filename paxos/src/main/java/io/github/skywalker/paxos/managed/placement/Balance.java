package io.github.skywalker.paxos.managed.placement;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Plans the moves that no group needs for its own sake: away from disks that are filling up, then
 * for even shares of the disks, then for even numbers of replicas. Rule G18.
 *
 * <p>A move for the shares lowers the sum of the costs of all {@link DiskLoad}s, and a move for the
 * numbers does not raise it. So these moves never lead back to an earlier placement.
 */
final class Balance {
  /** Two steps: one makes the cost fall, and the other tolerates sizes that vary. */
  private static final double LEAST_GAIN = 2.0 / DiskLoad.STEPS;

  /** The further part of the source's share that is tolerated, since larger sums vary more. */
  private static final double VARIATION = 0.1;

  /** Smaller groups are not moved for the shares: that would only make the numbers uneven. */
  private static final double LEAST_SHARE = 1e-5;

  /** The least difference between two numbers of replicas that a move makes smaller. */
  private static final int LEAST_SURPLUS = 2;

  private record Route(Spot from, Spot to) {

    /** Returns the least difference of the numbers, whichever of the other moves are cancelled. */
    int certainSurplus() {
      return (from.load - from.arriving) - (to.held + to.arriving);
    }
  }

  private final Collection<Spot> spots;
  private final List<Spot> targets;
  private final Placement moves;
  private final int maxMovesPerNode;

  /** Whether no disk has more room than the others, as on one shared volume. */
  private final boolean isEquallyFull;

  Balance(Collection<Spot> spots, Placement moves, int maxMovesPerNode) {
    this.spots = spots;
    this.targets = spots.stream().filter(spot -> spot.site.takesReplicas()).toList();
    this.moves = moves;
    this.maxMovesPerNode = maxMovesPerNode;
    DoubleSummaryStatistics rooms =
        targets.stream()
            .filter(spot -> spot.disk.hasCapacity())
            .mapToDouble(spot -> spot.disk.roomShare())
            .summaryStatistics();
    this.isEquallyFull = rooms.getMax() - rooms.getMin() <= DiskLoad.SAME_ROOM;
  }

  void plan() {
    spots.stream()
        .filter(spot -> spot.site.isUp() && spot.disk.shortfall() > 0)
        .forEach(this::relieve);
    List<Spot> measured = targets.stream().filter(spot -> spot.disk.hasCapacity()).toList();
    if (!even(measured, spot -> spot.disk.share(), LEAST_GAIN, this::bestForShares)) {
      // Only afterwards, because further moves for the shares could undo these.
      even(targets, spot -> spot.load, LEAST_SURPLUS, this::bestForNumbers);
    }
  }

  /**
   * Moves groups away from a disk that is filling up: the smallest one that is enough, or else the
   * largest ones. Pinned groups come last.
   */
  private void relieve(Spot source) {
    long shortfall = source.disk.shortfall();
    List<Spread> groups =
        source.movable.stream()
            .filter(spread -> spread.size().getBytes() > 0)
            .sorted(
                Comparator.<Spread, Boolean>comparing(spread -> spread.group.hasPin())
                    .thenComparing(spread -> spread.size().getPeakBytes() < shortfall)
                    .thenComparingLong(
                        spread -> Math.abs(spread.size().getPeakBytes() - shortfall)))
            .toList();
    for (Spread spread : groups) {
      if (source.disk.shortfall() <= 0 || source.moves >= maxMovesPerNode) {
        return;
      }
      targets.stream()
          .filter(spot -> spot.disk.hasAmpleRoomFor(spread.size()) && isSafe(spread, source, spot))
          .min(
              Comparator.<Spot>comparingLong(spot -> spot.disk.costOf(spread.size()))
                  .thenComparingInt(spot -> spot.load))
          .ifPresent(target -> move(spread, source, target));
    }
  }

  /**
   * Moves replicas from the fullest nodes to the emptiest. Returns whether it has planned a move.
   *
   * @param gap the least difference in fullness between the nodes of a move
   * @param choice selects the group to move
   */
  private boolean even(
      List<Spot> nodes,
      ToDoubleFunction<Spot> fullness,
      double gap,
      Function<Route, Optional<Spread>> choice) {
    List<Spot> sorted = new ArrayList<>(nodes);
    Set<Route> useless = new HashSet<>();
    int planned = 0;
    for (; planned < nodes.size() * maxMovesPerNode; planned++) {
      sorted.sort(Comparator.comparingDouble(fullness));
      if (routes(sorted, fullness, gap).noneMatch(route -> use(route, choice, useless))) {
        break;
      }
    }
    return planned > 0;
  }

  /** Returns the routes to the emptiest node first, and among them that from the fullest. */
  private static Stream<Route> routes(
      List<Spot> sorted, ToDoubleFunction<Spot> fullness, double gap) {
    return sorted.stream()
        .flatMap(to ->
            Lists.reverse(sorted).stream()
                .filter(from -> fullness.applyAsDouble(from) >= fullness.applyAsDouble(to) + gap)
                .map(from -> new Route(from, to)));
  }

  /** Plans one move on a route. Returns false, and notes the route, if no group suits it. */
  private boolean use(Route route, Function<Route, Optional<Spread>> choice, Set<Route> useless) {
    Optional<Spread> chosen = useless.contains(route) ? Optional.empty() : choice.apply(route);
    chosen.ifPresentOrElse(spread -> move(spread, route.from, route.to), () -> useless.add(route));
    return chosen.isPresent();
  }

  /** Returns the group whose move brings two shares closest together. */
  private Optional<Spread> bestForShares(Route route) {
    double least = LEAST_GAIN + VARIATION * route.from.disk.share();
    return route.from.movable.stream()
        .filter(spread -> route.from.disk.shareOf(spread.size().getBytes()) >= LEAST_SHARE)
        .filter(spread -> gain(spread, route) > least)
        .filter(spread -> mayBalance(spread, route))
        .max(Comparator.comparingDouble(spread -> spread.size().getBytes() * gain(spread, route)));
  }

  /** Returns the mean of the differences of two shares before and after a move. */
  private static double gain(Spread spread, Route route) {
    long half = spread.size().getBytes() / 2;
    DiskLoad from = route.from.disk;
    DiskLoad to = route.to.disk;
    return from.share() - from.shareOf(half) - to.share() - to.shareOf(half);
  }

  /** Returns the smallest group whose move leaves the shares at least as even. */
  private Optional<Spread> bestForNumbers(Route route) {
    if (route.certainSurplus() < LEAST_SURPLUS) {
      return Optional.empty();
    }
    return route.from.movable.stream()
        .filter(spread ->
            route.to.disk.costOf(spread.size()) <= route.from.disk.savingOf(spread.size()))
        .filter(spread -> mayBalance(spread, route))
        .min(Comparator.comparingLong(spread -> spread.size().getBytes()))
        .filter(spread -> !hasEmptierTarget(spread, route));
  }

  /**
   * Whether a later move for the shares could take a group on to another node. While sizes vary,
   * moves for the numbers could then lead it back, one step at a time.
   */
  private boolean hasEmptierTarget(Spread spread, Route route) {
    double better = gain(spread, route) + LEAST_GAIN / 2;
    return route.to.disk.shareOf(spread.size().getBytes()) >= LEAST_SHARE
        && targets.stream()
            .filter(spot -> spot.disk.hasCapacity())
            .map(spot -> new Route(route.from, spot))
            .anyMatch(other -> gain(spread, other) > better && mayBalance(spread, other));
  }

  private boolean mayBalance(Spread spread, Route route) {
    DiskLoad disk = route.to.disk;
    return spread.silent.isEmpty()
        && !spread.group.hasPin()
        && !spread.losesPreferredZone(route.from, route.to)
        && (disk.hasAmpleRoomFor(spread.size()) || (isEquallyFull && disk.fitsTwice(spread.size())))
        && isSafe(spread, route.from, route.to);
  }

  private boolean isSafe(Spread spread, Spot from, Spot to) {
    return from.site.isWitness() == to.site.isWitness()
        && spread.keepsZones(from, to)
        && moves.mayGet(to, spread)
        && spread.canSpare(List.of(from), List.of(to))
        && (!to.site.isWitness() || spread.allows(List.of(from), List.of(to)));
  }

  private void move(Spread spread, Spot from, Spot to) {
    spread.members.forEach(member -> member.movable.remove(spread));
    moves.move(spread, from, to);
  }
}

package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The pairs of features, actions and faults that the seeds of {@link Scenario#MIXED} reach. A run
 * reaches a pair if the figures of both parts show that they have really happened in it. With
 * {@link Feature#OLDER_FORMAT}, the other part must have happened before the upgrade.
 *
 * <p>{@code SimulationTest} prints the number of seeds for each pair, the missing pairs, and the
 * impossible ones with their reasons. {@code AllPairsTest} requires that none is missing.
 */
@NullMarked
public final class Pairs {

  private static final String PREFIX = "pair: ";

  /** A {@link Feature} or a {@link Fault}, and the figure that counts it. */
  private record Part(Enum<?> kind, String name, String figure) {
    Part(Feature feature) {
      this(feature, nameOf(feature), feature.figure());
    }

    Feature.Nodes nodes() {
      return kind instanceof Feature feature ? feature.nodes() : Feature.Nodes.ANY;
    }

    boolean isDrawnIn(Swarm swarm) {
      return kind instanceof Feature feature ? swarm.has(feature) : swarm.has((Fault) kind);
    }
  }

  private static final List<Part> FEATURES = Stream.of(Feature.values()).map(Part::new).toList();
  private static final Part OLDER_FORMAT = new Part(Feature.OLDER_FORMAT);

  private static final List<Part> FAULTS =
      List.of(
          new Part(Fault.RESTARTS, "orderly closes", "stops in good order that ended"),
          new Part(Fault.KILLS, "kills", "kills"),
          new Part(Fault.POWER_CUTS, "power cuts", "power cuts"),
          new Part(Fault.BLACKOUTS, "blackouts", "blackouts"),
          new Part(Fault.PAUSES, "pauses", "pauses"),
          new Part(Fault.SUSPENSIONS, "suspensions", "suspensions"),
          new Part(Fault.SLOW_MACHINES, "slow machines", "machines that took their time"),
          new Part(Fault.RETIREMENTS, "retirements", "retire: OK"),
          new Part(Fault.WANDERING_CUTS, "isolated nodes", "cuts that wander"),
          new Part(Fault.PARTITIONS, "partitions", "partitions"),
          new Part(Fault.PARTED_PAIRS, "cut links", "pairs parted"),
          new Part(Fault.STALLS, "stalled links", "messages held back"),
          new Part(Fault.RESETS, "resets", "resets"),
          new Part(Fault.FULL_QUEUES, "full queues", "messages dropped by full queues"),
          new Part(Fault.LOSS, "lost messages", "messages lost"),
          new Part(Fault.REPETITION, "repeated messages", "messages repeated"),
          new Part(Fault.LATE_REPETITION, "late messages", "messages repeated late"),
          new Part(Fault.REORDERING, "reordered messages", "messages out of order"),
          new Part(Fault.CORRUPTION, "corrupted messages", "messages corrupted"),
          new Part(Fault.DISK_ERRORS, "disk errors", "disk errors on write"),
          new Part(Fault.FULL_DISKS, "writes without space", "full disks"),
          new Part(Fault.SLOW_DISKS, "disks that hang", "disks that hang"),
          new Part(Fault.LOST_DISKS, "lost disks", "emptied disks"));

  private static final List<Part> PARTS =
      Stream.concat(FEATURES.stream(), FAULTS.stream()).toList();

  private record Pair(Part first, Part second) {
    @Override
    public String toString() {
      return first.name + " + " + second.name;
    }

    boolean hasOlderFormat() {
      return first.equals(OLDER_FORMAT) || second.equals(OLDER_FORMAT);
    }

    /** Returns why no run can reach the pair; null if one can. */
    @Nullable String obstacle() {
      if (hasOlderFormat() && List.of(first.kind, second.kind).contains(Feature.AUTOMATIC_SKIPS)) {
        return "a group skips no command by itself before the upgrade is finalized";
      }
      if (hasOlderFormat() && List.of(first, second).contains(new Part(Feature.WRONG_DECISIONS))) {
        return "a decision needs the newest format";
      }
      if (hasOlderFormat() && List.of(first.kind, second.kind).contains(Feature.SPLITS)) {
        return "a split is refused before the upgrade is finalized";
      }
      return EnumSet.of(first.nodes(), second.nodes())
              .equals(EnumSet.of(Feature.Nodes.FIXED, Feature.Nodes.EPHEMERAL))
          ? "an ephemeral node never keeps its name without its disk"
          : null;
    }
  }

  private final Figures figures;
  private final Set<Part> reached = new HashSet<>();
  private final Set<Part> beforeUpgrade = new HashSet<>();

  /** Begins to observe the figures of a run. */
  Pairs(Figures figures) {
    this.figures = figures;
  }

  private static String nameOf(Feature feature) {
    return feature.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static Stream<Part> partnersOf(Part part) {
    return PARTS.stream().skip(PARTS.indexOf(part) + 1L);
  }

  private static Stream<Pair> all() {
    return PARTS.stream().flatMap(part -> partnersOf(part).map(partner -> new Pair(part, partner)));
  }

  private void note(List<Part> parts, Set<Part> into) {
    parts.stream().filter(part -> figures.of(part.figure) > 0).forEach(into::add);
  }

  /** Notes that everything so far has happened in the older format. */
  void noteOlderFormat() {
    note(FEATURES, beforeUpgrade);
    note(FAULTS, beforeUpgrade);
  }

  /** Notes the faults so far. Later steps of the script count as none. */
  void noteFaults() {
    note(FAULTS, reached);
  }

  /** Adds a figure for each pair that the run has reached. */
  void count() {
    note(FEATURES, reached);
    all()
        .forEach(pair -> {
          Set<Part> happened = pair.hasOlderFormat() ? beforeUpgrade : reached;
          if (happened.contains(pair.first) && happened.contains(pair.second)) {
            figures.count(PREFIX + pair);
          }
        });
  }

  /** Whether a figure counts a pair. */
  public static boolean isPair(String figure) {
    return figure.startsWith(PREFIX);
  }

  /** Returns the possible pairs that no seed has reached, and the impossible ones that one has. */
  public static List<String> unexpected(Figures ofAllSeeds) {
    return all()
        .filter(pair -> (pair.obstacle() == null) == (ofAllSeeds.of(PREFIX + pair) == 0))
        .map(pair -> pair + (pair.obstacle() == null ? " is missing" : " is listed as impossible"))
        .toList();
  }

  /**
   * Returns a function that counts the missing pairs of which a seed has drawn both parts. The run
   * of that seed may reach them.
   */
  public static ToLongFunction<Swarm> chances(Figures ofAllSeeds) {
    List<Pair> missing =
        all().filter(pair -> pair.obstacle() == null && ofAllSeeds.of(PREFIX + pair) == 0).toList();
    return swarm ->
        missing.stream()
            .filter(pair -> pair.first.isDrawnIn(swarm) && pair.second.isDrawnIn(swarm))
            .count();
  }

  /** Formats the number of seeds for each pair, and lists the pairs without one. */
  public static String table(Figures ofAllSeeds) {
    StringBuilder table =
        new StringBuilder(String.format(Locale.ROOT, "  %-23s", "seeds with both"));
    for (int column = 1; column < PARTS.size(); column++) {
      table.append(String.format(Locale.ROOT, "%4d", column));
    }
    for (int index = 0; index < PARTS.size(); index++) {
      Part row = PARTS.get(index);
      table.append(String.format(Locale.ROOT, "%n  %2d %-20s", index + 1, row.name));
      for (Part column : PARTS.subList(0, index)) {
        Pair pair = new Pair(column, row);
        table.append(
            String.format(
                Locale.ROOT, " %3s", pair.obstacle() == null ? ofAllSeeds.of(PREFIX + pair) : "-"));
      }
    }
    table.append(String.format(Locale.ROOT, "%n"));
    unexpected(ofAllSeeds)
        .forEach(line -> table.append(String.format(Locale.ROOT, "    %s%n", line)));
    table.append(String.format(Locale.ROOT, "  impossible are:%n"));
    all()
        .filter(pair -> pair.obstacle() != null)
        .forEach(pair ->
            table.append(String.format(Locale.ROOT, "    %s: %s%n", pair, pair.obstacle())));
    return table.toString();
  }
}

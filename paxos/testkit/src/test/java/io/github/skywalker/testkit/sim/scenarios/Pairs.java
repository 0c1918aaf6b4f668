package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The pairs of a feature and a feature or fault that the seeds of {@link Scenario#MIXED} reach. A
 * run reaches a pair if the figures of both parts show that they have really happened in it. With
 * {@link Feature#OLDER_FORMAT}, the other part must have happened before the upgrade.
 *
 * <p>{@code SimulationTest} prints the number of seeds for each pair, and the impossible pairs with
 * their reasons. From 1,000 seeds on, a missing pair fails that test.
 */
@NullMarked
public final class Pairs {

  private static final String PREFIX = "pair: ";

  /** A feature or a fault, and the figure that counts it. */
  private record Part(String name, String figure) {
    Part(Feature feature) {
      this(nameOf(feature), feature.figure());
    }
  }

  private static final List<Part> FEATURES = Stream.of(Feature.values()).map(Part::new).toList();
  private static final Part OLDER_FORMAT = new Part(Feature.OLDER_FORMAT);

  private static final List<Part> FAULTS =
      List.of(
          new Part("orderly closes", "stops in good order that ended"),
          new Part("kills", "kills"),
          new Part("power cuts", "power cuts"),
          new Part("blackouts", "blackouts"),
          new Part("pauses", "pauses"),
          new Part("slow machines", "machines that took their time"),
          new Part("retirements", "retire: OK"),
          new Part("isolated nodes", "cuts that wander"),
          new Part("partitions", "partitions"),
          new Part("resets", "resets"),
          new Part("lost messages", "messages lost"),
          new Part("repeated messages", "messages repeated"),
          new Part("reordered messages", "messages out of order"),
          new Part("disk errors", "disk errors on write"),
          new Part("writes without space", "full disks"),
          new Part("lost disks", "emptied disks"));

  /** The features that cannot happen in the older format, with the reasons. */
  private static final Map<Feature, String> NEED_NEWEST_FORMAT =
      Map.of(
          Feature.MESSAGES,
          "messages wait for format 4",
          Feature.VERSIONS,
          "versions rise only in format 4",
          Feature.SKIPS,
          "before format 4, a replica halts when its machine throws",
          Feature.DISPUTES,
          "a decision needs format 4",
          Feature.WITNESSES,
          "a witness joins only a cluster in format 4",
          Feature.FULL_DISKS,
          "batches have the mark of a full disk only in format 4");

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
      return hasOlderFormat()
          ? NEED_NEWEST_FORMAT.entrySet().stream()
              .filter(each -> first.equals(new Part(each.getKey())))
              .map(Map.Entry::getValue)
              .findAny()
              .orElse(null)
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

  private static Stream<Part> partnersOf(Part feature) {
    return Stream.concat(FEATURES.stream().skip(FEATURES.indexOf(feature) + 1L), FAULTS.stream());
  }

  private static Stream<Pair> all() {
    return FEATURES.stream()
        .flatMap(feature -> partnersOf(feature).map(partner -> new Pair(feature, partner)));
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
        .forEach(
            pair -> {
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

  /** Formats the number of seeds for each pair, with a column for each feature. */
  public static String table(Figures ofAllSeeds) {
    StringBuilder table =
        new StringBuilder(String.format(Locale.ROOT, "  %-23s", "seeds with both"));
    for (int column = 1; column <= FEATURES.size(); column++) {
      table.append(String.format(Locale.ROOT, "%5d", column));
    }
    for (Part row : partnersOf(FEATURES.get(0)).toList()) {
      int index = FEATURES.indexOf(row);
      table.append(
          String.format(Locale.ROOT, "%n  %2s %-20s", index < 0 ? "" : index + 1, row.name));
      for (Part column : index < 0 ? FEATURES : FEATURES.subList(0, index)) {
        Pair pair = new Pair(column, row);
        table.append(
            String.format(
                Locale.ROOT, "%5s", pair.obstacle() == null ? ofAllSeeds.of(PREFIX + pair) : "-"));
      }
    }
    table.append(
        String.format(Locale.ROOT, "%n  column 1 is %s; impossible are:%n", FEATURES.get(0).name));
    all()
        .filter(pair -> pair.obstacle() != null)
        .forEach(
            pair ->
                table.append(String.format(Locale.ROOT, "    %s: %s%n", pair, pair.obstacle())));
    return table.toString();
  }
}

package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Requires that the seeds reach each branch that the library has marked with {@code Rare}. It runs
 * only the scenarios for the rules of the marks that are still missing. {@code -Dmark=K8} selects
 * the marks that contain a text, and {@code -DmarkSeeds} sets the most seeds of each scenario.
 */
@Tag("extended")
@ExtendWith(SilencedLogs.class)
class RareBranchesTest {

  private static final Pattern CALL = Pattern.compile("\\bRare\\.reached\\(\\s*(\"([^\"]+)\"\\))?");
  private static final int MAX_SEEDS = Integer.getInteger("markSeeds", 300);

  /** Returns the scenarios for the rule with which the name of a mark begins. */
  private static List<Scenario> scenariosOf(String mark) {
    return switch (mark.charAt(0)) {
      case 'A', 'M', 'P' -> List.of(Scenario.SWARM, Scenario.BALLOTS, Scenario.MANAGED);
      case 'E' -> List.of(Scenario.SWARM, Scenario.CHECKPOINTS);
      case 'K' -> List.of(Scenario.RELEASES, Scenario.MIXED);
      case 'C' -> List.of(Scenario.CHECKPOINTS);
      case 'D' -> List.of(Scenario.MANAGED);
      case 'H' -> List.of(Scenario.BUGS, Scenario.MIXED);
      case 'V' -> List.of(Scenario.DISAGREEMENTS, Scenario.COPIES);
      case 'X' -> List.of(Scenario.DISKS);
      default -> List.of(Scenario.MIXED);
    };
  }

  private static SortedSet<String> marks() throws IOException {
    SortedSet<String> marks = new TreeSet<>();
    for (Path file : Sources.production()) {
      for (Matcher call = CALL.matcher(Files.readString(file)); call.find(); ) {
        String name = call.group(2);
        assertTrue(name != null, file + " has a mark that is not one string literal");
        assertTrue(marks.add(name), "Two marks have the name " + name);
      }
    }
    return marks;
  }

  @Test
  void theSeedsReachEachMark() throws IOException {
    SortedSet<String> missing = marks();
    missing.removeIf(mark -> !mark.contains(System.getProperty("mark", "")));
    assertFalse(missing.isEmpty(), "No mark was found in the sources");

    int step = SeedDeadline.WORKERS;
    for (int first = 1; first <= MAX_SEEDS && !missing.isEmpty(); first += step) {
      for (Scenario scenario : Scenario.values()) {
        if (missing.stream().anyMatch(mark -> scenariosOf(mark).contains(scenario))) {
          SeedRunner.Outcome outcome =
              new SeedRunner(Path.of("target", "simulation"), scenario, first, step, false).run();
          assertEquals("", outcome.failures());
          for (String mark : List.copyOf(missing)) {
            if (outcome.figures().of(Figures.RARE + mark) > 0) {
              System.out.println("  " + scenario + ", from seed " + first + ": " + mark);
              missing.remove(mark);
            }
          }
        }
      }
    }

    assertEquals(Set.of(), missing, "No seed has reached these branches");
  }
}

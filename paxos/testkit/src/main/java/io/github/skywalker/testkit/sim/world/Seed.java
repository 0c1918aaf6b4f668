package io.github.skywalker.testkit.sim.world;

import java.util.Locale;

/**
 * Identifies a run: its scenario and the number from which all random sequences of the run are
 * derived.
 */
public record Seed(Scenario scenario, long number) {

  /**
   * Parses {@code 17} as a seed of {@link Scenario#SWARM}, and {@code leases 17} as a seed of a
   * scenario.
   */
  public static Seed parse(String text) {
    String[] words = text.strip().split(" +", -1);
    Scenario scenario = words.length == 1 ? Scenario.SWARM : Scenario.named(words[0]);
    return new Seed(scenario, Long.parseLong(words[words.length - 1]));
  }

  @Override
  public String toString() {
    return scenario.isSwarm()
        ? Long.toString(number)
        : scenario.name().toLowerCase(Locale.ROOT) + " " + number;
  }
}

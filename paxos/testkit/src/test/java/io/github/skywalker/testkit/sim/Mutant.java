package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import java.util.List;

/**
 * A broken variant of the protocol, made by edits of the production sources. The simulator must
 * find its error.
 *
 * @param name a description of the error
 * @param rule the numbers of the rules in PROTOCOL.md that the variant breaks
 * @param scenario the scenario of the seeds; {@link Scenario#SWARM} if they have none
 * @param seeds seeds that are known to find the error, for the default build
 */
record Mutant(String name, String rule, List<Edit> edits, Scenario scenario, List<Seed> seeds) {

  /**
   * The replacement of a piece of source text.
   *
   * @param file the name of the source file, without its folder
   * @param text the text to replace, which must occur exactly once; line breaks and spaces between
   *     tokens do not matter
   */
  record Edit(String file, String text, String replacement) {}

  @Override
  public String toString() {
    return name;
  }
}

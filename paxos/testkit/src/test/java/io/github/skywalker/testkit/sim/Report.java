package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.scenarios.Scenarios;
import io.github.skywalker.testkit.sim.scenarios.Shrinker;
import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import io.github.skywalker.testkit.sim.world.Seed;
import java.util.Locale;

/**
 * Describes the failure of a seed. With {@code -Dshrink=true}, it also shrinks the run, and records
 * timelines of the remaining part.
 */
final class Report {

  private Report() {}

  static String of(SimulatedRun.Result result) {
    Seed seed = result.seed();
    boolean hasEnded = !result.figures().isEmpty();
    if (!hasEnded || !Boolean.getBoolean("shrink")) {
      return text(seed, result, "");
    }
    if (Scenarios.run(seed, false).failure() == null) {
      return "\nseed " + seed + " failed, and does not when it is played again\n";
    }
    System.out.println("  shrinking the failed seed " + seed + "; this can take many minutes");
    Shrinker.Shrunk shrunk = Scenarios.shrinker(seed).shrink();
    StringBuilder remaining = new StringBuilder("  what is left of it when it is shrunk:\n");
    shrunk.lines().forEach(line -> remaining.append("    ").append(line).append('\n'));
    remaining.append(Scenarios.run(seed, true, shrunk.reduction()).result().timelines());
    return text(seed, result, remaining.toString());
  }

  /** The command that runs a seed again. */
  static String command(Seed seed) {
    return "mvn -pl paxos/testkit -am package -Dtest='SimulationTest#noSeed*'"
        + (seed.scenario().isSwarm()
            ? ""
            : " -Dscenario=" + seed.scenario().name().toLowerCase(Locale.ROOT))
        + " -DfirstSeed="
        + seed.number()
        + " -Dseeds=1";
  }

  private static String text(Seed seed, SimulatedRun.Result result, String details) {
    return String.format(
        Locale.ROOT,
        "%nseed %s: %s%n  hash %016x%n  %s%n  replay: %s -Dshrink=true%n%s",
        seed,
        result.failure(),
        result.hash(),
        result.configuration(),
        command(seed),
        details);
  }
}

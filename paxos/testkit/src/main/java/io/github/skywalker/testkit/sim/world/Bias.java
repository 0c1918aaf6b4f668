package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Draws;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Changes the random settings of a run for one scenario. It sets how likely each kind of fault is,
 * and limits other settings to a part of their range. All settings that it does not name are drawn
 * as in runs without a scenario.
 */
public final class Bias {

  private record Range(double from, double to) {}

  private final Map<Fault, Double> odds = new EnumMap<>(Fault.class);
  private final Map<String, Range> ranges = new TreeMap<>();

  /** Includes these kinds of faults in all runs. */
  Bias always(Fault... faults) {
    return odds(1, faults);
  }

  /** Includes each of these kinds of faults in half of the runs. */
  Bias often(Fault... faults) {
    return odds(0.5, faults);
  }

  /** Includes each of these kinds of faults in one of five runs. */
  Bias sometimes(Fault... faults) {
    return odds(0.2, faults);
  }

  /** Leaves out kinds of faults that an earlier call has included. */
  Bias never(Fault... faults) {
    return odds(0, faults);
  }

  private Bias odds(double odd, Fault... faults) {
    for (Fault fault : faults) {
      odds.put(fault, odd);
    }
    return this;
  }

  /**
   * Draws a setting only from a part of its range, where 0 is the lower end of the whole range and
   * 1 the upper end.
   */
  Bias part(String what, double from, double to) {
    ranges.put(what, new Range(from, to));
    return this;
  }

  /** Always includes an option that a run without a scenario includes sometimes. */
  Bias yes(String what) {
    return part(what, 0, 0);
  }

  /** Never includes an option that a run without a scenario includes sometimes. */
  Bias no(String what) {
    return part(what, 1, 1);
  }

  /** Removes the ranges of settings that the scenario does not draw. */
  Bias without(String... names) {
    ranges.keySet().removeAll(List.of(names));
    return this;
  }

  /** Draws the kinds of faults of a run. */
  EnumSet<Fault> faults(Draws draws) {
    EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);
    odds.forEach((fault, odd) -> {
      if (draws.of("swarm, fault " + fault).nextDouble() < odd) {
        faults.add(fault);
      }
    });
    return faults;
  }

  /** Returns the names of the settings whose range it narrows. */
  public Set<String> names() {
    return ranges.keySet();
  }

  /** Draws a number from 0 to 1, or from the part of this range that is set for the name. */
  double share(String what, SplittableRandom random) {
    Range range = ranges.getOrDefault(what, new Range(0, 1));
    return range.from + (range.to - range.from) * random.nextDouble();
  }

  /** Draws an integer from 0 to {@code bound - 1}, or from the part of this range that is set. */
  int below(String what, int bound, SplittableRandom random) {
    return ranges.containsKey(what)
        ? Math.min(bound - 1, (int) (bound * share(what, random)))
        : random.nextInt(bound);
  }

  /** The random draws of an {@link Experiment}. */
  public static Bias ofExperiment(boolean isManaged) {
    // A routed proposal needs several round trips before its deadline.
    return isManaged
        ? forUsers(managed()).no("long ways").part("timeout", 0.8, 1)
        : forUsers(small());
  }

  private static Bias forUsers(Bias cluster) {
    return cluster
        .always(Fault.KILLS, Fault.POWER_CUTS, Fault.RESTARTS, Fault.PAUSES)
        .always(Fault.PARTITIONS, Fault.WANDERING_CUTS, Fault.SLOW_DISKS)
        .always(Fault.SLOW_MACHINES)
        .part("lease", 0.5, 0.6)
        .part("writes that attract a crash", 1, 1)
        .no("no forwarding")
        .no("few pending")
        .no("few pending bytes")
        .no("small values")
        .no("no checkpoints")
        .part("distance", 0, 0.5)
        .part("kept checkpoints", 0, 0)
        .no("kept instances")
        .part("fill", 0, 0)
        .part("window", 0, 0.5)
        .part("reads", 1, 1);
  }

  /** The bias that all scenarios except {@link Scenario#SWARM} share. */
  static Bias small() {
    return new Bias()
        .part("cluster", 0, 0.4)
        .no("many groups")
        .part("few", 0, 0)
        .no("groups come")
        .no("fast failover")
        .no("machines")
        .no("durable machines")
        .no("masters")
        .part("lease", 0, 0.3)
        .part("retry", 0, 0.5)
        .part("election", 0, 0.4)
        .part("disk", 0, 0.5);
  }

  static Bias managed() {
    return small()
        .always(Fault.CHANGES)
        .part("cluster", 0, 0.5)
        .yes("many groups")
        .without("few")
        .yes("fast failover")
        .no("a node without fast failover")
        .no("no forwarding")
        .part("lease", 0.45, 0.65)
        .part("load", 0, 0.6)
        .part("fill", 0, 0.2)
        .part("writes that attract a crash", 0.4, 1);
  }
}

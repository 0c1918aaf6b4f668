package io.github.skywalker.testkit.sim.world;

import java.util.EnumSet;
import java.util.Set;

/**
 * Selects the faults and actions that a run leaves out, to find those that a failure needs. All
 * other actions draw the same random numbers as in the full run, because each has its own random
 * sequence.
 *
 * @param without kinds of faults that do not occur
 * @param only the actions that are played, or null for all
 */
public record Reduction(EnumSet<Fault> without, Set<Agenda.ActionId> only) {

  /** Leaves nothing out. */
  public static final Reduction NOTHING = new Reduction(EnumSet.noneOf(Fault.class), null);

  boolean plays(Agenda.ActionId act) {
    return only == null || only.contains(act);
  }
}

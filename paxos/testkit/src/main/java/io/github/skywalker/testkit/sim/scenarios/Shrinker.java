package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Reduction;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Reduces a failing run to a small part that breaks the same invariant. It leaves out kinds of
 * faults, and then single acts of clients and faults, as long as the run still fails. The result
 * depends only on the seed.
 */
public final class Shrinker {

  /**
   * The reduced run.
   *
   * @param reduction the parts that were left out
   * @param lines a summary, one line for each remaining act, and the failure
   * @param runs the number of runs that the search took
   */
  public record Shrunk(Reduction reduction, List<String> lines, int runs) {}

  private final Function<Reduction, SimulatedRun> runs;
  private final long maxEvents;
  private final int maxRuns;
  private final String invariant;
  private SimulatedRun smallest;
  private Reduction reduction = Reduction.NOTHING;
  private long events;
  private int runCount;

  /**
   * Takes over a failed run.
   *
   * @param runs repeats the run without the parts that a reduction leaves out
   * @param maxEvents the limit for the simulated events of all repetitions
   */
  Shrinker(
      SimulatedRun failed, Function<Reduction, SimulatedRun> runs, long maxEvents, int maxRuns) {
    this.runs = runs;
    this.maxEvents = maxEvents;
    this.maxRuns = maxRuns;
    this.smallest = failed;
    this.invariant = invariant(failed);
    if (invariant.isEmpty()) {
      throw new IllegalArgumentException("The run has not failed");
    }
  }

  /** The smallest run that still fails. */
  SimulatedRun smallest() {
    return smallest;
  }

  private static String invariant(SimulatedRun run) {
    String failure = run.result().failure();
    return failure == null ? "" : failure.substring(0, failure.indexOf(": "));
  }

  public Shrunk shrink() {
    int acts = smallest.acts().size();
    int families = smallest.faults().size();
    for (Fault fault : List.copyOf(smallest.faults())) {
      EnumSet<Fault> without = EnumSet.copyOf(reduction.without());
      without.add(fault);
      tryReduction(new Reduction(without, null));
    }
    tryReduction(new Reduction(reduction.without(), new LinkedHashSet<>(smallest.acts().keySet())));
    shrinkActs();
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "%d of %d acts, families %s of %d; %d runs",
            smallest.acts().size(),
            acts,
            smallest.faults(),
            families,
            runCount));
    smallest
        .acts()
        .forEach((act, note) ->
            lines.add(String.format(Locale.ROOT, "%s %d: %s", act.name(), act.number(), note)));
    lines.add("breaks " + smallest.result().failure());
    return new Shrunk(reduction, lines, runCount);
  }

  /** Leaves out acts in ever smaller blocks, until each remaining act is needed. */
  private void shrinkActs() {
    int part = Math.max(1, smallest.acts().size() / 2);
    while (mayContinue()) {
      boolean isReduced = false;
      List<Agenda.ActionId> acts = new ArrayList<>(smallest.acts().keySet());
      for (int from = 0; from < acts.size() && mayContinue(); from += part) {
        LinkedHashSet<Agenda.ActionId> rest = new LinkedHashSet<>(smallest.acts().keySet());
        rest.removeAll(acts.subList(from, Math.min(acts.size(), from + part)));
        isReduced |= tryReduction(new Reduction(reduction.without(), rest));
      }
      if (part == 1 && !isReduced) {
        return;
      }
      part = Math.max(1, Math.min(part / 2, smallest.acts().size() / 2));
    }
  }

  private boolean mayContinue() {
    return events < maxEvents && runCount < maxRuns && !smallest.acts().isEmpty();
  }

  private boolean tryReduction(Reduction tried) {
    SimulatedRun run = runs.apply(tried);
    runCount++;
    events += run.result().figures().getOrDefault("events", 0L);
    boolean fails = invariant(run).equals(invariant);
    if (fails) {
      smallest = run;
      reduction = tried;
    }
    return fails;
  }
}

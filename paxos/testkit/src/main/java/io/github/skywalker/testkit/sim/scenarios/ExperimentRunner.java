package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.checks.HostedMachine;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.checks.InvariantTrial;
import io.github.skywalker.testkit.sim.checks.Outputs;
import io.github.skywalker.testkit.sim.checks.ReplicaStates;
import io.github.skywalker.testkit.sim.checks.TimerTrial;
import io.github.skywalker.testkit.sim.checks.WrongKeys;
import io.github.skywalker.testkit.sim.world.Experiment;
import io.github.skywalker.testkit.sim.world.Reduction;
import io.github.skywalker.testkit.sim.world.RequestKeys;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.ScratchDirectory;
import io.github.skywalker.testkit.sim.world.Seed;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the machines of a user, and reduces a failed run to the parts that the failure needs. */
@NullMarked
public final class ExperimentRunner {

  /** Limits for the search for a smaller run, which takes some seconds at most. */
  private static final long MAX_EVENTS = 2_000_000;

  private static final int MAX_RUNS = 100;

  /** The invariants that only a user's machine can break. */
  private static final Set<String> OF_MACHINES =
      Set.of(
          ReplicaStates.EQUAL_STATES,
          ReplicaStates.EQUAL_OUTPUTS,
          ReplicaStates.EQUAL_EFFECTS,
          ReplicaStates.EQUAL_ANSWERS,
          HostedMachine.NO_EXCEPTION,
          WrongKeys.OWN_KEY,
          InvariantTrial.INVARIANT,
          TimerTrial.ENDING_WAKE_UPS,
          Outputs.CHECKED_OUTPUTS);

  /**
   * The result of a run.
   *
   * @param failure the error; null if there was none
   * @param events the events of all nodes in order; after a failure, only those of the smallest run
   *     that still fails
   * @param figures the number of events, by kind
   */
  public record Result(
      @Nullable String failure, List<String> events, SortedMap<String, Long> figures) {}

  /** The parts of a machine that the simulator can use. */
  public record Traits(
      String name,
      int machineId,
      int version,
      boolean hasCheckpoint,
      boolean hasDigest,
      boolean hasQueries,
      RequestKeys keys) {}

  private ExperimentRunner() {}

  /** Creates a machine, and finds out what it supports. */
  public static Traits inspect(Experiment.Factory factory) {
    try (ScratchDirectory scratch = new ScratchDirectory()) {
      StateMachine machine = factory.create(scratch.fresh());
      try {
        return new Traits(
            machine.getClass().getName(),
            machine.machineId(),
            machine.version(),
            machine.checkpoint().isPresent(),
            ReplicaStates.digestOf(machine) != null,
            machine instanceof QueryMachine,
            RequestKeys.of(machine));
      } finally {
        HostedMachines.closeMachine(machine);
      }
    } catch (RuntimeException refused) {
      throw refused;
    } catch (Exception failure) {
      throw new IllegalArgumentException("A machine cannot be created", failure);
    }
  }

  /** Runs a seed. */
  public static Result run(long number, Experiment experiment) {
    SimulatedRun run = play(number, experiment, Reduction.NOTHING);
    if (run.result().failure() != null) {
      Shrinker shrinker =
          new Shrinker(run, reduction -> play(number, experiment, reduction), MAX_EVENTS, MAX_RUNS);
      var _ = shrinker.shrink();
      run = shrinker.smallest();
    } else if (run.missingEffect() != null) { // A smaller run would lack effects too.
      return new Result(run.missingEffect(), List.of(), run.result().figures());
    }
    SimulatedRun.Result result = run.result();
    return new Result(describe(result.failure()), List.copyOf(run.events()), result.figures());
  }

  private static SimulatedRun play(long number, Experiment experiment, Reduction reduction) {
    return experiment.isManaged()
        ? SimulatedRun.play(
            new Seed(Scenario.RETURNS, number), experiment, reduction, ManagedExperiment::scriptOn)
        : SimulatedRun.play(
            new Seed(Scenario.MACHINES, number), experiment, reduction, RandomRun::scriptOn);
  }

  private static @Nullable String describe(@Nullable String failure) {
    if (failure == null) {
      return null;
    }
    int end = failure.indexOf(": ");
    return OF_MACHINES.contains(failure.substring(0, end))
        ? failure.substring(end + 2)
        : "an invariant of the protocol is broken. This is an error of the library, unless a"
            + " machine reports a wrong executedUpTo(). "
            + failure;
  }
}

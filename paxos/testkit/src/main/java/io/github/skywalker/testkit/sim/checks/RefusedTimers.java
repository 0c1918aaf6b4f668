package io.github.skywalker.testkit.sim.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.FiredTimers;
import io.github.skywalker.api.RefusingMachine;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.world.Judge;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Finds timers that never take effect, in all groups of a run and its {@link TimerTrial}s. A single
 * refusal is no error, because a timer may wait for a command.
 */
@NullMarked
final class RefusedTimers {
  /** By machine id, and then by name. */
  private final Map<Integer, Map<String, FiredTimers>> fired = new TreeMap<>();

  /** Notes the wake-up that a machine has just ended. */
  void woken(StateMachine machine) {
    if (machine instanceof RefusingMachine refusing) {
      Map<String, FiredTimers> own =
          fired.computeIfAbsent(machine.machineId(), id -> new TreeMap<>());
      refusing.firedTimers().forEach(each -> own.merge(each.name(), each, FiredTimers::plus));
    }
  }

  /** Fails the run if the timers with one name were refused each time. */
  void check(Judge judge) {
    for (var machine : fired.entrySet()) {
      for (FiredTimers timers : machine.getValue().values()) {
        WrongKeys.checkRefusal(
            timers.firstRefusal(), () -> "A timer of \"" + timers.name() + '"', judge);
        if (timers.accepted() == 0 && timers.refused() > 0 && !judge.hasFailed()) {
          judge.fail(
              TimerTrial.ENDING_WAKE_UPS,
              "machine %d has refused the timers \"%s\" each time they fired. A refused timer fires"
                  + " again, so these never end. To end a timer, return from its function. If it"
                  + " waits for a command, draw that command. The first refusal was: %s",
              machine.getKey(),
              timers.name(),
              CommandText.ofBytes(timers.firstRefusal().getBytes(UTF_8)));
        }
      }
    }
  }
}

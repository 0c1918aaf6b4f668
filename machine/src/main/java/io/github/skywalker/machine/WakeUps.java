package io.github.skywalker.machine;

import static java.util.stream.Collectors.toUnmodifiableList;

import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.StateMachine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Calls the machines of a group at the times that they ask for. Rule T3. Thread: apply loop. */
final class WakeUps {

  /** The latest time that machines can be called at. */
  private static final Instant LAST = Instant.ofEpochMilli(Long.MAX_VALUE / 2);

  private final StateMachines machines;
  private final MachineCalls calls;

  /** The machines that need the time of the group. */
  private List<StateMachine> timed;

  /**
   * When the next machine wants to be called, in milliseconds since 1970; {@link Long#MAX_VALUE} if
   * none does, and {@link Long#MIN_VALUE} if the machines were not asked yet.
   */
  private long wakeUpAt = Long.MIN_VALUE;

  WakeUps(StateMachines machines) {
    this.machines = machines;
    this.calls = machines.calls();
    this.timed = timedOf(machines);
  }

  private static List<StateMachine> timedOf(StateMachines machines) {
    return machines.all().stream().filter(StateMachine::usesTime).collect(toUnmodifiableList());
  }

  /** Notes that new machines may have loaded a checkpoint. */
  void restored() {
    timed = timedOf(machines);
  }

  /** Calls {@link StateMachine#wakeUpStep} of each machine that is due, and returns these. */
  List<StateMachine> begin(long instance, Instant now, int format) throws ExecutionFailedException {
    if (timed.isEmpty() || now.toEpochMilli() < wakeUpAt || now.toEpochMilli() == 0) {
      return List.of();
    }
    List<StateMachine> woken = new ArrayList<>();
    for (StateMachine machine : timed) {
      int id = machine.machineId();
      if (machines.areStopped() || machines.hasExecuted(id, instance) || !machines.isUsed(id)) {
        continue;
      }
      calls.call(
          id,
          instance,
          () -> {
            Optional<Instant> due = machine.wakeUpTime();
            if (due.isPresent() && !due.get().isAfter(now)) {
              while (LogFormat.call(
                      format, () -> machine.wakeUpStep(now, machines.feed().effectsOf(id), format))
                  && !machines.areStopped()) {
                calls.begin(id); // Many steps are no call that hangs.
              }
              woken.add(machine);
            }
          });
    }
    return Collections.unmodifiableList(woken);
  }

  /** Tells the machines that {@link #begin} has returned that the value is executed. */
  void end(long instance, List<StateMachine> woken) throws ExecutionFailedException {
    for (int i = 0; i < woken.size(); i++) {
      StateMachine machine = woken.get(i);
      calls.call(machine.machineId(), instance, () -> machine.afterWakeUp(instance));
    }
  }

  /** Asks the machines for their next times, after a value or a checkpoint. */
  void findNext(long instance, long time) throws ExecutionFailedException {
    if (time == 0) {
      wakeUpAt = timed.isEmpty() ? Long.MAX_VALUE : 0; // At once, so that the group gets a time.
      return;
    }
    wakeUpAt = Long.MAX_VALUE;
    for (int i = 0; i < timed.size(); i++) {
      StateMachine machine = timed.get(i);
      if (machines.isUsed(machine.machineId())) {
        calls.call(machine.machineId(), instance, () -> ask(machine));
      }
    }
  }

  private void ask(StateMachine machine) {
    wakeUpAt = Math.min(wakeUpAt, machine.wakeUpTime().map(WakeUps::millisUpTo).orElse(wakeUpAt));
  }

  /** Converts a time to milliseconds since 1970, rounded up. */
  private static long millisUpTo(Instant time) {
    if (time.isAfter(LAST)) {
      return Long.MAX_VALUE;
    }
    return time.isAfter(Instant.EPOCH) ? time.plusNanos(999_999).toEpochMilli() : 1;
  }

  /**
   * Returns when a machine wants to be called next, in milliseconds since 1970. That time may be
   * over. {@link Long#MAX_VALUE} if no machine wants to be called.
   */
  long wakeUpAt() {
    return wakeUpAt;
  }
}

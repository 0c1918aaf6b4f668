package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.world.Judge;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Lets the time jump from one wake-up of a machine to the next, without a node. So a run also tests
 * timers that are due long after its end. All machines of a trial begin with the same state, and
 * must behave alike.
 */
@NullMarked
public final class TimerTrial {
  public static final String ENDING_WAKE_UPS = "ending wake-ups";

  /** A periodic timer never ends. */
  private static final int MAX_WAKE_UPS = 100;

  /** The least pause of a node before it wakes a machine that is still due. */
  private static final long PAUSE_MILLIS = 10;

  /** A node treats any later time as "never". */
  private static final Instant LAST = Instant.ofEpochMilli(Long.MAX_VALUE / 2);

  private record Asked(ReplicaName replica, Optional<Instant> due) {}

  private final ReplicaStates branch;
  private final RefusedTimers refusedTimers;
  private final Judge judge;
  private final MachineCall last;
  private final int version;

  /** The times that the first machine has asked for. */
  private final List<Asked> expected = new ArrayList<>();

  /**
   * Creates a trial.
   *
   * @param before the calls that its machines contain
   */
  TimerTrial(
      ReplicaStates states,
      List<ReplicaStates.Result> before,
      RefusedTimers refusedTimers,
      Judge judge) {
    this.refusedTimers = refusedTimers;
    this.branch = states.branch();
    this.judge = judge;
    this.last = (before.isEmpty() ? states.initial() : before.get(before.size() - 1)).call();
    this.version = before.stream().mapToInt(each -> each.call().version()).max().orElse(0);
  }

  /** Whether a node would ever wake a machine at a time. */
  static boolean canCome(Instant time) {
    return !time.isAfter(LAST);
  }

  /** Wakes a machine until it has no timer. */
  void run(ReplicaName replica, StateMachine machine) {
    Instant now = last.time();
    try {
      for (int i = 0; i < MAX_WAKE_UPS; i++) {
        Optional<Instant> due = machine.wakeUpTime().filter(TimerTrial::canCome);
        compare(i, new Asked(replica, due));
        if (due.isEmpty() || judge.hasFailed()) {
          return;
        }
        now =
            due.get().isAfter(now)
                ? due.get().plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS)
                : now.plusMillis(PAUSE_MILLIS);
        wake(replica, machine, last.laterWakeUp(1 + i, now, version));
      }
      checkProgress(replica);
    } catch (Exception | Error thrown) {
      HostedMachine.failed(judge, replica, "the wake-up at " + now, thrown);
    }
  }

  private void wake(ReplicaName replica, StateMachine machine, MachineCall call) throws Exception {
    CallEffects effects = CallEffects.withoutNode();
    var outputs = call.make(machine, (byte) -1, effects);
    branch.called(replica, call, outputs, effects, ReplicaStates.digestOf(machine));
    refusedTimers.woken(machine);
    machine.afterWakeUp(call.instance());
  }

  private void compare(int index, Asked asked) {
    if (index == expected.size()) {
      expected.add(asked);
    }
    Asked first = expected.get(index);
    if (!first.due().equals(asked.due())) {
      judge.fail(
          ReplicaStates.EQUAL_STATES,
          "%s has another wakeUpTime than %s\n  %s: %s\n  %s: %s",
          asked.replica(),
          first.replica(),
          first.replica(),
          first.due().map(Instant::toString).orElse("none"),
          asked.replica(),
          asked.due().map(Instant::toString).orElse("none"));
    }
  }

  /** Fails the run if all wake-ups have left the time and the digest, and had no other effect. */
  private void checkProgress(ReplicaName replica) {
    List<ReplicaStates.Result> results = branch.results();
    byte[] digest = results.get(0).digest();
    boolean isStuck =
        expected.stream().map(Asked::due).distinct().count() == 1
            && results.stream()
                .allMatch(each ->
                    Arrays.equals(digest, each.digest()) && each.effects().kept().isEmpty());
    if (isStuck && digest != null) {
      judge.fail(
          ENDING_WAKE_UPS,
          "%s: wakeUpTime still returns %s after %d wake-ups that have changed nothing. Remove or"
              + " move the timer in wakeUp; otherwise the group is woken for ever.",
          replica,
          expected.get(0).due().orElseThrow(),
          MAX_WAKE_UPS);
    }
  }
}

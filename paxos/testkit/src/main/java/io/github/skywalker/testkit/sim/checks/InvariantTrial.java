package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.world.Experiment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the invariant of a user over all groups. It repeats the calls of all groups in the order
 * in which any node has first made them, so a message never arrives before it is sent. The
 * invariant must hold whenever each message has its reply.
 */
@NullMarked
public final class InvariantTrial {
  public static final String INVARIANT = "invariant of the service";

  /** A call that a node has made before all others. */
  record FirstCall(HostedMachines.Key machine, ReplicaStates.Result result) {}

  private final HostedMachines hosted;
  private final int id;
  private final Consumer<List<StateMachine>> invariant;
  private final ReplicaName replica;

  /** By the ids of their groups, in the order of the shards. */
  private final Map<Integer, StateMachine> machines = new LinkedHashMap<>();

  private InvariantTrial(HostedMachines hosted, int id, Consumer<List<StateMachine>> invariant) {
    this.hosted = hosted;
    this.id = id;
    this.invariant = invariant;
    this.replica = new ReplicaName("a trial of the invariant", hosted.releasesOf(id).getLast());
  }

  /** Checks the invariant of a machine, if it has one. */
  static void run(HostedMachines hosted, Experiment.Subject subject) {
    Consumer<List<StateMachine>> invariant = subject.invariant();
    if (invariant == null || hosted.judge.hasFailed()) {
      return;
    }
    InvariantTrial trial = new InvariantTrial(hosted, subject.id(), invariant);
    try {
      trial.createMachines();
      trial.repeatCalls();
    } catch (Exception | Error thrown) {
      HostedMachine.failed(hosted.judge, trial.replica, "a call of the machine", thrown);
    } finally {
      hosted.closeAll(trial.machines.values());
    }
  }

  private void createMachines() {
    for (HostedMachines.Key key : hosted.inOrderOfShards(id)) {
      StateMachine machine = hosted.create(replica, id, hosted.scratch().fresh());
      machines.put(key.group(), machine);
      String name = hosted.statesOf(key).groupName;
      if (name != null) {
        machine.onGroupName(name);
      }
      machine.onGroupVersion(machine.version()); // For the queries before its first call.
    }
  }

  private void repeatCalls() throws Exception {
    long unanswered = 0;
    List<MachineCall> unchecked = new ArrayList<>();
    for (FirstCall first : hosted.firstCalls) {
      if (first.machine.machine() != id || hosted.judge.hasFailed()) {
        continue;
      }
      MachineCall call = first.result.call();
      StateMachine machine = Objects.requireNonNull(machines.get(first.machine.group()));
      CallEffects effects = first.result.effects().forRepetition();
      var _ = call.make(machine, (byte) -1, effects);
      if (hosted.statesOf(first.machine).endsInstanceWithWakeUp(call)) {
        machine.afterWakeUp(call.instance());
      }
      unanswered += effects.kept().stream().filter(CallEffects.Effect::isMessage).count();
      unanswered -= call.commands().stream().filter(each -> each.reply().isPresent()).count();
      unchecked.add(call);
      if (unanswered == 0) {
        check(unchecked);
        unchecked.clear();
      }
    }
  }

  private void check(List<MachineCall> calls) {
    try {
      invariant.accept(List.copyOf(machines.values()));
    } catch (RuntimeException | AssertionError broken) {
      StringBuilder text = new StringBuilder();
      for (MachineCall call : calls.subList(Math.max(0, calls.size() - 10), calls.size())) {
        text.append("\n  group ")
            .append(call.group())
            .append(", instance ")
            .append(call.instance());
        text.append(": ").append(hosted.text.of(call, ReplicaStates.MAX_COMMANDS));
      }
      hosted.judge.fail(
          INVARIANT, "the invariant does not hold: %s\nThe last calls were:%s", broken, text);
    }
  }
}

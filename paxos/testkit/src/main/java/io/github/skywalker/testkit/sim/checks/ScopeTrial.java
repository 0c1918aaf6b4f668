package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.world.Judge;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks the {@link MachineScope} that a machine declares, which a node must believe. One object
 * gets all calls twice: a stateless one in the same group, and any other one first in another
 * group.
 */
@NullMarked
final class ScopeTrial {
  static final String TRUE_SCOPE = "a machine has the scope that it declares";

  private ScopeTrial() {}

  static void run(
      StateMachine machine, List<ReplicaStates.Result> calls, CommandText text, Judge judge)
      throws Exception {
    MachineScope scope = machine.machineScope();
    int shift = scope == MachineScope.STATELESS ? 0 : 1;
    for (ReplicaStates.Result each : calls) {
      MachineCall call = each.call();
      var _ =
          call.inGroup(call.group() + shift)
              .make(machine, (byte) -1, each.effects().forRepetition());
    }
    for (ReplicaStates.Result each : calls) {
      List<@Nullable Object> outputs =
          each.call().make(machine, (byte) -1, each.effects().forRepetition());
      if (!ReplicaStates.areEqual(each.outputs(), outputs)) {
        judge.fail(
            TRUE_SCOPE,
            "the machine declares the scope %s, but returns other outputs after it has executed the"
                + " commands of %s\n"
                + "  commands %s",
            scope,
            shift == 0 ? "its group before" : "another group",
            text.of(each.call(), ReplicaStates.MAX_COMMANDS));
        return;
      }
    }
  }
}

package io.github.skywalker.testkit;

import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.testkit.sim.checks.CommandText;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import java.util.List;

/** Thrown if a machine fails in a {@link Replay}. The cause is the exception of the machine. */
public final class ReplayFailure extends AssertionError {

  private static final long serialVersionUID = 1L;

  /** The number of commands that the message contains at most. */
  private static final int SHOWN_COMMANDS = 10;

  private final long instance;
  private final int machineId;
  private final transient List<FailedCommand.Command> commands;

  ReplayFailure(MachineFailure failure) {
    super(message(failure), failure.thrown());
    this.instance = failure.instance();
    this.machineId = failure.machine();
    this.commands = failure.commands();
  }

  private static String message(MachineFailure failure) {
    StringBuilder text =
        new StringBuilder(ExceptionText.withMessages(failure.describe(Labels.NONE)));
    List<FailedCommand.Command> all = failure.commands();
    for (FailedCommand.Command each : all.subList(0, Math.min(all.size(), SHOWN_COMMANDS))) {
      text.append("\n  command ").append(each.number()).append(": ");
      text.append(CommandText.ofBytes(each.copyValue()));
    }
    if (all.size() > SHOWN_COMMANDS) {
      text.append("\n  (").append(all.size() - SHOWN_COMMANDS).append(" more are in commands())");
    }
    return text.toString();
  }

  /** The instance at which the machine has failed. */
  public long instance() {
    return instance;
  }

  /** The id of the machine. */
  public int machineId() {
    return machineId;
  }

  /**
   * The command that has failed. If the machine overrides {@link StateMachine#executeAll}, all
   * commands of that call. Empty if {@link StateMachine#wakeUp} or {@link StateMachine#wakeUpTime}
   * has failed.
   */
  public List<FailedCommand.Command> commands() {
    return commands;
  }
}

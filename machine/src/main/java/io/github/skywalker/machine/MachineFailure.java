package io.github.skywalker.machine;

import io.github.skywalker.api.FailedCommand.Command;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A call of a machine that has failed while a value was applied.
 *
 * @param problem the exception as text, or another description of the fault
 * @param thrown the exception; null if the machine has returned a wrong number of outputs
 * @param commands the command that has failed. Several if the machine executes them in one call,
 *     and none if the call was for the time.
 * @param first null unless the failure may lead to an automatic skip
 */
public record MachineFailure(
    int group,
    long instance,
    int machine,
    String problem,
    @Nullable Throwable thrown,
    List<Command> commands,
    @Nullable First first) {

  /**
   * A caller's command has thrown, and this replica has never executed its instance. Rule K8.
   *
   * @param isUndone whether the machines have undone the command, and wait in the middle of its
   *     value. They stay there until {@link Applier#resume} or {@link Applier#stop}.
   * @param canRenew whether the node can create new machines
   * @param proposedNanos a time before this value or an earlier one existed; empty if this node
   *     knows none
   */
  public record First(boolean isUndone, boolean canRenew, OptionalLong proposedNanos) {}

  public MachineFailure(
      int group,
      long instance,
      int machine,
      String problem,
      @Nullable Throwable thrown,
      List<Command> commands) {
    this(group, instance, machine, problem, thrown, commands, null);
  }

  /** Escapes and shortens the problem. */
  public MachineFailure {
    problem = ExceptionText.line(problem);
  }

  /** Describes an exception of a machine, without commands. */
  static MachineFailure of(int group, long instance, int machine, Throwable thrown) {
    return new MachineFailure(
        group, instance, machine, ExceptionText.of(thrown), thrown, List.of());
  }

  /** Returns this failure with the commands that may have caused it. */
  MachineFailure at(List<Command> found) {
    return new MachineFailure(group, instance, machine, problem, thrown, List.copyOf(found));
  }

  MachineFailure as(First found) {
    return new MachineFailure(group, instance, machine, problem, thrown, commands, found);
  }

  /** Whether a decision skips the one command of this failure. */
  public boolean isEndedBy(Skip skip) {
    return skip.instance() == instance && numbers().equals(List.of(skip.command()));
  }

  /** Returns the resource whose lack the exception or one of its causes shows. */
  public Optional<String> lackedResource() {
    return thrown == null ? Optional.empty() : ExceptionText.lackedResource(thrown);
  }

  public List<Integer> numbers() {
    return commands.stream().map(Command::number).toList();
  }

  /** Names the machine, the group, the problem and the instance. */
  public String describe(Labels labels) {
    return "machine "
        + machine
        + " of group "
        + labels.ofGroup(group)
        + (thrown == null ? " " + problem : " failed: " + ExceptionText.quote(problem))
        + ", at instance "
        + instance;
  }
}

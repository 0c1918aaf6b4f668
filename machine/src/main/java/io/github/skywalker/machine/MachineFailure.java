package io.github.skywalker.machine;

import io.github.skywalker.api.FailedCommand.Command;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call of a machine that has failed while a value was applied.
 *
 * @param problem the exception as text, or another description of the fault
 * @param thrown the exception; null if the machine has returned a wrong number of outputs
 * @param commands the command that has failed. Several if the machine executes them in one call,
 *     and none if the call was for the time.
 */
public record MachineFailure(
    int group,
    long instance,
    int machine,
    String problem,
    @Nullable Throwable thrown,
    List<Command> commands) {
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

  /** Returns the resource whose lack the exception or one of its causes shows. */
  public Optional<String> lackedResource() {
    return thrown == null ? Optional.empty() : ExceptionText.lackedResource(thrown);
  }

  /** Returns the numbers of the commands. */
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

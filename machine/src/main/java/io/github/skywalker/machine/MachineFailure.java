package io.github.skywalker.machine;

import io.github.skywalker.api.FailedCommand.Command;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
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
  /** Exceptions may quote a whole command, and reports and messages repeat the text. */
  private static final int MAX_PROBLEM_CHARACTERS = 1_000;

  /** Escapes and shortens the problem. */
  public MachineFailure {
    problem = escapeControls(problem);
    if (problem.length() > MAX_PROBLEM_CHARACTERS) {
      problem = problem.substring(0, MAX_PROBLEM_CHARACTERS - 3) + "...";
    }
  }

  /** Describes an exception of a machine, without commands. */
  static MachineFailure of(int group, long instance, int machine, Throwable thrown) {
    return new MachineFailure(group, instance, machine, textOf(thrown), thrown, List.of());
  }

  /** The message of an exception is user code too, and may fail. */
  private static String textOf(Throwable thrown) {
    String name = thrown.getClass().getName();
    try {
      return Objects.requireNonNullElse(thrown.toString(), name);
    } catch (RuntimeException | StackOverflowError fault) {
      return name + " (its message throws " + fault.getClass().getName() + ")";
    }
  }

  /**
   * Replaces control characters, which would let a client's command write lines and escape
   * sequences to the operator's terminal. Stops when the result exceeds the limit.
   */
  private static String escapeControls(String text) {
    StringBuilder escaped = new StringBuilder();
    for (int i = 0; i < text.length() && escaped.length() <= MAX_PROBLEM_CHARACTERS; i++) {
      char next = text.charAt(i);
      if (Character.isISOControl(next)) {
        escaped.append("\\x").append(HexFormat.of().toHexDigits((byte) next));
      } else {
        escaped.append(next);
      }
    }
    return escaped.toString();
  }

  /** Returns this failure with the commands that may have caused it. */
  MachineFailure at(List<Command> found) {
    return new MachineFailure(group, instance, machine, problem, thrown, List.copyOf(found));
  }

  /** Returns the numbers of the commands. */
  public List<Integer> numbers() {
    return commands.stream().map(Command::number).toList();
  }

  /** Names the machine, the group, the problem and the instance. */
  public String describe() {
    return "machine "
        + machine
        + " of group "
        + group
        + (thrown == null ? " " : " failed: ")
        + problem
        + ", at instance "
        + instance;
  }
}

package io.github.skywalker.machine;

import io.github.skywalker.api.FailedCommand.Command;
import io.github.skywalker.machine.BuiltInState.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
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

  /** Shortens the problem. */
  public MachineFailure {
    if (problem.length() > MAX_PROBLEM_CHARACTERS) {
      problem = problem.substring(0, MAX_PROBLEM_CHARACTERS - 3) + "...";
    }
  }

  /** Returns this failure with the commands at some indexes of a value, in ascending order. */
  MachineFailure at(List<Integer> indexes, List<Entry> entries, List<Verdict> verdicts) {
    List<Command> found = new ArrayList<>();
    int number = 0;
    int counted = 0;
    for (int index : indexes) {
      number += Collections.frequency(verdicts.subList(counted, index + 1), Verdict.EXECUTE);
      counted = index + 1;
      Entry entry = entries.get(index);
      Entry plain = entry.machine() == Entry.SESSION ? SessionStep.of(entry).unwrap(entry) : entry;
      found.add(new Command(number, entry.node(), plain.payload()));
    }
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

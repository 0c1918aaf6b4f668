package io.github.skywalker.machine;

import io.github.skywalker.api.FailedCommand.Command;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Thrown if a call of a machine fails. The state of the machine is unknown from then on. */
final class MachineFailedException extends ExecutionFailedException {
  private static final long serialVersionUID = 1L;

  private final transient MachineFailure failure;

  /** The positions of the executions that may have failed. */
  private transient List<Integer> suspects;

  /** Creates the exception for the executions of a call from one position to below another. */
  MachineFailedException(MachineFailure failure, int from, int to) {
    super(failure.describe(Labels.NONE), failure.thrown());
    this.failure = failure;
    this.suspects = IntStream.range(from, to).boxed().toList();
  }

  /** Converts the positions in a call to the indexes of the {@link Commands} of the value. */
  MachineFailedException inValue(IntUnaryOperator indexOf) {
    suspects = suspects.stream().map(indexOf::applyAsInt).toList();
    return this;
  }

  /** Returns the failure, with its commands from the value. */
  MachineFailure failure(List<Entry> entries, List<Verdict> verdicts) {
    return failure(Commands.of(entries, verdicts));
  }

  MachineFailure failure(Commands all) {
    List<Command> found = new ArrayList<>();
    int number = 0;
    int counted = 0;
    for (int index : suspects) {
      number += Collections.frequency(all.verdicts().subList(counted, index + 1), Verdict.EXECUTE);
      counted = index + 1;
      Entry entry = all.entry(index);
      Entry plain = entry.machine() == Entry.FEED ? FeedEntries.describe(entry) : entry;
      found.add(new Command(number, entry.node(), plain.payload()));
    }
    return failure.at(found);
  }
}

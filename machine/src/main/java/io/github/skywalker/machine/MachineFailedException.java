package io.github.skywalker.machine;

import io.github.skywalker.api.FailedCommand.Command;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a call of a machine fails. The state of the machine is unknown from then on, unless the
 * exception has a {@link #rest}.
 */
final class MachineFailedException extends ExecutionFailedException {
  private static final long serialVersionUID = 1L;

  /**
   * Does the remaining work of the methods that the exception has left, and returns the outputs.
   */
  interface Rest {
    @Nullable Object[] run() throws ExecutionFailedException;
  }

  /** A method that runs the inner stages of the pipeline, and then its own remaining work. */
  interface Stage {
    @Nullable Object[] finish(Rest inner) throws ExecutionFailedException;
  }

  /** Null unless the machine has undone the command, so that the value can go on without it. */
  transient @Nullable Rest rest;

  private final transient MachineFailure failure;

  /** The positions of the executions that may have failed. */
  private transient List<Integer> suspects;

  /** Creates the exception for the executions of a call from one position to below another. */
  MachineFailedException(MachineFailure failure, int from, int to) {
    super(failure.describe(Labels.NONE), failure.thrown());
    this.failure = failure;
    this.suspects = IntStream.range(from, to).boxed().toList();
  }

  /** Adds the stage that this exception leaves to its {@link #rest}. */
  MachineFailedException leaving(Stage stage) {
    Rest inner = rest;
    rest = inner == null ? null : () -> stage.finish(inner);
    return this;
  }

  /** Returns the position or index of the one execution that has thrown; -1 if there is none. */
  int thrownAt() {
    return suspects.size() == 1 && failure.thrown() != null ? suspects.getFirst() : -1;
  }

  /**
   * Whether only its own caller depends on the failed command. A message or a reply belongs to a
   * command that was acknowledged, and a shortage or damage is no fault of the command.
   */
  boolean concernsOneCaller(Commands all) {
    Throwable thrown = failure.thrown();
    return thrown != null
        && thrownAt() >= 0
        && all.headers().get(thrownAt()).machine() != Entry.FEED
        && failure.lackedResource().isEmpty()
        && !Captures.concernsState(thrown);
  }

  /** Converts the positions in a call to the indexes of the {@link Commands} of the value. */
  MachineFailedException inValue(IntUnaryOperator indexOf) {
    suspects = suspects.stream().map(indexOf::applyAsInt).toList();
    return this;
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

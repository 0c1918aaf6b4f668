package io.github.skywalker.machine;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * The facts about the former machines of a replica that a skip needs. Rule K8.
 *
 * <p>Thread: apply loop, or the thread that opens the group.
 */
@NullMarked
final class ThrownCommands {

  /** The callers of older commands learn of the skip without the exception. */
  private static final int MAX_KEPT = 64;

  /** A command, by its index among the {@link Commands} of its value. */
  private record Thrown(long instance, int index, String problem) {}

  private final ArrayDeque<Thrown> newest = new ArrayDeque<>(1);

  /** The last instance that former machines may have executed to its end. */
  private long executedUpTo;

  void noteExecuted(long instance) {
    executedUpTo = Math.max(executedUpTo, instance);
  }

  boolean mayHaveExecuted(long instance) {
    return instance <= executedUpTo;
  }

  void add(long instance, int index, String problem) {
    newest.removeIf(each -> each.instance == instance && each.index == index);
    if (newest.size() == MAX_KEPT) {
      newest.remove();
    }
    newest.add(new Thrown(instance, index, problem));
  }

  /** Returns the result of a skipped command, with its exception if that is known. */
  FirstResult resultOf(long instance, int index) {
    return newest.stream()
        .filter(each -> each.instance == instance && each.index == index)
        .<FirstResult>map(each -> FirstResult.Thrown.of(each.problem))
        .findAny()
        .orElse(FirstResult.Refusal.SKIPPED);
  }
}

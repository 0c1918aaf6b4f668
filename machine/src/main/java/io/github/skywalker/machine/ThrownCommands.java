package io.github.skywalker.machine;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The facts about the former machines of a replica that a skip needs. Rule K8.
 *
 * <p>Thread: apply loop, or the thread that opens the group.
 */
@NullMarked
final class ThrownCommands {

  /** The callers of older values learn of the skip without the exception. */
  private static final int MAX_KEPT = 64;

  /** A command, by its index among the {@link Commands} of its value. */
  private record Thrown(long instance, int index, String problem) {}

  private final ArrayDeque<Thrown> newest = new ArrayDeque<>(1);

  /** By instance, a time before its value existed. It outlasts the callers, which a stop ends. */
  private final TreeMap<Long, Long> proposed = new TreeMap<>();

  /** The last instance that former machines may have executed to its end. */
  private long executedUpTo;

  void noteExecuted(long instance) {
    executedUpTo = Math.max(executedUpTo, instance);
  }

  boolean mayHaveExecuted(long instance) {
    return instance <= executedUpTo;
  }

  /** Notes when the callers of a value that the machines have not completed have proposed it. */
  void noteProposal(long instance, long nanos) {
    Long lastNeeded = proposed.floorKey(executedUpTo + 1);
    if (lastNeeded != null) {
      proposed.headMap(lastNeeded).clear();
    }
    proposed.put(instance, nanos);
    if (proposed.size() > MAX_KEPT) {
      proposed.pollLastEntry(); // An earlier one stands for it.
    }
  }

  /**
   * Returns a time before which no process has executed an instance; empty if none is known. The
   * proposal of an earlier value also yields one, because instances are executed in order.
   */
  OptionalLong unexecutedAt(long instance) {
    Map.Entry<Long, Long> known = proposed.floorEntry(instance);
    return known == null ? OptionalLong.empty() : OptionalLong.of(known.getValue());
  }

  void add(long instance, int index, String problem) {
    newest.removeIf(each -> each.instance == instance && each.index == index);
    // The callers of one value get their results together, after its last skip.
    while (newest.size() >= MAX_KEPT && newest.element().instance != instance) {
      newest.remove();
    }
    newest.add(new Thrown(instance, index, problem));
  }

  FirstResult resultOf(long instance, int index) {
    return newest.stream()
        .filter(each -> each.instance == instance && each.index == index)
        .<FirstResult>map(each -> FirstResult.Thrown.of(each.problem))
        .findAny()
        .orElse(FirstResult.Refusal.SKIPPED);
  }
}

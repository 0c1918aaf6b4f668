package io.github.skywalker.paxos.managed.couriers;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of the steps that the couriers of a node have begun. The targets take turns.
 * One target has a share of the budget, and all targets whose last step has failed have one share
 * together, so that dead targets leave room for the others. Rule O11.
 *
 * <p>Thread: one loop.
 */
final class DeliveryBudget {
  private static final int SHARES = 4;

  /** A step that waits for its turn. */
  interface Step {
    /**
     * Begins the step. Unless this returns 0, a later task of the loop must call {@link #ended}.
     *
     * @return the bytes that it uses; 0 if it had nothing to do
     */
    long begin();
  }

  private static final class Target {
    final String name;
    final Queue<Step> waiting = new ArrayDeque<>(1);
    long bytes;
    boolean hasFailed;

    Target(String name, boolean hasFailed) {
      this.name = name;
      this.hasFailed = hasFailed;
    }
  }

  private final long limit;

  /** The targets with steps that wait or run. */
  private final Map<String, Target> targets = new HashMap<>();

  /** The targets with steps that wait, in the order of their turns. */
  private final Set<Target> turns = new LinkedHashSet<>();

  private long bytes;
  private long failedBytes;

  /** Creates an unused budget. The last step that begins may exceed the limit. */
  DeliveryBudget(long limit) {
    this.limit = limit;
  }

  /**
   * Begins a step, now or when there is room.
   *
   * @param isRepetition whether the last step of its courier has failed
   */
  void submit(String name, boolean isRepetition, Step step) {
    Target target = targets.computeIfAbsent(name, _ -> new Target(name, isRepetition));
    target.waiting.add(step);
    turns.add(target);
    beginSteps();
  }

  /** Frees the bytes of a step. */
  void ended(String name, long stepBytes, boolean hasFailed) {
    Target target = requireNonNull(targets.get(name));
    long rest = target.bytes - stepBytes;
    count(target, -target.bytes);
    target.hasFailed = hasFailed;
    count(target, rest);
    forgetIfUnused(target);
    beginSteps();
  }

  private void beginSteps() {
    for (Target target = next(); target != null; target = next()) {
      Step step = target.waiting.remove();
      turns.remove(target);
      if (!target.waiting.isEmpty()) {
        turns.add(target);
      }
      count(target, step.begin());
      forgetIfUnused(target);
    }
  }

  private @Nullable Target next() {
    if (bytes < limit) {
      for (Target target : turns) {
        if ((target.hasFailed ? failedBytes : target.bytes) < limit / SHARES) {
          return target;
        }
      }
    }
    return null;
  }

  private void count(Target target, long change) {
    target.bytes += change;
    bytes += change;
    failedBytes += target.hasFailed ? change : 0;
  }

  private void forgetIfUnused(Target target) {
    if (target.bytes == 0 && target.waiting.isEmpty()) {
      targets.remove(target.name);
    }
  }
}

package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.machine.Skips;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The other replicas that wait at a command at which this one has not failed. Each may have the
 * only right state, and needs the log after that command. Rule K7.
 *
 * @param all ordered by node id
 */
public record Waiters(List<Waiter> all) {
  public static final Waiters NONE = new Waiters(List.of());

  /**
   * One replica that waits.
   *
   * @param isSilent whether it has not answered the last survey
   */
  public record Waiter(int node, long instance, boolean isSilent) {}

  public boolean isEmpty() {
    return all.isEmpty();
  }

  public List<Integer> nodes() {
    return all.stream().map(Waiter::node).toList();
  }

  /** Returns whether a replica has fallen silent, so that it learns no further values. */
  boolean hasSilentOne() {
    return all.stream().anyMatch(Waiter::isSilent);
  }

  Waiters with(int node, long instance) {
    List<Waiter> next = new ArrayList<>(without(each -> each.node == node).all);
    next.add(new Waiter(node, instance, false));
    next.sort(Comparator.comparingInt(Waiter::node));
    return new Waiters(List.copyOf(next));
  }

  Waiters without(Predicate<Waiter> hasEnded) {
    return new Waiters(all.stream().filter(hasEnded.negate()).toList());
  }

  /** Forgets the waits at skipped commands. */
  Waiters without(Skips skips) {
    return without(each -> skips.all().stream().anyMatch(skip -> skip.instance() == each.instance));
  }

  /**
   * Notes the silent replicas, and forgets those that no longer need the log.
   *
   * @param checkpoint the instance up to which the log would be deleted
   */
  Waiters after(Survey survey, long checkpoint) {
    List<Waiter> next = new ArrayList<>();
    for (Waiter each : all) {
      Survey.Answer answer = survey.answers().get(each.node);
      if (answer == null || answer.machines() == Survey.Machines.ENDED) {
        next.add(new Waiter(each.node, each.instance, true));
      } else if (answer.failedAt() > 0
          || (answer.machines() != Survey.Machines.OUTDATED
              && !answer.hasExecuted(Math.max(each.instance, checkpoint)))) {
        next.add(new Waiter(each.node, each.instance, false));
      }
    }
    return new Waiters(List.copyOf(next));
  }

  /** Describes the silent replicas, in the same words for all groups; null if there are none. */
  @Nullable String describe(Labels labels) {
    List<Integer> silent = without(each -> !each.isSilent).nodes();
    return silent.isEmpty()
        ? null
        : "the replicas on the nodes "
            + labels.ofNodes(silent)
            + " have waited at a command, and do not answer. They may have the only right state, so"
            + " the log stays, and no replica is moved. Start these nodes. If their states are lost"
            + " or wrong, name another one with \"skywalker resolve-dispute GROUP NODE\"";
  }
}

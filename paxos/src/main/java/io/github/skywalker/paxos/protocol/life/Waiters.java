package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.machine.Skips;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Rare;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The other replicas that wait at a command at which this one has not failed. Each may have the
 * only right state, and needs the log after that command. Rule K7.
 *
 * @param all ordered by node id
 * @param passed the point at which each former waiter had ended its wait. A replica that was down
 *     then learns from it that its stored wait is stale.
 */
public record Waiters(List<Waiter> all, List<Waiter> passed) {
  public static final Waiters NONE = new Waiters(List.of(), List.of());

  /**
   * One replica that waits.
   *
   * @param generation its {@link Life#generation}; 0 if that is unknown
   * @param isSilent whether it has not answered the last survey
   */
  public record Waiter(int node, long generation, long instance, boolean isSilent) {
    Waiter withSilence(boolean next) {
      return new Waiter(node, generation, instance, next);
    }

    private boolean isEndedBy(Waiter end) {
      return node == end.node
          && generation != 0
          && (generation == end.generation
              ? instance <= end.instance
              : generation < end.generation);
    }
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  public List<Integer> nodes() {
    return all.stream().map(Waiter::node).toList();
  }

  public List<Integer> nodes(boolean areSilent) {
    return without(each -> each.isSilent != areSilent).nodes();
  }

  /** Returns whether a replica has fallen silent, so that it learns no further values. */
  boolean hasSilentOne() {
    return all.stream().anyMatch(Waiter::isSilent);
  }

  Waiters with(Waiter wait) {
    return passed.stream().anyMatch(wait::isEndedBy) ? this : new Waiters(put(all, wait), passed);
  }

  private static List<Waiter> put(List<Waiter> list, Waiter added) {
    return Stream.concat(list.stream().filter(each -> each.node != added.node), Stream.of(added))
        .sorted(Comparator.comparingInt(Waiter::node))
        .toList();
  }

  Waiters without(Predicate<Waiter> hasEnded) {
    return new Waiters(all.stream().filter(hasEnded.negate()).toList(), passed);
  }

  /** Forgets the waits at skipped commands. */
  Waiters without(Skips skips) {
    return without(each -> skips.all().stream().anyMatch(skip -> skip.instance() == each.instance));
  }

  Waiters withoutNode(int node) {
    Predicate<Waiter> stays = each -> each.node != node;
    return new Waiters(all.stream().filter(stays).toList(), passed.stream().filter(stays).toList());
  }

  /** Ends the waits that another replica has seen end. */
  Waiters withEndsOf(Waiters other) {
    Waiters next = this;
    for (Waiter end : other.passed) {
      if (all.stream().anyMatch(each -> each.isEndedBy(end))) {
        Rare.reached("K7: another replica ends a stale wait");
        next = next.ended(end);
      }
    }
    return next;
  }

  private Waiters ended(Waiter end) {
    return new Waiters(withoutNode(end.node).all, put(passed, end));
  }

  /**
   * Notes the silent replicas, and ends the waits of those that no longer need the log.
   *
   * @param checkpoint the instance up to which the log would be deleted
   */
  Waiters after(Survey survey, long checkpoint) {
    Waiters next = this;
    for (Waiter each : all) {
      Survey.Answer answer = survey.answers().get(each.node);
      if (answer == null || answer.machines() == Survey.Machines.ENDED) {
        next = next.with(each.withSilence(true));
      } else if (answer.failedAt() > 0
          || (!answer.isOutdated() && !answer.hasExecuted(Math.max(each.instance, checkpoint)))) {
        next = next.with(each.withSilence(false));
      } else {
        long reached = Math.max(each.instance, answer.appliedUpTo());
        next = next.ended(new Waiter(each.node, answer.generation(), reached, false));
      }
    }
    return next;
  }

  /** Describes the silent replicas, in the same words for all groups; null if there are none. */
  @Nullable String describe(Labels labels) {
    List<Integer> silent = nodes(true);
    return silent.isEmpty()
        ? null
        : "the replicas on the nodes "
            + labels.ofNodes(silent)
            + " have waited at a command, and do not answer. They may have the only right state, so"
            + " the log stays, and no replica is moved. Start these nodes. If their states are lost"
            + " or wrong, name another one with \"skywalker resolve-dispute GROUP NODE\"";
  }
}

package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.SlotMove;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the next step that gives each slot one owner again, after a recovery has made groups forget
 * plans or moves.
 *
 * <p>The states must be those of one moment. Without a recovery, such states never need a step. A
 * step takes effect only if its group has not changed since that moment.
 *
 * <ul>
 *   <li>If two groups own a slot, the group that has forgotten the move deletes its keys. No write
 *       is lost.
 *   <li>If the new group has forgotten that it has adopted its copy, it adopts the copy again. The
 *       keys are as they were at the move.
 *   <li>If the new group has forgotten its copy, the old group takes the slots back, and moves them
 *       again. The keys are as they were at the move, without those that the old group has deleted.
 *   <li>If no group has the keys, the group of the plan takes the empty slots, and the warning
 *       contains {@code LOST}.
 * </ul>
 */
public final class SlotRepair {

  /**
   * A value for the log of a group.
   *
   * @param group the number of the group in the plan
   * @param effect a sentence for the operator
   */
  public record Step(int group, byte[] value, String effect) {}

  private final SlotPlan plan;
  private final List<SlotState> states;

  /** The slots that any group owns. */
  private final BitSet owned = new BitSet();

  private SlotRepair(SlotPlan plan, List<SlotState> states) {
    this.plan = plan;
    this.states = states;
    states.forEach(state -> owned.or(state.owned()));
  }

  /**
   * Returns the next step; empty if none is needed, or if a move must end first.
   *
   * @param plan the newest plan
   * @param states the state of each group of that plan, in their order
   */
  public static Optional<Step> next(SlotPlan plan, List<SlotState> states) {
    SlotRepair repair = new SlotRepair(plan, states);
    Optional<SlotState> stuck =
        states.stream().filter(state -> hasReleased(state) && !repair.canEnd(state)).findFirst();
    if (stuck.isPresent()) {
      return Optional.of(repair.undoRelease(stuck.get()));
    } else if (states.stream().anyMatch(SlotRepair::hasReleased)) {
      return Optional.empty();
    }
    return repair
        .secondOwner()
        .or(repair::completeCopy)
        .or(repair::oldPlan)
        .or(repair::missingOwner);
  }

  /** Whether a group has completed the plan before another one, as it has without a recovery. */
  public static boolean isReadyFor(SlotState state, SlotPlan next) {
    return state.plan().number() == next.number() - 1
        && state.hasFulfilledPlan()
        && state.arriving().isEmpty();
  }

  private static boolean hasReleased(SlotState state) {
    SlotMove move = state.outgoing();
    return move != null && move.phase() == SlotMove.Phase.RELEASED;
  }

  /** Whether the master of a group can complete its released move. */
  private boolean canEnd(SlotState source) {
    SlotMove move = requireNonNull(source.outgoing());
    if (move.peer() == source.group() || move.peer() >= states.size()) {
      return move.peer() == source.group();
    }
    SlotState target = states.get(move.peer());
    SlotMove copy = target.incoming(source.group());
    return target.plan().number() == source.plan().number()
        && copy != null
        && copy.attempt() == move.attempt()
        && (copy.phase() == SlotMove.Phase.SEALED || copy.phase() == SlotMove.Phase.ADOPTED);
  }

  /** The source keeps the keys that it still has, unless other groups own all the slots. */
  private Step undoRelease(SlotState source) {
    SlotMove move = requireNonNull(source.outgoing());
    return owned.nextClearBit(move.first()) > move.last()
        ? disown(source, move.first(), move.last())
        : claim(source, move.first(), move.last(), "back, because their target has forgotten them");
  }

  /** The owner with the later plan keeps a slot. Within one plan, the target of the slot does. */
  private Optional<Step> secondOwner() {
    List<SlotState> newestFirst = new ArrayList<>(states);
    newestFirst.sort(Comparator.comparingInt(state -> -state.plan().number()));
    BitSet taken = new BitSet();
    for (int from = 0, to = 0; from < newestFirst.size(); from = to) {
      int number = newestFirst.get(from).plan().number();
      while (to < newestFirst.size() && newestFirst.get(to).plan().number() == number) {
        to++;
      }
      for (boolean isSurplus : new boolean[] {false, true}) {
        for (SlotState state : newestFirst.subList(from, to)) {
          BitSet claimed = state.surplus();
          if (!isSurplus) {
            claimed.xor(state.owned());
          }
          if (claimed.intersects(taken)) {
            claimed.and(taken);
            int first = claimed.nextSetBit(0);
            return Optional.of(disown(state, first, claimed.nextClearBit(first) - 1));
          }
          taken.or(claimed);
        }
      }
    }
    return Optional.empty();
  }

  /** Finds a group that has forgotten only the adoption of some slots. */
  private Optional<Step> completeCopy() {
    for (SlotState state : states) {
      for (SlotMove copy : state.arriving()) {
        if (copy.phase() == SlotMove.Phase.SEALED
            && owned.get(copy.first(), copy.last() + 1).isEmpty()) {
          return Optional.of(claim(state, copy.first(), copy.last(), "with their copied keys"));
        }
      }
    }
    return Optional.empty();
  }

  /** Ends the moves of a group that has missed a plan, and gives it the newest one. */
  private Optional<Step> oldPlan() {
    for (SlotState state : states) {
      if (state.plan().number() < plan.number() && (plan.isDone() || !isReadyFor(state, plan))) {
        SlotMove move = state.outgoing();
        if (move != null) {
          return Optional.of(step(state, new SlotSteps(state, move).abort(), "ends an old move"));
        }
        return Optional.of(
            state.arriving().isEmpty()
                ? step(state, SlotSteps.plan(state.group(), plan), "gets the present plan")
                : discard(state, state.arriving().get(0)));
      }
    }
    return Optional.empty();
  }

  private Optional<Step> missingOwner() {
    int first = owned.nextClearBit(0);
    if (first == Slots.COUNT
        || states.stream().anyMatch(state -> state.plan().number() < plan.number())) {
      return Optional.empty();
    }
    SlotPlan.Range range = plan.rangeOf(first);
    int next = owned.nextSetBit(first);
    int last = next < 0 ? range.last() : Math.min(range.last(), next - 1);
    SlotState target = states.get(range.group());
    return target.arriving().stream()
        .filter(copy -> copy.first() <= last && first <= copy.last())
        .map(copy -> discard(target, copy))
        .findFirst()
        .or(() -> Optional.of(claim(target, first, last, "without keys: these are LOST")));
  }

  private static Step disown(SlotState state, int first, int last) {
    return step(
        state,
        SlotSteps.disown(state.version(), first, last),
        "deletes its old keys of the slots " + first + " to " + last + ", which have moved");
  }

  private static Step claim(SlotState state, int first, int last, String how) {
    return step(
        state,
        SlotSteps.claim(state.version(), first, last),
        "takes the slots " + first + " to " + last + " " + how);
  }

  private static Step discard(SlotState state, SlotMove copy) {
    return step(
        state,
        SlotSteps.discard(state.version(), copy.peer()),
        "deletes an unfinished copy of the slots " + copy.first() + " to " + copy.last());
  }

  private static Step step(SlotState state, byte[] value, String effect) {
    return new Step(state.group(), value, "Group " + state.group() + " " + effect);
  }
}

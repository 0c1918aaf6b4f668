package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.util.Labels;

/**
 * The vote and the state of one replica, as {@link Remainder} counts them.
 *
 * @param upTo the last instance that the replica holds
 * @param failedAt the instance at which it waits; 0 if it does not, or if that is unknown
 */
public record Copy(int node, boolean votes, StateCondition condition, long upTo, long failedAt) {
  /** Creates a copy whose progress is unknown. */
  public Copy(int node, boolean votes, StateCondition condition) {
    this(node, votes, condition, 0, 0);
  }

  /** Returns the condition of a full replica on this node, unless its machines hang. */
  public static StateCondition conditionOf(LifeView life) {
    if (life.hasEnded()) {
      return StateCondition.UNKNOWN;
    } else if (life.isRebuilding()) {
      return life.dispute().lacksNamedState() ? StateCondition.OVERRULED : StateCondition.FAULTY;
    } else if (life.isInDispute() || life.dispute().waiters().hasSilentOne()) {
      // The silent replica that waits may have the only right state. Rule K7.
      return life.isWaiting() ? StateCondition.WAITING_IN_DISPUTE : StateCondition.IN_DISPUTE;
    }
    return life.isWaiting() ? StateCondition.WAITING : StateCondition.INTACT;
  }

  /** Reads the answer of a full replica. One that waits holds the later values in its log. */
  public static Copy of(int node, boolean votes, Survey.Answer answer) {
    StateCondition condition = conditionIn(answer);
    long upTo = condition == StateCondition.INTACT ? answer.appliedUpTo() : answer.chosenUpTo();
    return new Copy(node, votes, condition, upTo, answer.failedAt());
  }

  private static StateCondition conditionIn(Survey.Answer answer) {
    if (answer.isInDispute() && answer.machines() != Survey.Machines.OVERRULED) {
      return answer.failedAt() > 0 ? StateCondition.WAITING_IN_DISPUTE : StateCondition.IN_DISPUTE;
    }
    return switch (answer.machines()) {
      case OUTVOTED -> StateCondition.IN_DISPUTE;
      case RUNNING -> answer.mayDelete() ? StateCondition.FAULTY : StateCondition.INTACT;
      case FAILED -> StateCondition.WAITING;
      case OUTDATED -> StateCondition.FAULTY;
      case OVERRULED -> StateCondition.OVERRULED;
      case ENDED -> StateCondition.UNKNOWN;
    };
  }

  /** Returns whether the machines run on a state without a known fault. */
  public boolean isIntact() {
    return condition == StateCondition.INTACT;
  }

  /** Returns whether the replica runs, and has reported that its state is not intact. */
  public boolean isImpaired() {
    return !isIntact() && condition != StateCondition.UNKNOWN && condition != StateCondition.NONE;
  }

  /** Returns whether the replica runs with a state that is not proven faulty. */
  public boolean mayBeRight() {
    return isIntact() || (isImpaired() && !condition.isOutdated());
  }

  String describe(Labels labels) {
    return "node "
        + labels.ofNode(node)
        + switch (condition) {
          case INTACT -> votes ? " works" : " does not vote, or lags";
          case HANGS -> " has machines that hang";
          case WAITING -> " waits at a command";
          case IN_DISPUTE -> " is in dispute";
          case WAITING_IN_DISPUTE -> " is in dispute, and waits at a command";
          case OVERRULED -> " waits for the named state";
          case FAULTY -> " is being rebuilt";
          case UNKNOWN -> " does not answer for the group";
          case NONE -> " is a witness";
        };
  }
}

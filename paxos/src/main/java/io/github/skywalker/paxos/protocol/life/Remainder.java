package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a group can do without some replicas, from the votes and the states that would
 * remain. Each step that gives up a replica, or approves a stop, asks {@link #obstacle}. Rules I3,
 * I4.
 *
 * @param leaving the replicas that the step removes, deletes or stops
 * @param remaining the other members after the step
 * @param needed the instance that a remaining replica must hold
 */
public record Remainder(List<Copy> leaving, List<Copy> remaining, long needed) {
  /** The kinds of steps. */
  public enum Step {
    /** The cluster replaces a member. */
    MOVE,

    /** The cluster removes members without a replacement. */
    SHRINK,

    /** A member whose disk ends with its node gives up its place. Rule G26. */
    LEAVE,
    /** A node deletes a replica that is no member, or a witness deletes values. */
    DELETE,

    /** A member deletes its state before it has fetched another one. Rule H5. */
    MAKE_ROOM,

    /** An operator removes members or a follower. Rule M4 counts the votes. */
    REMOVE,

    /** An operator asks whether a member may stop. */
    STOP;

    /**
     * Returns the kind of a change of the members.
     *
     * @param isOfClosingNode whether it removes a node that drains itself
     * @param addsState whether it adds a full member
     */
    public static Step ofMove(boolean isOfClosingNode, boolean addsState) {
      if (isOfClosingNode) {
        return LEAVE;
      }
      return addsState ? MOVE : SHRINK;
    }
  }

  /** The reasons to refuse a step. */
  public enum Reason {
    NO_MAJORITY("no majority of the members would vote", "Start or repair the other members"),
    DISPUTE(
        "the states differ, or a replica that has waited at a command is silent, and each state may"
            + " be the only right one",
        "Name the replica whose state is right"),
    DECISION(
        "most full members lack the state that a decision has named",
        "Wait until they have fetched it, or name another one"),
    WAIT(
        "a replica that waits at a command may have the only right state",
        "Correct the cause that its node reports"),
    LAST_STATE(
        "no working state would remain", "Start the other members, or wait for their repair"),
    FEWER_STATES(
        "an intact state would go while a member lacks one",
        "Start that member, or wait for its repair"),
    BEHIND("no remaining state has caught up", "Wait until one has");

    private final String problem;
    private final String advice;

    Reason(String problem, String advice) {
      this.problem = problem;
      this.advice = advice;
    }
  }

  /**
   * Returns the remainder of a move whose targets have yet to copy the group. They count as voters
   * with the best state among the members. If these have none, a target that waits counts with its
   * own.
   */
  public static Remainder ofPlan(List<Copy> members, List<Integer> removed, List<Copy> targets) {
    StateCondition best =
        members.stream().map(Copy::condition).sorted().findFirst().orElse(StateCondition.UNKNOWN);
    List<Copy> leaving = new ArrayList<>();
    List<Copy> remaining = new ArrayList<>();
    members.forEach(member -> (removed.contains(member.node()) ? leaving : remaining).add(member));
    for (Copy target : targets) {
      boolean hasLastState =
          target.condition() == StateCondition.WAITING
              && members.stream().noneMatch(Copy::mayBeRight);
      StateCondition state = isFull(target) && !hasLastState ? best : target.condition();
      remaining.add(new Copy(target.node(), true, state));
    }
    return new Remainder(leaving, remaining, 0);
  }

  /** Returns why a step must not be made now; empty if it may. */
  public Optional<Reason> obstacle(Step step) {
    boolean isAutomatic = step != Step.REMOVE && step != Step.STOP;
    if (step != Step.LEAVE && step != Step.STOP && awaitsNamedState()) {
      return Optional.of(Reason.DECISION);
    }
    if (leaving.isEmpty()) {
      return Optional.empty();
    }
    if (needsMajority(step) && !keepsMajority(step)) {
      return Optional.of(Reason.NO_MAJORITY);
    }
    boolean canStay = step != Step.LEAVE;
    if (canStay && leaving.stream().anyMatch(copy -> isDisputed(copy, isAutomatic))) {
      return Optional.of(Reason.DISPUTE);
    }
    if (canStay && isAutomatic && leaving.stream().anyMatch(this::waitsAlone)) {
      return Optional.of(Reason.WAIT);
    }
    if (!needsHeir(step)) {
      return Optional.empty();
    }
    List<Copy> heirs = remaining.stream().filter(copy -> isHeir(copy, step)).toList();
    if (heirs.isEmpty()) {
      return Optional.of(Reason.LAST_STATE);
    }
    if (keepsTooFewStates(step)) {
      return Optional.of(Reason.FEWER_STATES);
    }
    long current = heirs.stream().filter(heir -> heir.upTo() >= needed).count();
    return current < (step == Step.MAKE_ROOM ? heirs.size() : 1)
        ? Optional.of(Reason.BEHIND)
        : Optional.empty();
  }

  /** Describes an obstacle, the replicas that cause it, and its remedy. */
  public String explain(Reason reason, Labels labels) {
    String causes =
        Stream.concat(leaving.stream(), remaining.stream())
            .filter(copy -> !copy.isIntact() || !copy.votes())
            .map(copy -> copy.describe(labels))
            .collect(Collectors.joining("; "));
    return reason.problem + (causes.isEmpty() ? "" : " (" + causes + ")") + ". " + reason.advice;
  }

  private static boolean needsMajority(Step step) {
    return switch (step) {
      case MOVE, SHRINK, LEAVE, STOP -> true;
      case DELETE, MAKE_ROOM, REMOVE -> false;
    };
  }

  /** A stopped node stays a member. */
  private boolean keepsMajority(Step step) {
    int members = remaining.size() + (step == Step.STOP ? leaving.size() : 0);
    return 2 * remaining.stream().filter(Copy::votes).count() > members;
  }

  private boolean awaitsNamedState() {
    List<Copy> full =
        Stream.concat(leaving.stream(), remaining.stream()).filter(Remainder::isFull).toList();
    return full.stream().anyMatch(copy -> copy.condition() == StateCondition.OVERRULED)
        && 2 * full.stream().filter(Copy::mayBeRight).count() <= full.size();
  }

  /** A replica that is down, or has yet to hear of the dispute, has one of the states too. */
  private boolean isDisputed(Copy copy, boolean isAutomatic) {
    return copy.condition().isInDispute()
        || ((copy.mayBeRight() || (isAutomatic && copy.condition() == StateCondition.UNKNOWN))
            && remaining.stream().anyMatch(other -> other.condition().isInDispute()));
  }

  private boolean waitsAlone(Copy copy) {
    return copy.condition() == StateCondition.WAITING
        && remaining.stream().filter(Copy::mayBeRight).anyMatch(other -> !waitAlike(copy, other));
  }

  private static boolean waitAlike(Copy copy, Copy other) {
    return other.condition() == StateCondition.WAITING
        && (copy.failedAt() == other.failedAt() || copy.failedAt() == 0 || other.failedAt() == 0);
  }

  private boolean needsHeir(Step step) {
    return switch (step) {
      case MOVE, SHRINK, LEAVE, DELETE, MAKE_ROOM -> true;
      case STOP -> leaving.stream().anyMatch(Remainder::isFull);
      // The operator decides about members that are down.
      case REMOVE ->
          leaving.stream().anyMatch(Copy::mayBeRight)
              && remaining.stream().anyMatch(Copy::isImpaired);
    };
  }

  /** Whether a remaining state can take the place of the leaving ones. */
  private boolean isHeir(Copy copy, Step step) {
    if (step == Step.STOP && !copy.votes()) {
      return false;
    }
    if (step != Step.LEAVE && leaving.stream().anyMatch(Copy::isIntact)) {
      return copy.isIntact();
    }
    if (step == Step.LEAVE && copy.condition() == StateCondition.OVERRULED) {
      return leaving.stream().noneMatch(Copy::mayBeRight); // It can still be named. Rule H15.
    }
    // Members whose machines have all stopped can be restarted in turn.
    return step == Step.STOP ? isFull(copy) : copy.mayBeRight();
  }

  private boolean keepsTooFewStates(Step step) {
    boolean lacksOne = remaining.stream().anyMatch(copy -> isFull(copy) && !copy.isIntact());
    return switch (step) {
      case MAKE_ROOM -> lacksOne;
      case SHRINK -> lacksOne && leaving.stream().anyMatch(Copy::isIntact);
      case MOVE, LEAVE, DELETE, REMOVE, STOP -> false;
    };
  }

  private static boolean isFull(Copy copy) {
    return copy.condition() != StateCondition.NONE;
  }
}

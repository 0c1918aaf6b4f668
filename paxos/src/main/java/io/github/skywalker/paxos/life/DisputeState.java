package io.github.skywalker.paxos.life;

import io.github.skywalker.machine.Skips;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The knowledge of one replica about different states in its group. It is stored on the disk, and
 * the surveys spread the decision and the evidence. Rules H8, H9.
 *
 * @param decision the last decision
 * @param evidence the difference since that decision; null if there is no dispute
 * @param since the instance of the first such evidence on this replica
 * @param waiters the replicas that have told this one of a wait since that decision
 */
public record DisputeState(
    Decision decision,
    @Nullable Evidence evidence,
    long since,
    Standing standing,
    Waiters waiters) {
  public static final DisputeState NONE =
      new DisputeState(Decision.NONE, null, 0, Standing.IN_USE, Waiters.NONE);

  /** A replica that may have been outvoted, and does not know the digests. */
  public static final DisputeState UNKNOWN =
      new DisputeState(Decision.NONE, Evidence.UNKNOWN, 0, Standing.OUTVOTED, Waiters.NONE);

  /** The consequence for the state of this replica. */
  public enum Standing {
    IN_USE,
    /** A majority has another digest. The state is kept up to date, and serves no request. */
    OUTVOTED,
    /** An operator has named another state, which has not arrived yet. */
    OVERRULED
  }

  public boolean isOpen() {
    return evidence != null;
  }

  boolean isOutvoted() {
    return standing == Standing.OUTVOTED;
  }

  public boolean isOverruled() {
    return standing == Standing.OVERRULED;
  }

  /** Returns whether the state of a node may replace that of this replica. */
  public boolean acceptsStateOf(int node) {
    return !isOpen() && (!isOverruled() || decision.keepers().contains(node));
  }

  /** Adds a comparison of this node, without the digests of states that are being replaced. */
  DisputeState compared(Evidence found, int self, Skips skips) {
    Evidence current =
        found.only(
            each -> each.round() >= decision.round() || decision.keepers().contains(each.node()));
    return current.differs() && current.instance() > decision.instance()
        ? with(current, self, skips)
        : this;
  }

  /**
   * Adds the knowledge of another replica.
   *
   * @param failedAt the instance at which this replica waits; 0 if it does not
   */
  DisputeState merged(
      Decision its, @Nullable Evidence found, int self, long failedAt, Skips skips) {
    int order = Decision.ORDER.compare(its, decision);
    DisputeState next = order > 0 ? decided(its, self, failedAt) : this;
    return order >= 0 && found != null ? next.with(found, self, skips) : next;
  }

  private DisputeState decided(Decision next, int self, long failedAt) {
    boolean applies =
        isOverruled() || (isOpen() && since <= next.instance()) || next.passed().contains(failedAt);
    return new DisputeState(
        next,
        null,
        0,
        applies && !next.keepers().contains(self) ? Standing.OVERRULED : Standing.IN_USE,
        Waiters.NONE);
  }

  private DisputeState with(Evidence found, int self, Skips skips) {
    if (skips.span(found.instance())
        || (evidence != null && Evidence.WEIGHT.compare(found, evidence) <= 0)) {
      return this;
    }
    Standing next = standing;
    if (!isOverruled() && found.hasMajority() && found.contains(self)) {
      next = found.outvotes(self) ? Standing.OUTVOTED : Standing.IN_USE;
    }
    return new DisputeState(decision, found, isOpen() ? since : found.instance(), next, waiters);
  }

  DisputeState with(Waiters next) {
    return new DisputeState(decision, evidence, since, standing, next);
  }

  /** Ends a dispute and the waits that a skipped command explains. Rule K5. */
  DisputeState without(Skips skips) {
    Waiters left = waiters.without(skips);
    return evidence != null && skips.span(since) && skips.span(evidence.instance())
        ? new DisputeState(decision, null, 0, isOverruled() ? standing : Standing.IN_USE, left)
        : with(left);
  }

  /**
   * Lets the members that serve take the place of keepers that have all left the group. The state
   * of a keeper goes only when an intact one remains. Rules H9, I3.
   */
  DisputeState withSuccessors(Survey survey, Situation now) {
    if (!isOverruled()
        || decision.keepers().stream()
            .anyMatch(
                node -> now.fullMembers().contains(node) || survey.answers().containsKey(node))) {
      return this;
    }
    List<Integer> keepers = new ArrayList<>(decision.keepers());
    survey.nodes(answer -> answer.holds(decision.instance()) && !answer.isInDispute()).stream()
        .filter(now.fullMembers()::contains)
        .forEach(keepers::add);
    Decision wider =
        new Decision(
            decision.round(),
            decision.node(),
            decision.instance(),
            List.copyOf(keepers),
            decision.passed());
    return new DisputeState(wider, evidence, since, standing, waiters);
  }

  /** Notes that the overruled state is gone. */
  DisputeState replaced() {
    return isOverruled()
        ? new DisputeState(decision, evidence, since, Standing.IN_USE, waiters)
        : this;
  }

  /** Returns whether a node has a digest in the dispute, or was named in the last decision. */
  public boolean involves(int node) {
    return evidence != null
        ? evidence.contains(node)
        : !decision.equals(Decision.NONE) && decision.node() == node;
  }

  /** Returns the replicas that would keep their states if an operator named a node. */
  public List<Integer> keepersWith(int node) {
    return evidence == null ? List.of(node) : evidence.equalTo(node);
  }

  /** Describes the dispute, in the same words for all groups; null if there is none. */
  public @Nullable String describe() {
    if (evidence == null) {
      return null;
    }
    List<Integer> minority = evidence.nodes().stream().filter(evidence::outvotes).toList();
    return "the states of the replicas differ"
        + (minority.isEmpty() ? "" : ", and those on the nodes " + minority + " serve nothing")
        + ". All states are kept. See \"skywalker dispute GROUP\", and name the right one with"
        + " \"skywalker resolve-dispute GROUP NODE\"";
  }
}

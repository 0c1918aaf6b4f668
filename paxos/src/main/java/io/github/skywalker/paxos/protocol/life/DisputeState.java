package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.machine.Skips;
import io.github.skywalker.util.Labels;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The knowledge of one replica about different states in its group. It is stored on the disk, and
 * the surveys spread it. Rules H8 to H11.
 *
 * @param decision the last decision that this replica knows
 * @param evidence the difference since that decision; null if there is no dispute
 * @param since the instance of the first such evidence on this replica
 * @param waiters the replicas that have told this one of a wait since that decision
 * @param skipPlannedAt the highest instance at which a planned skip would count; 0 if none was
 *     planned. The replica takes no checkpoint of an earlier instance. Rule K5.
 */
public record DisputeState(
    Decision decision,
    @Nullable Evidence evidence,
    long since,
    Standing standing,
    Waiters waiters,
    long skipPlannedAt) {
  public static final DisputeState NONE =
      new DisputeState(Decision.NONE, null, 0, Standing.IN_USE, Waiters.NONE, 0);

  /** A replica that may have been outvoted, and does not know the digests. */
  public static final DisputeState UNKNOWN =
      new DisputeState(Decision.NONE, Evidence.UNKNOWN, 0, Standing.OUTVOTED, Waiters.NONE, 0);

  /** The consequence for the state of this replica. */
  public enum Standing {
    IN_USE,
    /** A majority has another digest. The state is kept up to date, and serves no request. */
    OUTVOTED,
    /** An operator has named another state, which has not arrived yet. */
    OVERRULED,
    /** New machines execute the log, and have not reached the named digest yet. Rule H11. */
    UNPROVEN
  }

  public boolean isOpen() {
    return evidence != null;
  }

  /** Returns whether the machines run, and no majority has their digest. Rule H8. */
  public boolean isOutvoted() {
    return standing == Standing.OUTVOTED
        || (standing == Standing.IN_USE && evidence != null && evidence.isUndecided());
  }

  public boolean isOverruled() {
    return standing == Standing.OVERRULED;
  }

  /** Returns whether the replica has yet to get the state of the last decision. Rule I4. */
  public boolean lacksNamedState() {
    return isOverruled() || isUnproven();
  }

  boolean isUnproven() {
    return standing == Standing.UNPROVEN;
  }

  /** Returns whether this replica must compute its digest after an instance. Rule H11. */
  public boolean needsDigestOf(long instance) {
    return standing == Standing.UNPROVEN && decision.namesDigestOf(instance);
  }

  /** Adds a comparison of this node. The last decision has settled those of earlier instances. */
  DisputeState compared(Evidence found, int self, Skips skips) {
    boolean counts = found.instance() >= decision.instance() && found.differs() && isNews(found);
    return counts ? with(found, self, skips) : this;
  }

  /** A comparison without some members may only show again that a minority differs. */
  private boolean isNews(Evidence found) {
    Evidence known = evidence;
    return known == null
        || found.hasMajority()
        || found.only(each -> !known.outvotes(each.node())).differs();
  }

  /** Adds the digest that the log has yielded. It must be the named one. Rule H11. */
  DisputeState replayed(Evidence.Digest own, Skips skips) {
    Evidence named = decision.named();
    if (named == null || !isUnproven()) {
      return this;
    }
    Evidence both = named.with(own);
    return both.differs() && !skips.span(both.instance())
        ? with(both, own.node(), skips).with(Standing.OUTVOTED)
        : with(Standing.IN_USE);
  }

  /** Notes that the machines have passed the named instance, and yield no digest. Rule H11. */
  DisputeState withoutDigest() {
    return isUnproven()
        ? new DisputeState(
            decision,
            isOpen() ? evidence : Evidence.UNKNOWN,
            since,
            Standing.OUTVOTED,
            waiters,
            skipPlannedAt)
        : this;
  }

  DisputeState withSkipPlannedAt(long instance) {
    return new DisputeState(
        decision, evidence, since, standing, waiters, Math.max(skipPlannedAt, instance));
  }

  /** Adds the evidence and the ended waits of another replica, unless a decision settles them. */
  DisputeState merged(DisputeState other, int self, Skips skips) {
    Evidence found = other.evidence;
    DisputeState next = with(waiters.withEndsOf(other.waiters));
    return found == null || (decision.supersedes(other.decision) && isSettled(found, decision))
        ? next
        : next.with(found, self, skips);
  }

  private static boolean isSettled(Evidence found, Decision by) {
    return found.instance() < by.instance();
  }

  /** Notes a later decision, which ends the waits, and a dispute about earlier instances. */
  DisputeState after(Decision next) {
    DisputeState left = settledBy(next);
    Standing kept = left.isUnproven() ? Standing.IN_USE : left.standing;
    return new DisputeState(next, left.evidence, left.since, kept, Waiters.NONE, skipPlannedAt);
  }

  /** Ends a dispute about the instances before a decision, and does not note that decision. */
  DisputeState settledBy(Decision next) {
    return evidence != null && isSettled(evidence, next) ? closed() : this;
  }

  private DisputeState closed() {
    Standing next = standing == Standing.OUTVOTED ? Standing.IN_USE : standing;
    return new DisputeState(decision, null, 0, next, waiters, skipPlannedAt);
  }

  DisputeState overruled() {
    return with(Standing.OVERRULED);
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
    return new DisputeState(
        decision, found, isOpen() ? since : found.instance(), next, waiters, skipPlannedAt);
  }

  private DisputeState with(Standing next) {
    return new DisputeState(decision, evidence, since, next, waiters, skipPlannedAt);
  }

  DisputeState with(Waiters next) {
    return new DisputeState(decision, evidence, since, standing, next, skipPlannedAt);
  }

  /** Ends a dispute and the waits that a skipped command explains. Rule K5. */
  DisputeState without(Skips skips) {
    boolean isExplained = evidence != null && skips.span(since) && skips.span(evidence.instance());
    return (isExplained ? closed() : this).with(waiters.without(skips));
  }

  /** Notes that the machines begin from the named checkpoint, or from the start of the log. */
  DisputeState replaced() {
    return with(decision.named() == null ? Standing.IN_USE : Standing.UNPROVEN);
  }

  /** Describes the dispute, in the same words for all groups; null if there is none. */
  public @Nullable String describe(Labels labels) {
    return isOpen() ? describeDifference(labels) + ". " + Remedy.NAME_STATE.advice : null;
  }

  /** Like {@link #describe}, without the advice, which depends on the other replicas. */
  public @Nullable String describeDifference(Labels labels) {
    if (evidence == null) {
      return null;
    }
    List<Integer> minority = evidence.nodes().stream().filter(evidence::outvotes).toList();
    return "the states of the replicas differ"
        + (evidence.isUndecided() ? ", and none has a majority, so the group serves nothing" : "")
        + (minority.isEmpty()
            ? ""
            : ", and those on the nodes " + labels.ofNodes(minority) + " serve nothing")
        + ". All states are kept";
  }
}

package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.machine.Skips;
import io.github.skywalker.util.Labels;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The knowledge of one replica about different states in its group. It is stored on the disk, and
 * the surveys spread the decision and the evidence. Rules H8 to H10.
 *
 * @param decision the last decision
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

  boolean isUnproven() {
    return standing == Standing.UNPROVEN;
  }

  /** Returns whether this replica must compute its digest after an instance. Rule H11. */
  public boolean needsDigestOf(long instance) {
    return standing == Standing.UNPROVEN && decision.namesDigestOf(instance);
  }

  /** Returns whether the state of a node may replace that of this replica. Rules H8, H17. */
  public boolean acceptsStateOf(int node) {
    return !isOpen() && (!isOverruled() || decision.keepers().contains(node));
  }

  /** Adds a comparison of this node, without the digests of states that are being replaced. */
  DisputeState compared(Evidence found, int self, Skips skips) {
    boolean isLater =
        found.instance() > decision.instance() || decision.namesDigestOf(found.instance());
    Evidence current =
        found.only(each ->
            each.round() >= decision.round()
                || (isLater && decision.keepers().contains(each.node())));
    // An idle group stays at the instance of the decision.
    boolean counts = isLater || found.instance() == decision.instance();
    return counts && current.differs() && isNews(current) ? with(current, self, skips) : this;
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
    if (named == null || standing != Standing.UNPROVEN || own.round() != decision.round()) {
      return this;
    }
    Evidence both = named.with(own);
    return both.differs() && !skips.span(both.instance())
        ? with(both, own.node(), skips).with(Standing.OUTVOTED)
        : with(Standing.IN_USE);
  }

  /** Notes that the machines have passed the named instance, and yield no digest. Rule H11. */
  DisputeState withoutDigest(int round) {
    return isUnproven() && round == decision.round()
        ? new DisputeState(
            decision,
            isOpen() ? evidence : Evidence.UNKNOWN,
            since,
            Standing.OUTVOTED,
            waiters,
            skipPlannedAt)
        : this;
  }

  /** Notes a decision on a witness, which has no state, and only passes it on. Rule H14. */
  DisputeState witnessed(Decision its) {
    return its.supersedes(decision)
        ? new DisputeState(its, null, 0, Standing.IN_USE, Waiters.NONE, skipPlannedAt)
        : this;
  }

  DisputeState withSkipPlannedAt(long instance) {
    return new DisputeState(
        decision, evidence, since, standing, waiters, Math.max(skipPlannedAt, instance));
  }

  /**
   * Adds the knowledge of another replica. A new decision overrules each state that it does not
   * keep, whether or not this replica has seen the dispute. Rule H10.
   *
   * @param generation see {@link Life#generation}
   * @param isEmpty whether this replica has no state yet
   */
  DisputeState merged(
      Decision its,
      @Nullable Evidence found,
      int self,
      long generation,
      boolean isEmpty,
      Skips skips) {
    DisputeState next = this;
    if (its.supersedes(decision)) {
      next = new DisputeState(its, null, 0, Standing.IN_USE, Waiters.NONE, skipPlannedAt);
      if (isEmpty && !isOverruled()) {
        next = next.with(ofNewState(its));
      } else if (!isKeptBy(its, self, generation)) {
        next = next.overruled(self);
      }
    }
    return found == null || decision.supersedes(its) ? next : next.with(found, self, skips);
  }

  /** A keeper may have restarted since it has answered the deciding node. */
  private boolean isKeptBy(Decision next, int self, long generation) {
    boolean hasOtherMachines =
        evidence != null && evidence.contains(self) && !evidence.isOf(self, generation);
    return next.keepers().contains(self)
        && (next.node() == self || !(isOverruled() || hasOtherMachines));
  }

  /** Notes that this replica cannot show the named state. */
  DisputeState overruled(int self) {
    return new DisputeState(
        decision.withoutKeeper(self), evidence, since, Standing.OVERRULED, waiters, skipPlannedAt);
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
    Waiters left = waiters.without(skips);
    return evidence != null && skips.span(since) && skips.span(evidence.instance())
        ? new DisputeState(
            decision, null, 0, isOverruled() ? standing : Standing.IN_USE, left, skipPlannedAt)
        : with(left);
  }

  /** Whether a keeper or a member runs. Any other follower never becomes a source. Rule H17. */
  boolean hasRunningSource(Survey survey, Situation now) {
    return survey.nodes(Survey.Answer::runs).stream()
        .anyMatch(node -> decision.keepers().contains(node) || mayBeMember(node, survey, now));
  }

  /** This replica cannot learn of a new member whose log no longer holds the change. */
  private static boolean mayBeMember(int node, Survey survey, Situation now) {
    return now.fullMembers().contains(node)
        || survey.nodes(answer -> answer.deletedUpTo() > now.chosenUpTo()).contains(node);
  }

  /** Lets the members that serve, or else wait, succeed the keepers that do not. Rules H17, I3. */
  DisputeState withSuccessors(Survey survey, Situation now) {
    List<Integer> keepers = decision.keepers();
    Predicate<Survey.Answer> serves =
        !hasRunningSource(survey, now)
            ? answer -> answer.waitsAfter(decision.instance())
            : answer -> answer.holds(decision.instance()) && !answer.isInDispute();
    if (!isOverruled() || survey.nodes(serves).stream().anyMatch(keepers::contains)) {
      return this;
    }
    List<Integer> successors =
        survey.nodes(serves).stream().filter(node -> mayBeMember(node, survey, now)).toList();
    return new DisputeState(
        decision.withKeepers(successors), evidence, since, standing, waiters, skipPlannedAt);
  }

  /** Notes that the overruled state is gone. */
  DisputeState replaced() {
    return isOverruled() ? with(ofNewState(decision)) : this;
  }

  /** Returns the standing of a state that is built after a decision. */
  private static Standing ofNewState(Decision last) {
    return last.named() == null ? Standing.IN_USE : Standing.UNPROVEN;
  }

  /** Returns whether a node has a digest in the dispute, or was named in the last decision. */
  public boolean involves(int node) {
    return evidence != null
        ? evidence.contains(node)
        : !decision.equals(Decision.NONE) && decision.node() == node;
  }

  /** Returns a node, and the others that have its digest in the dispute. */
  public List<Integer> keepersWith(int node) {
    return evidence == null ? List.of(node) : evidence.equalTo(node);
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

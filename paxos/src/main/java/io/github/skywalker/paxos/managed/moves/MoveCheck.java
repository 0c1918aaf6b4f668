package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.managed.placement.Placement.Site;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.proto.CatalogGroup;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Decides from the replicas of a group whether its move is still useful. A pure function. Rule I7.
 *
 * @param sites the nodes by their ids
 */
record MoveCheck(CatalogGroup group, GroupFacts facts, Map<Integer, Site> sites) {

  enum Reason {
    PAUSED("moves are paused"),
    OVERDUE("the copy makes no progress"),
    TOO_OLD("the release of the target is too old"),
    UNSAFE("too few votes or states would remain"),
    DISPLACED("a more urgent move needs the nodes"),
    NO_MAJORITY("the group has no majority"),
    LOST_TARGET("the target takes no replica"),
    TARGET_WAITS("the target waits at a command"),
    MUST_SHRINK("the group must shrink before its members close"),
    BLOCKS_REPLACEMENT("another member must be replaced first");

    final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  /** Returns why the present move of the group must be cancelled; empty if it may go on. */
  Optional<Reason> obstacle() {
    int target = group.getMove().getTo();
    if (!facts.hasMajority()) {
      return Optional.of(Reason.NO_MAJORITY);
    } else if (target == 0) {
      return Optional.empty();
    } else if (IntStream.of(target, group.getMove().getSecond()).anyMatch(this::isLost)) {
      return Optional.of(Reason.LOST_TARGET);
    } else if (Placement.mustShrink(members())) { // The copy would end too late. Rule G25.
      return Optional.of(Reason.MUST_SHRINK);
    } else if (waitsAlone(facts.on(target)) && !(losesVote() && sourceLeaves())) { // Rule G27.
      return Optional.of(Reason.TARGET_WAITS);
    }
    return blocksReplacement() ? Optional.of(Reason.BLOCKS_REPLACEMENT) : Optional.empty();
  }

  /** Whether a new move must avoid a replica, because it waits and no vote is missing. Rule G27. */
  boolean avoids(ReplicaFacts target) {
    return waitsAlone(target) && !losesVote();
  }

  private boolean isLost(int target) {
    Site site = sites.get(target);
    return target != 0
        && (site == null || !site.takesReplicas() || group.getFailedList().contains(target));
  }

  /**
   * Whether the move keeps a member that closes or is down from being replaced: it may never end,
   * or gives the target the place of a witness instead. Rules G26, H15, W6.
   */
  private boolean blocksReplacement() {
    int from = group.getMove().getFrom();
    if (sourceLeaves() || group.getFailedList().contains(from)) {
      return false;
    }
    boolean mayNeverEnd =
        facts.has(each -> each.copy().isImpaired())
            || facts.on(group.getMove().getTo()).hasStopped();
    return (losesVote() && mayNeverEnd)
        || (facts.has(each -> each.node() == from && each.isWitness())
            && facts.has(each -> each.node() != from && !each.isUp() && each.isGone()));
  }

  private boolean sourceLeaves() {
    Site source = sites.get(group.getMove().getFrom());
    return source != null && source.isLeaving();
  }

  /** Whether a replica waits at a command, while a member works. */
  private boolean waitsAlone(ReplicaFacts replica) {
    return replica.copy().condition() == StateCondition.WAITING
        && facts.copies().stream().anyMatch(Copy::isIntact);
  }

  /** Whether a member that must be replaced is down, or closes. */
  private boolean losesVote() {
    return members().stream()
        .anyMatch(site -> site.isLeaving() && (!site.isUp() || site.drainsItself()));
  }

  private List<Site> members() {
    return group.getMembersList().stream().map(sites::get).filter(Objects::nonNull).toList();
  }
}

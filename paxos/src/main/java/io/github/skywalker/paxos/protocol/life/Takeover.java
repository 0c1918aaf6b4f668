package io.github.skywalker.paxos.protocol.life;

import java.util.List;

/** Whether a new node waits for a group. Rules J9, J13, J16. */
public enum Takeover {
  NONE,
  AWAITED,
  /** The group can get no member without a recovery, so it holds the node only for a moment. */
  LOST;

  /** Judges a group that the new node waits for, unless it is lost. */
  public static Takeover awaiting(GroupFacts group) {
    // A group with a majority can be repaired whatever its states are, unless a further node stops.
    return group.most(each -> each.votes() || !(each.isGone() || each.hasFailed()))
        ? AWAITED
        : LOST;
  }

  /**
   * Returns whether a new node waits for a place that no closing node passes on. An empty replica
   * gets no state in a dispute, and a silent member keeps its place (I4). If no state can be named,
   * only a corrected release ends that. Ephemeral nodes must then continue their rollout, in which
   * each one passes its vote on. The stop of any other node may cost the majority for good.
   */
  public static boolean awaitsGrowth(GroupFacts group, boolean isWitness, boolean isEphemeral) {
    return isWitness
        || !isEphemeral
        || group.has(ReplicaFacts::canBeNamed)
        || !group.has(each -> each.copy().condition().isInDispute());
  }

  /** Returns whether a new ephemeral member waits, because only other states can be named. */
  public static boolean awaitsDecision(GroupFacts group, int member) {
    List<Integer> candidates = group.nodes(ReplicaFacts::canBeNamed);
    return !candidates.isEmpty() && !candidates.contains(member);
  }

  /** Judges a group that has enough members, for a new node that is none of them. */
  public static Takeover of(
      GroupFacts group, boolean isWitness, boolean isEphemeral, boolean isPaused) {
    // A state that runs would end with its node. One that waits has only files, which move (H15).
    boolean needsDecision = group.has(ReplicaFacts::canBeNamed);
    boolean grows = awaitsGrowth(group, isWitness, isEphemeral);
    boolean hasPlace =
        group.has(each ->
            each.isGone() && (each.isWitness() ? grows : !isWitness && (each.isUp() || grows)));
    return hasPlace || (isEphemeral && (isPaused || needsDecision)) ? awaiting(group) : NONE;
  }
}

package io.github.skywalker.paxos.protocol.life;

/** Whether a new node waits for a group. Rules J9, J13, J16. */
public enum Takeover {
  NONE,
  AWAITED,
  /** The group lacks a member, but the node waits for it only when it {@link #canGrow} again. */
  DEFERRED,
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
   * Returns whether a new node can get a place that no closing node passes on. An empty replica
   * gets no state in a dispute, and a silent member keeps its place (I4). If no state can be named,
   * only the rollout of a corrected release ends that, so it must not wait.
   */
  public static boolean canGrow(GroupFacts group, boolean isWitness) {
    return isWitness
        || group.has(ReplicaFacts::canBeNamed)
        || !group.has(each -> each.copy().condition().isInDispute());
  }

  /** Judges a group that has enough members, for a new node that is none of them. */
  public static Takeover of(
      GroupFacts group, boolean isWitness, boolean isEphemeral, boolean isPaused) {
    // A state that runs would end with its node. One that waits has only files, which move (H15).
    boolean needsDecision = group.has(ReplicaFacts::canBeNamed);
    boolean canGrow = canGrow(group, isWitness);
    boolean hasPlace =
        group.has(
            each ->
                each.isGone()
                    && (each.isWitness() ? canGrow : !isWitness && (each.isUp() || canGrow)));
    return hasPlace || (isEphemeral && (isPaused || needsDecision)) ? awaiting(group) : NONE;
  }
}

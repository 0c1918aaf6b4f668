package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;

/**
 * All that a node knows about one replica of a group, which may be its own. Rule I7.
 *
 * @param condition the last report, which counts only while the replica {@link #isOpen}
 * @param machinesRun false if they wait, hang, are rebuilt or are outvoted
 * @param leads whether the replica is prepared to propose
 */
public record ReplicaFacts(
    int node,
    Contact contact,
    Tenure tenure,
    Presence presence,
    StateCondition condition,
    boolean machinesRun,
    boolean leads,
    VersionReport versions,
    Progress progress) {

  /** The contact with the node of a replica. */
  public enum Contact {
    /** The node is this one, or is connected and was heard from within the lease. */
    UP,
    /** It is up, and takes no mastership: it closes, drains itself, or has a wrong clock. */
    CLOSING,
    /** It is down for this node, but a witness of the group reaches it. */
    BEHIND_WITNESS,
    DOWN
  }

  /** Whether a node keeps its replica. Rule J15. */
  public enum Tenure {
    /** It returns from a stop with its disk. */
    LASTING,
    /** It does not return from a stop: it is ephemeral, lost, drained or being replaced. */
    UNTIL_STOP,
    /** It is ephemeral and has begun to leave, or is not in the catalog. */
    ENDING
  }

  /** The part that a replica takes in its group, by the last report of its node. */
  public enum Presence {
    UNREPORTED,
    NOT_OPENED,
    /** The node lacks the group, and has failed to open some of its groups. */
    CANNOT_OPEN,
    /** The node has closed the group. */
    REMOVED,
    /** The node has another group with this id. Rule M8. */
    STRANGER,
    ENDED,
    LEARNS,
    VOTES
  }

  /**
   * The last reported instances of a replica.
   *
   * @param storedUpTo the chosen instances that outlast a crash
   * @param catchUpTo the values that were chosen before the present contact began
   * @param overdueUpTo the values that were reported as chosen a lease ago
   * @param isCurrent whether the node has told all its changes since the contact began
   * @param isTimely whether its grants arrive within the lease
   */
  public record Progress(
      long chosenUpTo,
      long storedUpTo,
      long catchUpTo,
      long overdueUpTo,
      boolean isCurrent,
      boolean isTimely) {}

  public boolean isUp() {
    return contact == Contact.UP || contact == Contact.CLOSING;
  }

  public boolean isWitness() {
    return condition == StateCondition.NONE;
  }

  /** Returns whether the node has reported a replica of this group, also if it is down now. */
  public boolean isReported() {
    return presence == Presence.VOTES || presence == Presence.LEARNS || hasEnded();
  }

  /** Returns whether the node has reported all its groups, and simply has no such replica. */
  public boolean isAbsent() {
    return presence == Presence.NOT_OPENED || presence == Presence.REMOVED;
  }

  /** Returns whether the replica votes or learns. */
  public boolean isOpen() {
    return isUp() && isReported() && !hasEnded();
  }

  public boolean votes() {
    return isUp() && presence == Presence.VOTES;
  }

  /** Returns whether it votes, or may do so when the program on its node has opened the group. */
  public boolean mayVote() {
    return isUp() && (isReported() ? votes() : presence != Presence.REMOVED);
  }

  /** Returns whether its machines execute the log, which shows that they can. */
  public boolean executes() {
    return isOpen() && machinesRun && !isWitness();
  }

  /** Returns whether the replica can serve requests. */
  public boolean works() {
    return executes() && votes();
  }

  /** Returns whether the replica works, and its node takes a mastership. */
  public boolean canLead() {
    return works() && contact == Contact.UP;
  }

  public boolean hasEnded() {
    return presence == Presence.ENDED;
  }

  /** Returns whether its running node has reported that it has ended, or cannot be opened. */
  public boolean hasFailed() {
    return isUp() && (hasEnded() || presence == Presence.CANNOT_OPEN);
  }

  /** Returns whether a running node has reported that this full replica serves nothing. */
  public boolean hasStopped() {
    return !isWitness() && (hasFailed() || (isOpen() && !machinesRun));
  }

  /** Returns whether the group needs another member in this place. Rule J15. */
  public boolean isGone() {
    return tenure == Tenure.ENDING || (tenure == Tenure.UNTIL_STOP && !isUp());
  }

  /** Returns whether its state may be right. In a dispute, an empty replica gets none. */
  public boolean hasState() {
    return copy().mayBeRight() && (condition != StateCondition.IN_DISPUTE || chosenUpTo() > 0);
  }

  /** Returns whether a decision can name this state, which needs machines that do not wait. */
  public boolean canBeNamed() {
    return hasState() && condition == StateCondition.IN_DISPUTE;
  }

  /** Returns whether a stop can rely on this vote, if the group needs an instance. Rule C2. */
  public boolean backsStop(long needed) {
    return votes() && contact == Contact.UP && progress.isCurrent && chosenUpTo() >= needed;
  }

  public long chosenUpTo() {
    return progress.chosenUpTo;
  }

  /** Returns the vote and the state, as {@link Remainder} counts them. */
  public Copy copy() {
    StateCondition known = isOpen() || isWitness() ? condition : StateCondition.UNKNOWN;
    return new Copy(node, votes(), known, isOpen() ? chosenUpTo() : 0, 0);
  }
}

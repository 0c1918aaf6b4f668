package io.github.skywalker.api;

import java.util.Optional;
import java.util.SortedMap;

/**
 * The state of one group on one node. Values that depend on each other are from the same moment.
 *
 * @param group the id of the group
 * @param nodeId the id of the reporting node
 * @param phase the phase of the node's proposer
 * @param membership the membership that the node executed last
 * @param master the master that the node's log records
 * @param isMaster whether this node is master, with a live lease
 * @param promised the promised ballot, as text
 * @param chosenUpTo the highest instance such that the node knows the values of it and all below it
 * @param appliedUpTo the highest instance that the node's machines have applied
 * @param openInstances the number of instances for which this node has proposed a value that is not
 *     chosen yet
 * @param pendingProposals the number of proposals that were submitted at this node and wait for
 *     their result
 * @param pendingBytes the number of bytes of these proposals
 * @param peers the {@code chosenUpTo} that each peer last reported, by node id
 * @param checkpointInstance the instance of the newest checkpoint on disk; 0 if there is none
 * @param logInstances the number of chosen instances that the log still holds
 * @param fetching the checkpoint that the node is receiving from another node, if any
 * @param haltReason the reason why the replica waits, is rebuilt or has ended, why it will never
 *     vote again, or why it pauses because of its disk; otherwise empty
 * @param blocked the call of application code that has been running for more than a second: a
 *     machine, named by its id, or a callback; empty if there is none. The group continues to vote
 *     and learn.
 * @param libraryVersion the version of the library on the node; empty if unknown
 * @param state the state of the replica
 * @param needsRestart whether the replica serves again only after a restart of the node. A managed
 *     cluster can also replace it.
 * @param dispute describes the {@link Dispute} of the group, if the digests of its replicas have
 *     differed and no operator has decided yet
 */
public record GroupReport(
    int group,
    int nodeId,
    Phase phase,
    Membership membership,
    Optional<Master> master,
    boolean isMaster,
    String promised,
    long chosenUpTo,
    long appliedUpTo,
    int openInstances,
    int pendingProposals,
    long pendingBytes,
    SortedMap<Integer, Long> peers,
    long checkpointInstance,
    long logInstances,
    Optional<Fetching> fetching,
    Optional<String> haltReason,
    Optional<String> blocked,
    String libraryVersion,
    State state,
    boolean needsRestart,
    Optional<String> dispute) {

  /**
   * A checkpoint that this node is receiving.
   *
   * @param fromNode the id of the sender
   * @param instance the instance of the checkpoint
   * @param doneBytes the number of bytes received so far
   * @param totalBytes the size of the checkpoint in bytes; 0 while it is unknown
   */
  public record Fetching(int fromNode, long instance, long doneBytes, long totalBytes) {}

  /** The state of a replica. {@link #haltReason} explains each one that needs attention. */
  public enum State {
    /** The replica reads its log, or waits for the first answers of the other members. */
    OPENING,

    /** The replica votes, and its machines execute commands. */
    SERVING,

    /**
     * A machine has thrown at a {@linkplain ClusterControl#failedCommand command}. The replica
     * votes, and refuses requests. A managed one tries again with new machines.
     */
    WAITING,

    /**
     * The replica replaces its state, for a {@link RepairCause}, or has yet to show the digest that
     * an operator has named. It votes, and refuses requests.
     */
    REBUILDING,

    /** The replica does not vote, for one of the reasons of {@link Phase#LEARNING}. */
    PAUSED,

    /** The replica takes no part in its group until the node is restarted. */
    ENDED,

    /**
     * Digests differ, and no majority has that of this replica: see {@link Dispute}. It votes and
     * executes commands, and refuses requests.
     */
    DISPUTED
  }

  /** The phase of a node's proposer in a group. */
  public enum Phase {
    /**
     * The node proposes nothing, because another node leads or there are no proposals. It accepts
     * and learns.
     */
    IDLE,
    /** The node asks whether the members would promise its ballot. */
    CANVASSING,
    /** The node has sent its ballot and waits for promises. */
    PREPARING,
    /** Phase 1 is complete, and the node can propose. */
    PREPARED,
    /** The node finishes its open instances, to hand over to another node. */
    RETIRING,
    /**
     * The node does not vote or lead in this group, for one of three reasons.
     *
     * <p>The first reason is a damaged log. The node still learns, applies values and serves reads.
     * If all lost votes were for values that are known to be chosen, the node votes again after it
     * has learned these values. Otherwise it never votes again, and {@link #haltReason} states the
     * reason.
     *
     * <p>The second reason is that another node reports a different chosen value for an instance
     * that this node has executed. Then this node also stops learning and serving linearizable
     * reads, until a majority has confirmed one of the two values.
     *
     * <p>The third reason is that the disk of the node is nearly full, or does not answer. Then
     * {@link #haltReason} says so, and the node votes again when the log can be written.
     */
    LEARNING,
    /**
     * The replica refuses all requests. Its {@link State} is {@code WAITING}, {@code REBUILDING},
     * {@code DISPUTED} or {@code ENDED}.
     */
    HALTED
  }
}

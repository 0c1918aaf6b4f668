package io.github.skywalker.api;

/**
 * The outcome of a proposal. Its {@link #fate} tells whether the proposal takes effect, and {@link
 * #retry} what the caller can do next.
 *
 * <p>If the node or client on which you propose refuses the proposal itself, the result arrives
 * immediately, outside the order of submission. Such a refusal is {@link #NOT_MASTER}, {@link
 * #INVALID_NODE}, {@link #UNAVAILABLE}, {@link #OVERLOADED}, {@link #TOO_LARGE} or {@link
 * #CONFLICT}. All other results arrive in the order of submission.
 */
public enum Status {
  /**
   * The proposal was chosen and executed. In a static group, the machine on this node contains its
   * effect. In a managed group, another node may have executed it, so a {@link
   * ReadConsistency#LOCAL} read can still miss it.
   *
   * <p>The output may be lost. A call that must return the output then throws a {@link
   * NoOutputException}, which has this status.
   */
  OK(Fate.APPLIED, Retry.NEVER),
  /**
   * This node is not the master of a static group, and {@link GroupOptions#forwardToMaster} is
   * false.
   */
  NOT_MASTER(Fate.NEVER, Retry.ELSEWHERE),
  /**
   * The group does not exist, or the node or client is closed. For a static group, also: this node
   * does not host it or is no member of it. The detail tells which. If the group does not exist, no
   * other node can help, although {@link #retry} is {@link Retry#ELSEWHERE}.
   */
  INVALID_NODE(Fate.NEVER, Retry.ELSEWHERE),
  /**
   * The group had halted or was closed on this node before it accepted the proposal, or pauses
   * there because the disk is nearly full or does not answer. Propose at another node, or later.
   * Also the result if the node or client has closed before it sent the proposal, and of a proposal
   * to a new machine that not all members have yet, or with a {@link
   * ProposeOptions#requiredVersion} that the group has not reached. The detail names these members.
   */
  UNAVAILABLE(Fate.NEVER, Retry.ELSEWHERE),
  /**
   * The membership or the master has another version than the one that the caller required, or the
   * request does not fit the machines or the type of the group, or the {@link ClientPolicy} has
   * refused it. Or the command has thrown, and the group has {@linkplain
   * GroupOptions#skipFailedCommands skipped it}; the detail then has the exception.
   */
  CONFLICT(Fate.NEVER, Retry.NEVER),
  /**
   * Too many proposals or reads are waiting on this node or client, or the group gets more
   * proposals than it can answer in time. Try again later, at a lower rate, or after {@link
   * GroupHandle#awaitRoom}.
   */
  OVERLOADED(Fate.NEVER, Retry.LATER),
  /** The value is larger than {@link GroupOptions#maxProposalBytes}. */
  TOO_LARGE(Fate.NEVER, Retry.NEVER),
  /**
   * The proposal will not be executed. Its timeout passed or its condition became false, and it was
   * cancelled. Or an operator has skipped it, its request id is ahead of the time of the group, or
   * another process with the id of this node has used its sequence number. The detail says which.
   */
  CANCELLED(Fate.NEVER, Retry.LATER),
  /**
   * The membership change was refused, because no majority of the new members is caught up. A
   * member is caught up if it votes, is connected, was heard from within the lease, and is behind
   * by at most {@link GroupOptions#windowInstances}. The detail names the members.
   */
  NOT_CAUGHT_UP(Fate.NEVER, Retry.LATER),
  /** The timeout passed, and it is unknown whether the proposal was or will be executed. */
  TIMEOUT(Fate.UNKNOWN, Retry.ELSEWHERE),
  /**
   * The group halted on this node, or a managed group on its members, before the outcome was known,
   * because of damage, a disk error or a fault of a state machine.
   */
  HALTED(Fate.UNKNOWN, Retry.ELSEWHERE),
  /**
   * The node or client was closed, or the group was deleted or removed from this node, before the
   * outcome was known.
   */
  STOPPED(Fate.UNKNOWN, Retry.ELSEWHERE);

  /** Whether a proposal takes effect. {@link Status#retry} tells when another attempt is useful. */
  public enum Fate {
    /** The proposal has taken effect, exactly once. */
    APPLIED,
    /** The proposal has no effect and never will. It is safe to propose the value again. */
    NEVER,
    /**
     * The proposal may have taken effect, or may do so later. Only the state of the machine can
     * tell.
     */
    UNKNOWN
  }

  /** Whether and where a caller can propose the same value again. */
  public enum Retry {
    /** Not at all: the same proposal would get the same answer, or has taken effect. */
    NEVER,
    /** On this node, after a pause. Another node may be able to take it at once. */
    LATER,
    /** On another node: the master, if {@link ProposeResult#master} names it, or any other one. */
    ELSEWHERE
  }

  private final Fate fate;
  private final Retry retry;

  Status(Fate fate, Retry retry) {
    this.fate = fate;
    this.retry = retry;
  }

  /** Whether the proposal takes effect. */
  public Fate fate() {
    return fate;
  }

  /**
   * Whether and where a caller can propose the same value again. If the {@link #fate} is {@link
   * Fate#UNKNOWN}, repeat only a proposal with a {@link ProposeOptions#requestId}, or one that may
   * be executed twice.
   *
   * <p>This is a hint from the status alone. {@link #INVALID_NODE} gives {@link Retry#ELSEWHERE},
   * because another node may run and host the group. No node helps if the group does not exist, so
   * bound the attempts.
   */
  public Retry retry() {
    return retry;
  }
}

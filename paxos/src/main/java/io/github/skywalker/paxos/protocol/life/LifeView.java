package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.machine.MachineFailure;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a {@link Life}.
 *
 * @param hasStarted whether the replica was started; it can wait or rebuild before that
 * @param reason why the replica is not serving; null while it is opening or serving
 * @param stopReason why the machines serve no request; null while they do. It outlasts the end.
 * @param failure the call of a machine that has failed, until the replica has another state
 * @param failedAt the time of that failure
 * @param failsOnMajority whether a majority of the members waits at the same or an earlier instance
 * @param expectsSkip whether the wait has just begun, and an automatic skip may end it. Rule K8.
 * @param needsMachines whether a rebuild waits for new machines
 * @param needsRestart whether only a restart of the node lets the replica serve again
 * @param wantedInstance the least instance of a checkpoint that the replica would take in place of
 *     its state; 0 if it wants none
 * @param mayDelete whether the replica is about to delete its state. Rule H5.
 * @param hasTold whether the listeners know that the replica serves nothing
 * @param warning describes a fault that needs an operator, and with which the replica continues
 * @param keepsFiles whether new machines must get the files of the former ones
 * @param isRevocable whether an overruled state still exists, so that an operator can name it
 * @param isPinned whether the newest checkpoint must stay, because an operator names it. Rule H9.
 * @param rescue the exception to rule H8 that a call for a decision has made. Rule H24.
 * @param replayUpTo the last chosen instance that the log held at the start
 */
public record LifeView(
    State state,
    boolean hasStarted,
    @Nullable String reason,
    @Nullable String stopReason,
    @Nullable MachineFailure failure,
    long failedAt,
    boolean failsOnMajority,
    boolean expectsSkip,
    boolean needsMachines,
    boolean needsRestart,
    long wantedInstance,
    boolean mayDelete,
    boolean hasTold,
    @Nullable String warning,
    boolean keepsFiles,
    boolean isRevocable,
    boolean isPinned,
    Rescue rescue,
    long replayUpTo,
    DisputeState dispute) {

  /** Returns whether the replica refuses all requests. Its released phase is then HALTED. */
  public boolean isStopped() {
    return state == State.WAITING
        || state == State.REBUILDING
        || state == State.ENDED
        || isOutvoted();
  }

  /** Returns whether the replica takes requests. An opening one lets them wait. */
  public boolean isActive() {
    return state == State.SERVING || state == State.OPENING;
  }

  /** Returns whether this state may be the only right one, because digests have differed. */
  public boolean isInDispute() {
    return dispute.isOpen();
  }

  /** Returns whether the log may lead to the only right state. Rules H8, H10, K7. */
  public boolean keepsLog() {
    return dispute.isOpen() || dispute.isOverruled() || !dispute.waiters().isEmpty();
  }

  /** Returns whether the machines run, and serve nothing because no majority has their digest. */
  public boolean isOutvoted() {
    return state == State.DISPUTED;
  }

  /** Returns whether other replicas may get the checkpoints of this one. Rule H8. */
  public boolean offersState() {
    return !dispute.isOpen() && !dispute.isOverruled();
  }

  /**
   * Like {@link #offersState()}, but some nodes get any state that can be named. Rules H15, H24.
   */
  public boolean offersState(boolean isExempt) {
    boolean hasOwn = !dispute.isOverruled() || (isRevocable && dispute.decision().isInLog());
    return isExempt ? hasOwn : offersState();
  }

  /**
   * Returns whether a checkpoint of another node may replace the state. Rules H4, H8, H15, K2.
   *
   * @param isPredecessor whether that node closes, and this replica takes its place
   * @param isEmpty whether this replica has no state yet
   */
  public boolean acceptsState(boolean isPredecessor, boolean isEmpty) {
    boolean inherits = isPredecessor && (isEmpty || dispute.isOverruled());
    // An overruled replica first keeps its own last checkpoint for an inspection.
    return !isWaiting()
        && !isPinned
        && (inherits || !dispute.isOpen())
        && (!dispute.isOverruled() || wantedInstance > 0);
  }

  /**
   * Whether the failure allows an automatic skip, after which this replica would serve. Rule K8.
   */
  public boolean allowsSkip() {
    MachineFailure.First first = failure == null ? null : failure.first();
    return isWaiting() && !isInDispute() && first != null && (expectsSkip || first.canRenew());
  }

  /** Returns whether a checkpoint can have the right state, as far as a decision tells. */
  public boolean admits(long instance, int checksum) {
    return !dispute.isOverruled() || dispute.decision().admits(instance, checksum);
  }

  public boolean isWaiting() {
    return state == State.WAITING;
  }

  public boolean isRebuilding() {
    return state == State.REBUILDING;
  }

  public boolean hasEnded() {
    return state == State.ENDED;
  }
}

package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An input of a {@link Life}. An event with a ticket answers the {@link LifeEffect} with that
 * ticket, and is ignored if the replica has begun another step since.
 */
public sealed interface LifeEvent {

  /** The replica begins to take part in its group. */
  record Started() implements LifeEvent {}

  /**
   * The core has begun or ceased to vote, or has ended.
   *
   * @param reason null if it votes
   */
  record VotingChanged(Participation participation, @Nullable String reason) implements LifeEvent {}

  /**
   * A call of a machine has thrown an exception.
   *
   * @param provesDamage whether the exception shows that files of the machine are damaged
   */
  record MachineFailed(MachineFailure failure, boolean provesDamage) implements LifeEvent {}

  /** A value or a checkpoint cannot be applied, although no command has thrown. */
  record ApplyFailed(String reason) implements LifeEvent {}

  /**
   * The process lacks open files, memory or permissions for the state, outside a command. On an
   * ephemeral node, also a machine that throws while it loads a checkpoint.
   *
   * @param failure has the instance that new machines must reach
   */
  record StateUnavailable(MachineFailure failure) implements LifeEvent {}

  /**
   * A machine has thrown while it loaded a checkpoint, and an earlier one or the log can replace
   * that checkpoint.
   *
   * @param canRenew whether the next start of the machines creates new ones by itself
   */
  record CheckpointUnreadable(String reason, boolean canRenew) implements LifeEvent {}

  /** There is proof that the present state is faulty. */
  record FaultFound(StateFault fault) implements LifeEvent {}

  /**
   * The replica has learned of the decision to skip a command.
   *
   * @param addedUpTo the last instance that was passed to the machines
   * @param storedUpTo the last instance that the machines had stored before the start
   * @param cleanedUpTo an instance up to which the log is deleted
   */
  record SkipLearned(Skip skip, long addedUpTo, long storedUpTo, long cleanedUpTo)
      implements LifeEvent {}

  /** A checkpoint of a node is complete, and becomes durable if the replica accepts that node. */
  record StateComplete(int node) implements LifeEvent {}

  /** A checkpoint of another node is durable on this node. */
  record StateReceived(long instance, int checksum) implements LifeEvent {}

  /** The log has a decision, whose instance the machines have not got yet. Rule H10. */
  record Decided(Decision decision) implements LifeEvent {}

  /** An operator is about to name the newest checkpoint of this replica. Rule H9. */
  record Named() implements LifeEvent {}

  /** A checkpoint has replaced the executed state of the core, and the machines must load it. */
  record Installed(long instance) implements LifeEvent {}

  /**
   * An offered checkpoint fits on the disk only in place of the present state.
   *
   * @param fullMembers the full members according to that checkpoint
   */
  record RoomLacked(long bytes, List<Integer> fullMembers) implements LifeEvent {}

  /** The node needs disk space, which a newer checkpoint of another node may free. */
  record SpaceNeeded() implements LifeEvent {}

  /**
   * The replica has new machines, which have not been called.
   *
   * @param hasKeptFiles whether they use the files of the former ones
   */
  record MachinesCreated(boolean hasKeptFiles) implements LifeEvent {}

  /** This node has found different digests. */
  record Compared(Evidence evidence) implements LifeEvent {}

  /** The machines have executed the log up to the digest that a decision names. Rule H11. */
  record Replayed(Decision decision, Evidence.Digest digest) implements LifeEvent {}

  /**
   * The attempt to compute the digest that a decision names has ended, after any {@link Replayed}.
   * Rule H11.
   */
  record ProofEnded(Decision decision, long generation) implements LifeEvent {}

  /** Another replica has told its {@link DisputeState}. */
  record DisputeLearned(DisputeState told) implements LifeEvent {}

  /** Another replica waits at a command. Rule K7. */
  record WaitHeard(Waiters.Waiter waiter) implements LifeEvent {}

  /** The state of another replica no longer exists, or an operator has removed that replica. */
  record ReplicaGone(int node) implements LifeEvent {}

  /** An operator is about to skip the failed command, so no attempt may execute it. Rule K3. */
  record SkipPlanned(long decidedAt) implements LifeEvent {}

  /** New machines could not be created. */
  record CreationFailed(String reason) implements LifeEvent {}

  /** A timer has expired. */
  record Tick(long ticket) implements LifeEvent {}

  /** A survey has ended. */
  record Surveyed(long ticket, Survey survey) implements LifeEvent {}

  /** A step of a rebuild is complete. */
  record StepDone(long ticket) implements LifeEvent {}

  /** A step of a rebuild has failed. */
  record StepFailed(long ticket, String reason) implements LifeEvent {}

  /** The machines cannot start, because the replica has no usable checkpoint. */
  record StateUnusable(long ticket, StateFault fault) implements LifeEvent {}
}

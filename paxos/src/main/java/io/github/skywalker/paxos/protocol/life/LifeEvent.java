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

  /** Calls the method of the handler for this kind of event. */
  void to(Handler handler);

  /** The replica begins to take part in its group. */
  record Started() implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.started();
    }
  }

  /**
   * The core has begun or ceased to vote, or has ended.
   *
   * @param reason null if it votes
   */
  record VotingChanged(Participation participation, @Nullable String reason) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.votingChanged(this);
    }
  }

  /**
   * A call of a machine has thrown an exception.
   *
   * @param provesDamage whether the exception shows that files of the machine are damaged
   */
  record MachineFailed(MachineFailure failure, boolean provesDamage) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.machineFailed(failure, provesDamage);
    }
  }

  /** A value or a checkpoint cannot be applied, although no command has thrown. */
  record ApplyFailed(String reason) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.applyFailed(reason);
    }
  }

  /**
   * The process lacks open files, memory or permissions for the state, outside a command. On an
   * ephemeral node, also a machine that throws while it loads a checkpoint.
   *
   * @param failure has the instance that new machines must reach
   */
  record StateUnavailable(MachineFailure failure) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.stateUnavailable(failure);
    }
  }

  /**
   * A machine has thrown while it loaded a checkpoint, and an earlier one or the log can replace
   * that checkpoint.
   *
   * @param canRenew whether the next start of the machines creates new ones by itself
   */
  record CheckpointUnreadable(String reason, boolean canRenew) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.checkpointUnreadable(this);
    }
  }

  /** There is proof that the present state is faulty. */
  record FaultFound(StateFault fault) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.faultFound(this);
    }
  }

  /**
   * The replica has learned of the decision to skip a command.
   *
   * @param addedUpTo the last instance that was passed to the machines
   * @param storedUpTo the last instance that the machines had stored before the start
   * @param cleanedUpTo an instance up to which the log is deleted
   */
  record SkipLearned(Skip skip, long addedUpTo, long storedUpTo, long cleanedUpTo)
      implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.skipLearned(this);
    }
  }

  /** A checkpoint of a node is complete, and becomes durable if the replica accepts that node. */
  record StateComplete(int node) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.stateComplete(node);
    }
  }

  /** A checkpoint of another node is durable on this node. */
  record StateReceived(long instance) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.stateReceived(instance);
    }
  }

  /** The machines are about to get instance 1 of the log. */
  record LogBegun() implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.logBegun();
    }
  }

  /** A checkpoint has replaced the executed state of the core, and the machines must load it. */
  record Installed(long instance) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.installed(instance);
    }
  }

  /**
   * An offered checkpoint fits on the disk only in place of the present state.
   *
   * @param fullMembers the full members according to that checkpoint
   */
  record RoomLacked(long bytes, List<Integer> fullMembers) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.roomLacked(this);
    }
  }

  /** The node needs disk space, which a newer checkpoint of another node may free. */
  record SpaceNeeded() implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.spaceNeeded();
    }
  }

  /**
   * The replica has new machines, which have not been called.
   *
   * @param hasKeptFiles whether they use the files of the former ones
   */
  record MachinesCreated(boolean hasKeptFiles) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.machinesCreated(this);
    }
  }

  /** This node has found different digests. */
  record Compared(Evidence evidence) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.compared(this);
    }
  }

  /** The machines have executed the log up to the digest that a decision names. Rule H11. */
  record Replayed(Evidence.Digest digest) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.replayed(digest);
    }
  }

  /**
   * The attempt to compute the digest that a decision names has ended, after any {@link Replayed}.
   * Rule H11.
   */
  record ProofEnded(int round, long generation) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.proofEnded(this);
    }
  }

  /** Another replica has told its part of a {@link DisputeState}, or an operator has decided. */
  record DisputeLearned(Decision decision, @Nullable Evidence evidence) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.disputeLearned(this);
    }
  }

  /**
   * Another replica waits at a command. Rule K7.
   *
   * @param round the {@link Decision#round} that this other replica knows
   */
  record WaitHeard(int node, long instance, int round) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.waitHeard(this);
    }
  }

  /** The state of another replica no longer exists, or an operator has removed that replica. */
  record ReplicaGone(int node) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.replicaGone(node);
    }
  }

  /** An operator is about to skip the failed command, so no attempt may execute it. Rule K3. */
  record SkipPlanned(long decidedAt) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.skipPlanned(decidedAt);
    }
  }

  /** New machines could not be created. */
  record CreationFailed(String reason) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.creationFailed(reason);
    }
  }

  /** A timer has expired. */
  record Tick(long ticket) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.tick(ticket);
    }
  }

  /** A survey has ended. */
  record Surveyed(long ticket, Survey survey) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.surveyed(this);
    }
  }

  /** A step of a rebuild is complete. */
  record StepDone(long ticket) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.stepDone(ticket);
    }
  }

  /** A step of a rebuild has failed. */
  record StepFailed(long ticket, String reason) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.stepFailed(this);
    }
  }

  /** The machines cannot start, because the replica has no usable checkpoint. */
  record StateUnusable(long ticket, StateFault fault) implements LifeEvent {
    @Override
    public void to(Handler handler) {
      handler.stateUnusable(this);
    }
  }

  /** Has one method for each kind of event. */
  interface Handler {
    void started();

    void votingChanged(VotingChanged event);

    void machineFailed(MachineFailure failure, boolean provesDamage);

    void applyFailed(String reason);

    void checkpointUnreadable(CheckpointUnreadable event);

    void stateUnavailable(MachineFailure failure);

    void faultFound(FaultFound event);

    void skipLearned(SkipLearned event);

    void stateComplete(int node);

    void stateReceived(long instance);

    void logBegun();

    void installed(long instance);

    void roomLacked(RoomLacked event);

    void spaceNeeded();

    void machinesCreated(MachinesCreated event);

    void compared(Compared event);

    void replayed(Evidence.Digest digest);

    void proofEnded(ProofEnded event);

    void disputeLearned(DisputeLearned event);

    void waitHeard(WaitHeard event);

    void replicaGone(int node);

    void skipPlanned(long decidedAt);

    void creationFailed(String reason);

    void tick(long ticket);

    void surveyed(Surveyed event);

    void stepDone(long ticket);

    void stepFailed(StepFailed event);

    void stateUnusable(StateUnusable event);
  }
}

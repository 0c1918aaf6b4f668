package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skips;

/**
 * An output of a {@link Life}. The effects of a step must be begun in their order. One that has a
 * ticket and takes time is answered by {@code stepDone} or {@code stepFailed} of {@link
 * Life.Transition}.
 */
public sealed interface LifeEffect {

  /** The {@link LifeView} has changed. Reads and heartbeats must follow it. */
  record Changed() implements LifeEffect {}

  /** No machine may be called from now on. */
  record StopMachines() implements LifeEffect {}

  /** The machines must not execute these commands. */
  record UseSkips(Skips skips) implements LifeEffect {}

  /** A repair begins. It must be logged and counted. Rule H7. */
  record Report(StateFault fault) implements LifeEffect {}

  /**
   * The machines serve again.
   *
   * @param hasOwnState whether they have passed a failed command without a repair
   */
  record Repaired(RepairCause cause, boolean hasOwnState) implements LifeEffect {}

  /** A fault lasts, and must be logged. */
  record Warn(String warning) implements LifeEffect {}

  /** The replica needs an operator. Its {@code GroupListener}s must be called. */
  record TellListeners(String reason) implements LifeEffect {}

  /** The core must halt. */
  record End(String reason) implements LifeEffect {}

  /** A {@link Life.Transition#tick} is due at a time. */
  record SetTimer(long ticket, long nanos) implements LifeEffect {}

  /** Begins a survey, which ends with {@link Life.Transition#surveyed}. */
  record AskReplicas(long ticket) implements LifeEffect {}

  /** Asks a node for a checkpoint of an instance, or of a later one. */
  record AskForState(int node, long instance) implements LifeEffect {}

  /** Hands the mastership over to a node. */
  record HandOver(int node) implements LifeEffect {}

  /** Waits for the end of the checkpoint that is being taken. */
  record AwaitCheckpoint(long ticket) implements LifeEffect {}

  /**
   * Writes to the disk, in the order of the parameters.
   *
   * @param marksMachines whether the files of the machines are marked as not to be trusted. Rule
   *     C6.
   * @param mark see {@link StateFault#mark}
   * @param keepsSuspect whether the newest checkpoint is kept for an inspection
   * @param skips the skipped commands
   */
  record Store(long ticket, boolean marksMachines, String mark, boolean keepsSuspect, Skips skips)
      implements LifeEffect {}

  /**
   * Deletes the events and the files of the checkpoints. Rule H5.
   *
   * @param discardsMachines whether the machines must delete their stored state before
   */
  record DeleteState(long ticket, boolean discardsMachines) implements LifeEffect {}

  /** Makes a checkpoint the state: deletes the others below {@code keptFrom}, and then the mark. */
  record Adopt(long ticket, long instance, long keptFrom) implements LifeEffect {}

  /** Writes the {@link LifeView#dispute} to the disk, after the earlier effects. */
  record StoreDispute() implements LifeEffect {}

  /** Begins the automatic skip of a command, if this node is its origin. Rule K8. */
  record SkipAutomatically(MachineFailure failure) implements LifeEffect {}

  /**
   * Reports the skip of a command that has thrown at its first execution here.
   *
   * @param resumes whether the present machines continue. Rule K9.
   */
  record Skipped(MachineFailure failure, boolean resumes) implements LifeEffect {}

  /** A replica has failed at a command. The log must show that it is chosen, for the next start. */
  record KeepLog() implements LifeEffect {}

  /**
   * Passes the newest usable checkpoint and the log after it to the machines. It is answered at
   * once, and again when they have loaded it.
   *
   * @param keepsFiles whether machines continue from the state that they have stored
   * @param upTo the instance that they must also execute before the second answer; 0 for none
   */
  record StartMachines(long ticket, boolean keepsFiles, long upTo) implements LifeEffect {}
}

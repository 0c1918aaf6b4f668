package io.github.skywalker.api;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The command at which a machine has failed on one node, and the state of the other replicas. See
 * {@link ClusterControl#failedCommand}.
 *
 * <p>A command that a majority has executed cannot be skipped. If only some replicas wait, the
 * others keep their logs for them. While the node of such a replica is down, the cluster moves no
 * replica of the group. If it is lost for good, start an empty node at its address, or call {@link
 * ClusterControl#resolveDispute} with a node that serves. The others keep no log for a node that
 * stops right after the exception, or is ephemeral and down.
 *
 * @param group the id of the group
 * @param instance the instance of the command
 * @param machineId the id of the machine
 * @param exception the exception as text; the log of the node has its stack trace
 * @param commands the command that has failed. If the machine overrides {@link
 *     StateMachine#executeAll} and names no {@link FailedExecution}, all commands of that call.
 *     Empty if {@link StateMachine#wakeUp} or {@link StateMachine#wakeUpTime} has failed.
 * @param replicas the members, and the followers that have answered, by node id
 */
public record FailedCommand(
    int group,
    long instance,
    int machineId,
    String exception,
    List<Command> commands,
    List<Replica> replicas) {

  /** Copies the lists. */
  public FailedCommand {
    commands = List.copyOf(commands);
    replicas = List.copyOf(replicas);
  }

  /**
   * One proposal of the instance.
   *
   * @param number its number within the instance, from 1 up
   * @param origin the id of the node at which it was proposed
   * @param value the proposed bytes, read-only
   */
  public record Command(int number, int origin, ByteBuffer value) {
    /** Returns a copy of the proposed bytes. It belongs to the caller. */
    public byte[] copyValue() {
      byte[] copy = new byte[value.remaining()];
      value.duplicate().get(copy);
      return copy;
    }
  }

  /**
   * The answer of one node.
   *
   * @param nodeId the id of the node
   * @param state its relation to the instance
   * @param commands the numbers of the commands at which it has failed
   * @param detail its exception, or another explanation of the state
   */
  public record Replica(int nodeId, State state, List<Integer> commands, String detail) {}

  /** The relation of a replica to the instance. */
  public enum State {
    /** Its machine has failed at the instance. */
    FAILED,
    /** It has executed the instance. The command cannot be skipped. */
    EXECUTED,
    /** It runs, and has not reached the instance yet. */
    BEHIND,
    /**
     * It has not answered, has halted earlier, or cannot catch up during a dispute. It may have
     * executed the instance.
     */
    DOWN
  }
}

package io.github.skywalker.api;

import java.time.Duration;
import java.util.Set;

/**
 * Receives the metrics and events of a node. All methods do nothing by default.
 *
 * <p>Each method is called on the thread on which the event happens. It must return quickly and
 * must not call the node. Exceptions that a method throws are logged, the first one as an error,
 * and have no other effect.
 */
public interface NodeObserver {

  /** An observer that ignores everything. */
  NodeObserver NONE = new NodeObserver() {};

  /**
   * Called when a proposal has its result.
   *
   * @param time the time from the call of {@code propose} to the call of its callback
   */
  default void answered(int group, Status status, Duration time) {}

  /**
   * Called when the log has written and synced a batch.
   *
   * @param records the number of records in the batch
   * @param bytes the size of the batch
   * @param time the duration of the write and the sync
   */
  default void synced(int records, long bytes, Duration time) {}

  /**
   * Called when a value was chosen and passed to the state machines.
   *
   * @param entries the number of entries in the value
   */
  default void decided(int group, long instance, int entries) {}

  /**
   * Called when this node asks the members to promise a ballot.
   *
   * @param round the round of the ballot
   */
  default void preparing(int group, long round) {}

  /** Called when this node becomes able to propose in a group, or loses this ability. */
  default void prepared(int group, boolean prepared) {}

  /** Called when a message to another node was dropped, for example because the queue was full. */
  default void dropped(int toNode, String reason) {}

  /** Called when this node has refused a connection, a frame or a message. */
  default void refused(String peer, String reason) {}

  /**
   * Called when another node has refused this one, for example because it knows a different data
   * directory for this node id.
   */
  default void refusedBy(String peer, String reason) {}

  /**
   * Called when a checkpoint was written and is durable.
   *
   * @param bytes the size of the checkpoint
   */
  default void checkpointed(int group, long instance, long bytes, Duration time) {}

  /** Called when a checkpoint from another node was received and verified, and is durable. */
  default void checkpointReceived(int group, int fromNode, long instance, long bytes) {}

  /** Called when a checkpoint could not be taken. */
  default void checkpointFailed(int group, String reason) {}

  /** Called when the state machines have loaded a checkpoint. */
  default void restored(int group, long instance) {}

  /**
   * Called when the digests of the nodes show that their states differ after an instance; see
   * {@link StateMachine#stateDigest}.
   *
   * @param nodes the nodes whose states differ from that of a majority; all compared nodes if there
   *     is no majority
   */
  default void statesDiffer(int group, long instance, Set<Integer> nodes) {}

  /**
   * Called when a replica begins to replace its state. The repair needs no operator, but its cause
   * may be a bug or a failing disk.
   *
   * @param detail describes the fault
   */
  default void repairing(int group, RepairCause cause, String detail) {}

  /**
   * Called on each replica at which a command has thrown, when the group has {@linkplain
   * GroupOptions#skipFailedCommands skipped it}.
   *
   * @param problem the class and the message of the exception
   */
  default void commandSkipped(int group, long instance, String problem) {}

  /** Called when the log has deleted the instances up to {@code upToInstance}. */
  default void cleaned(int group, long upToInstance) {}

  /**
   * Called when a call of a state machine has been running for more than a second, and again at
   * each heartbeat until it returns.
   *
   * @param time the duration of the call so far
   */
  default void machineBlocked(int group, int machineId, Duration time) {}

  /**
   * The clock of this node has begun or ceased to differ from a majority of clocks that agree with
   * each other. Meanwhile, this node hands over the groups that it leads.
   *
   * @param ahead how far the clock is ahead of the others; negative if it is behind, and zero if it
   *     agrees with them again
   */
  default void clockDiffers(Duration ahead) {}
}

package io.github.skywalker.api;

/**
 * The reason for which a replica replaces its state. See {@link NodeObserver#repairing}.
 *
 * <p>The old state stays until the new one is durable, except after {@link #NO_ROOM}. A step that
 * fails is repeated, with pauses of up to a minute. To fetch a state, the group needs checkpoints
 * and another full member. Otherwise new machines begin from the replica's own checkpoint and log,
 * for which a static group needs a restart. A replica that has lost votes, or has a different
 * chosen value, is not repaired.
 */
public enum RepairCause {
  /** A file of a machine, a feed or a checkpoint is damaged. */
  DAMAGED_FILE,

  /**
   * A machine has thrown at a command that another replica has executed, and an operator has
   * {@linkplain ClusterControl#resolveDispute named} that one. Or a machine cannot load a
   * checkpoint, and an earlier one or the log replaces it.
   */
  FAILED_MACHINE,

  /** An operator has named another state in a {@link Dispute}. */
  DIFFERENT_STATE,

  /** A command was skipped that the machines or the checkpoints had reached. */
  SKIPPED_COMMAND,

  /** The replica is behind, and the disk has no room for a second state. */
  NO_ROOM
}

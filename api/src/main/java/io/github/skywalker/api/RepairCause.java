package io.github.skywalker.api;

/** The reason for which a replica replaces its state. See {@link NodeObserver#repairing}. */
public enum RepairCause {
  /** A file of a machine, a feed or a checkpoint is damaged. */
  DAMAGED_FILE,

  /** A machine has thrown at a command that another replica has executed. */
  FAILED_MACHINE,

  /** The digest of the state differs from that of a majority. */
  DIFFERENT_STATE,

  /** An operator has skipped a command that the machines or the checkpoints had reached. */
  SKIPPED_COMMAND,

  /** The replica is behind, and the disk has no room for a second state. */
  NO_ROOM
}

package io.github.skywalker.testkit.sim.world;

/**
 * The kinds of faults that a run can have. Each is enabled in half of the seeds, or in fewer if a
 * number is given.
 */
public enum Fault {
  LOSS,
  /** Messages are delivered twice. */
  REPETITION,
  /** Messages are delivered again much later, perhaps to a later process of the receiver. */
  LATE_REPETITION,
  REORDERING,
  /** Connections hold only a few messages and drop the others. */
  FULL_QUEUES,
  /** Connections break and lose the messages that they carry. */
  RESETS,
  /** Connections stay open and carry nothing any more, while new ones work. */
  SILENCES(4),
  /** A bit of a message flips. */
  CORRUPTION,
  /** Links are cut, in one or both directions. */
  PARTITIONS,
  /**
   * One node after another is cut off. When a node returns, the next one is cut off, so the nodes
   * that have missed messages must decide without the node that knows them.
   */
  WANDERING_CUTS,
  /** Links hold back their messages and deliver them all later. */
  STALLS,
  /** Processes are killed. */
  KILLS,
  /** Hosts lose power and all data that was not synced. */
  POWER_CUTS,
  /** Processes are paused while their clocks run. */
  PAUSES,
  /** Hosts are suspended, and their monotonic clocks stop. */
  SUSPENSIONS(8),
  /** Clocks differ by more than the drift bound. Leases that overlap are then only counted. */
  HOSTILE_CLOCKS(8),
  /** Writes and syncs fail. */
  DISK_ERRORS,
  /** Disks are full for a while. */
  FULL_DISKS(8),
  /** Nodes are closed properly and started again. */
  RESTARTS,
  /** All nodes are killed, or lose power, at once. */
  BLACKOUTS,
  /** Members are added, removed and replaced. */
  CHANGES,
  /** Masters retire. */
  RETIREMENTS,
  /** Stored bits flip on the disks of a minority. */
  ROT(4),
  /** Writes go to a wrong place, without an error, on the disks of a minority. */
  MISDIRECTED_WRITES(4),
  /** Writes end too early, without an error, on the disks of a minority. */
  SHORT_WRITES(4),
  /** Reads return old or misplaced pages for a while. */
  MISREADS(4),
  /** State machines are slow from time to time. */
  SLOW_MACHINES,
  /** A disk is lost, and its node returns under the same id with an empty one. */
  LOST_DISKS(8),
  /** Peers offer checkpoints with a file name that leads out of the checkpoint's directory. */
  FORGED_NAMES(8),
  /**
   * The leader and one other node are disconnected from each other, and connected with all others.
   */
  PARTED_PAIRS(Fault.NEVER),
  /** Earlier promises and votes are repeated when their receiver sends a similar request. */
  ECHOES(Fault.NEVER),
  /** The data directory of a node is replaced by an earlier copy, or emptied. */
  ROLLBACKS(Fault.NEVER),
  /** A second process of a node runs on a copy of its data directory, while the first one runs. */
  SECOND_PROCESSES(Fault.NEVER),
  /** A node is sent a wrong value for an instance that it knows to be chosen. */
  WRONG_VALUES(Fault.NEVER),
  /** Disks report little or no free space for a while, and no write fails. */
  SCARCE_SPACE(Fault.NEVER),
  /** Disks do not complete a write for several seconds. */
  SLOW_DISKS(Fault.NEVER),
  /** The newest log file of a stopped node loses its end, on the disks of a minority. */
  CUT_LOGS(Fault.NEVER);

  /** Marks faults that occur only in scenarios. */
  private static final int NEVER = Integer.MAX_VALUE;

  private final int oneIn;

  Fault() {
    this(2);
  }

  Fault(int oneIn) {
    this.oneIn = oneIn;
  }

  /** Returns the number of seeds of which one has this fault, on average. */
  int oneIn() {
    return oneIn;
  }
}

package io.github.skywalker.examples.torture.cluster;

/** The faults that a run can cause. */
public enum Fault {
  KILL_ONE(6, Needs.NOTHING),
  KILL_MINORITY(4, Needs.NOTHING),
  KILL_MASTER(6, Needs.NOTHING),
  KILL_ALL(6, Needs.NOTHING),
  /** Kills one node repeatedly while it starts. */
  KILL_LOOP(3, Needs.NOTHING),
  /** Closes and starts each node in turn, as soon as the cluster can do without it. */
  ROLLING_RESTART(10, Needs.NOTHING),
  /** SIGSTOP for less than a lease. */
  PAUSE_SHORT(4, Needs.NOTHING),
  /** SIGSTOP for more than a lease. */
  PAUSE_LONG(5, Needs.NOTHING),
  PAUSE_MASTER(5, Needs.NOTHING),
  ISOLATE_ONE(4, Needs.NOTHING),
  ISOLATE_MASTER(8, Needs.NOTHING),
  /** Divides the nodes into two halves that cannot communicate. */
  HALVES(4, Needs.NOTHING),
  /** Divides the nodes into two halves, and one node that can communicate with both. */
  BRIDGE(3, Needs.NOTHING),
  /** Blocks either all incoming or all outgoing messages of one node. */
  ONE_WAY(5, Needs.NOTHING),
  /** Blocks all messages. */
  SILENCE(2, Needs.NOTHING),
  /** Delays all messages. */
  DELAYS(4, Needs.NOTHING),
  /** Breaks connections, also in the middle of a message. */
  CUTS(4, Needs.NOTHING),
  /** Flips bits and repeats parts of messages. */
  GARBLED(4, Needs.NOTHING),
  /** Fills the disk of one node, and frees it later. */
  FULL_DISK(4, Needs.MOUNT_OR_GCC),
  SYNC_ERROR(4, Needs.GCC),
  WRITE_ERROR(3, Needs.GCC),
  /** Delays the syncs of all nodes. */
  SLOW_DISKS(4, Needs.GCC),
  /** Kills all nodes while they sync. */
  POWER_CUT(6, Needs.GCC),
  /** Flips a bit in a file while the node is down. */
  FLIPPED_BIT(3, Needs.NOTHING),
  /** Truncates a file while the node is down. */
  CUT_FILE(2, Needs.NOTHING),
  DELETED_FILE(2, Needs.NOTHING),
  /** Replaces a file with that of another node while the node is down. */
  SWAPPED_FILE(2, Needs.NOTHING),
  /** Flips a bit in a table of RocksDB, or truncates it, while the node is down. */
  DAMAGED_TABLE(8, Needs.NOTHING),
  /** Removes a member, and adds it again. */
  LEAVE_AND_RETURN(4, Needs.NOTHING),
  /** Replaces a member with a new node. */
  REPLACE(3, Needs.NOTHING),
  /** Makes a master hand over. */
  RETIRE(5, Needs.NOTHING),
  /** Kills the nodes of a zone, and starts them again. */
  KILL_ZONE(6, Needs.NOTHING),
  /**
   * Kills the nodes of a zone, and starts them again when their replicas are in the other zones.
   */
  LOSE_ZONE(10, Needs.NOTHING),
  /** Kills a node, and starts it with an empty data directory. */
  EMPTY_DISK(10, Needs.NOTHING),
  /** Kills the nodes of a zone, and starts them with empty data directories. */
  EMPTY_ZONE(8, Needs.NOTHING),
  /** Drains the nodes at the join addresses, and starts them all with empty data directories. */
  EMPTY_JOIN_NODES(5, Needs.NOTHING),
  /** Drains a node, and ends the drain when the node is empty. May kill a node meanwhile. */
  DRAIN(10, Needs.NOTHING);

  /** The requirements of faults: nothing, gcc, or either gcc or the permission to mount disks. */
  enum Needs {
    NOTHING,
    MOUNT_OR_GCC,
    GCC
  }

  private final int weight;
  private final Needs needs;

  Fault(int weight, Needs needs) {
    this.weight = weight;
    this.needs = needs;
  }

  /** Returns how often the fault is chosen, relative to the others. */
  public int weight() {
    return weight;
  }

  /** Whether the fault is possible with a service. A managed cluster changes its members itself. */
  public boolean fits(ServiceSettings.Kind service) {
    boolean isManaged = service == ServiceSettings.Kind.MANAGED;
    return switch (this) {
      case KILL_ZONE, LOSE_ZONE, EMPTY_DISK, EMPTY_ZONE, EMPTY_JOIN_NODES, DRAIN -> isManaged;
      case FLIPPED_BIT, CUT_FILE, DELETED_FILE, SWAPPED_FILE ->
          !service.isManaged() || service == ServiceSettings.Kind.LEDGER;
      case DAMAGED_TABLE, ROLLING_RESTART -> service == ServiceSettings.Kind.LEDGER;
      case LEAVE_AND_RETURN, REPLACE -> !service.isManaged();
      case RETIRE -> service != ServiceSettings.Kind.GROWTH;
      default -> true;
    };
  }

  Needs needs() {
    return needs;
  }

  /** Returns the name for messages, such as "kill all". */
  public String words() {
    return name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
  }
}

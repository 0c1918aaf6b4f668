package io.github.skywalker.paxos.protocol.heartbeats;

/**
 * The condition of the state of one replica, whether that replica votes or not. The order is from
 * the best to the worst source for a new replica. Rule I1.
 */
public enum StateCondition {
  /** The machines run, and no fault is known. */
  INTACT,

  /** A machine hangs. */
  HANGS,

  /** A machine has thrown at a command. The state and the log may be the only right ones. */
  WAITING,

  /** The digests of the group differ. Each of its states may be the only right one. */
  IN_DISPUTE,

  /** Both of the former. Such a replica has no state besides its files and its log. */
  WAITING_IN_DISPUTE,

  /** A decision has named another state, which has not arrived. This one can still be named. */
  OVERRULED,

  /** The state is proven faulty, or is about to be deleted for lack of room. */
  FAULTY,

  /** The node is down, or the replica is not open or has ended. */
  UNKNOWN,

  /** The replica belongs to a witness. */
  NONE;

  /** Returns whether the state is being replaced. */
  public boolean isOutdated() {
    return this == OVERRULED || this == FAULTY;
  }

  /** Returns whether the replica knows that the states of its group may differ. */
  public boolean isInDispute() {
    return this == IN_DISPUTE || this == WAITING_IN_DISPUTE;
  }
}

package io.github.skywalker.api;

/** The replicas that one machine object may serve. See {@link StateMachine#machineScope}. */
public enum MachineScope {
  /** One replica. A node refuses the object for a second group. */
  REPLICA,

  /** Any groups, because the machine separates its state by {@link Execution#group}. */
  STATE_BY_GROUP,

  /** Any groups, and any number of times, because the machine has no state. */
  STATELESS
}

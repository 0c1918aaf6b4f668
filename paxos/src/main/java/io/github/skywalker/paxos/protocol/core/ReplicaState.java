package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Shortages;

/**
 * The data on which all roles of a replica work.
 *
 * @param builtIn the state after all chosen values
 * @param instances the votes, and the last chosen values
 * @param out collects the output of the present step
 */
record ReplicaState(
    Replica.Options options,
    BuiltInState builtIn,
    Instances instances,
    GroupTime time,
    Grants grants,
    Shortages shortages,
    StepOutput out) {
  int self() {
    return options.self();
  }

  long retryNanos() {
    return options.retryNanos();
  }
}

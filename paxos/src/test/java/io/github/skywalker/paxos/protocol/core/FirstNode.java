package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;

/** Creates the data of node 1 for the tests of single roles. */
final class FirstNode {
  private FirstNode() {}

  static ReplicaState state(
      long retryNanos, BuiltInState builtIn, Instances instances, Grants grants, StepOutput out) {
    return state(
        Plain.options(1, 1, true, 4, 1000, retryNanos, 0, 1000, () -> 0, 1),
        builtIn,
        instances,
        grants,
        out);
  }

  static ReplicaState state(
      Replica.Options options,
      BuiltInState builtIn,
      Instances instances,
      Grants grants,
      StepOutput out) {
    GroupTime time = new GroupTime(1, Plain.wallClocks(), builtIn);
    return new ReplicaState(options, builtIn, instances, time, grants, Plain.shortages(), out);
  }
}

package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A group with a counter in memory, for the tests of its trials. */
abstract class TriedCounters {
  int group;
  final AtomicInteger loads = new AtomicInteger();
  final AtomicInteger executions = new AtomicInteger();

  class Counter implements QueryMachine, StreamCheckpoint {
    byte count;

    @Override
    public byte[] execute(Execution execution) {
      executions.incrementAndGet();
      return new byte[] {++count};
    }

    @Override
    public byte[] query(byte[] question) {
      return new byte[] {count};
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      byte held = count;
      return out -> out.writeByte(held);
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] held = {count};
      return Optional.of(() -> held);
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      loads.incrementAndGet();
      count = in.readByte();
    }
  }

  Node start(ManagedCluster cluster, int nodes, GroupType type) throws IOException {
    cluster.managedOptions = managed -> managed.groupType("counter", type);
    group = cluster.startFirst(nodes).node(0).group("visits").create("counter", nodes).join();
    write(cluster.node(0));
    return cluster.node(0);
  }

  void write(Node node) {
    assertEquals(Status.OK, node.propose(group, new byte[1]).join().status());
  }

  byte count(Node node) {
    return node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join()[0];
  }
}

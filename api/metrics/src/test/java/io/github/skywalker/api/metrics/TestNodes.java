package io.github.skywalker.api.metrics;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Nodes in this process that host the same groups. */
final class TestNodes implements AutoCloseable {

  /** A machine that forgets all values, and can be held. */
  static final class Machine implements StateMachine {

    private volatile CountDownLatch gate = new CountDownLatch(0);

    /** Whether the next checkpoints fail. */
    volatile boolean failsCheckpoints;

    void hold() {
      gate = new CountDownLatch(1);
    }

    void release() {
      gate.countDown();
    }

    @Override
    public MachineScope machineScope() {
      return MachineScope.STATELESS;
    }

    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public Object execute(Execution execution) {
      try {
        gate.await();
      } catch (InterruptedException interrupted) {
        throw new IllegalStateException(interrupted);
      }
      return execution.instance();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              return new Snapshot() {
                @Override
                public void writeTo(Path to) throws IOException {
                  if (failsCheckpoints) {
                    throw new IOException("told to fail");
                  }
                  Files.write(to.resolve("state"), new byte[1234]);
                }

                @Override
                public void close() {}
              };
            }

            @Override
            public boolean needsTrial() {
              return false; // Trials have their own tests.
            }

            @Override
            public void restore(long instance, Path from) {}
          });
    }
  }

  private final Path directory;
  private final List<Member> members = new ArrayList<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Map<Integer, Machine> machines = new TreeMap<>();

  int groups = 1;
  UnaryOperator<NodeOptions.Builder> nodeOptions = options -> options;
  UnaryOperator<GroupOptions.Builder> groupOptions = options -> options;

  TestNodes(Path directory, int count) throws IOException {
    this.directory = directory;
    for (int id = 1; id <= count; id++) {
      members.add(new Member(id, "127.0.0.1", FreePorts.find()));
    }
  }

  TestNodes startAll() throws IOException {
    for (Member member : members) {
      start(member.nodeId());
    }
    return this;
  }

  Node start(int id) throws IOException {
    Machine machine = new Machine();
    machines.put(id, machine);
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(members.get(id - 1))
            .dataDirectory(directory.resolve("node-" + id))
            .lease(Duration.ofMillis(600))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0);
    for (int group = 0; group < groups; group++) {
      options.group(group(group, machine));
    }
    Node node = PaxosNode.start(nodeOptions.apply(options).build());
    nodes.put(id, node);
    return node;
  }

  GroupOptions group(int id, Machine machine) {
    return groupOptions
        .apply(GroupOptions.builder(id).machine(machine).membership(Membership.founding(members)))
        .build();
  }

  Node node(int id) {
    return nodes.get(id);
  }

  Member member(int id) {
    return members.get(id - 1);
  }

  Machine machine(int id) {
    return machines.get(id);
  }

  /** Waits until all groups have a master, and returns that of group 0. */
  int master() throws Exception {
    for (Node node : nodes.values()) {
      node.ready().get(30, TimeUnit.SECONDS);
    }
    await(() -> nodes.values().stream().anyMatch(node -> LocalReplica.of(node, 0).isMaster()));
    for (Map.Entry<Integer, Node> node : nodes.entrySet()) {
      if (LocalReplica.of(node.getValue(), 0).isMaster()) {
        return node.getKey();
      }
    }
    return master();
  }

  void stop(int id) {
    machines.get(id).release();
    nodes.remove(id).close();
  }

  static void await(BooleanSupplier condition) {
    Await.seconds(30).until(condition::getAsBoolean);
  }

  @Override
  public void close() {
    machines.values().forEach(Machine::release);
    nodes.values().forEach(Node::close);
  }
}

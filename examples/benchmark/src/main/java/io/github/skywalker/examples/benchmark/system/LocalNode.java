package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.Tuning;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A node of the library in this process, with its state machines. */
public final class LocalNode extends LoadedEndpoint {

  private final Node node;
  private final List<CountingMachine> machines;
  private volatile ReadConsistency consistency = ReadConsistency.LINEARIZABLE;

  /**
   * Starts the node. All options that the workload does not set have the defaults of the library.
   */
  public LocalNode(Member self, List<Member> members, Workload work, Path directory)
      throws IOException {
    // Disables balancing if the load is applied at the masters. The load stays on the first
    // masters, so its proposals would be forwarded after a hand-over.
    this(
        self,
        members,
        work,
        directory,
        options ->
            options
                .balanceMaster(work.proposeAt() == Workload.ProposeAt.ANY)
                .fastFailover(work.tuning().fastFailover));
  }

  /**
   * Starts the node with other options for its groups.
   *
   * @param groupOptions sets the options
   */
  public LocalNode(
      Member self,
      List<Member> members,
      Workload work,
      Path directory,
      UnaryOperator<GroupOptions.Builder> groupOptions)
      throws IOException {
    this(NodeOptions.builder().self(self), members, work, directory, groupOptions);
  }

  /**
   * Starts the node with other options for itself and its groups.
   *
   * @param options has at least the node's own member
   */
  public LocalNode(
      NodeOptions.Builder options,
      List<Member> members,
      Workload work,
      Path directory,
      UnaryOperator<GroupOptions.Builder> groupOptions)
      throws IOException {
    super(work.groups());
    this.machines = new ArrayList<>();
    options
        .dataDirectory(directory)
        .clusterName("benchmark")
        .storage(NodeOptions.Storage.valueOf(work.storage().name()));
    Membership membership = Membership.founding(members);
    for (int group = 0; group < work.groups(); group++) {
      CountingMachine machine = new CountingMachine();
      machines.add(machine);
      options.group(
          groupOptions
              .apply(GroupOptions.builder(group).membership(membership).machine(machine))
              .build());
    }
    tune(options, work.tuning());
    this.node = PaxosNode.start(options.build());
  }

  static void tune(NodeOptions.Builder options, Tuning tuning) {
    if (tuning.polling != null) {
      options.polling(tuning.polling);
    }

    if (tuning.connectionLoops != null) {
      options.connectionLoops(tuning.connectionLoops);
    }
    if (tuning.groupLoops != null) {
      options.groupLoops(tuning.groupLoops);
    }
  }

  @Override
  public void propose(int group, byte[] value, Done done) {
    node.propose(group, value, result -> done.done(fateOf(result)));
  }

  /** Returns the fate of a proposal, in the terms of the load. */
  public static Fate fateOf(ProposeResult result) {
    return switch (result.fate()) {
      case APPLIED -> Fate.DONE;
      case NEVER -> Fate.NEVER;
      case UNKNOWN -> Fate.UNKNOWN;
    };
  }

  @Override
  public void read(int group, Done done) {
    var unused =
        node.readBarrier(group, consistency)
            .whenComplete(
                (instance, failed) -> {
                  machines.get(group).digest(); // Reads the state, as an application would.
                  done.done(failed == null ? Fate.DONE : Fate.NEVER);
                });
  }

  @Override
  public List<Integer> ledGroups() {
    return IntStream.range(0, machines.size()).filter(node::isMaster).boxed().toList();
  }

  @Override
  public void handOverToFirst() {
    // The caller checks the effect.
    var unused = node.control().local().moveMaster(0, 1).join();
  }

  /** See {@link RemoteNode#groupsWithoutSuccessor}. */
  int groupsWithoutSuccessor(int former) {
    int count = 0;
    for (int group = 0; group < machines.size(); group++) {
      Optional<Master> master = node.master(group);
      count += master.isEmpty() || master.get().member().nodeId() == former ? 1 : 0;
    }
    return count;
  }

  /** Returns the number of groups that this node cannot serve at present. */
  public int unavailableGroups() {
    return node.statistics().groups().unavailable();
  }

  /** Returns how often this node has become master of a group. */
  public long electionsWon() {
    return node.statistics().groups().electionsWon();
  }

  @Override
  public void begin(Load load) {
    consistency = ReadConsistency.valueOf(load.consistency().name());
    super.begin(load);
  }

  @Override
  public List<List<Digest>> digests() {
    return List.of(machines.stream().map(CountingMachine::digest).toList());
  }

  @Override
  public void close() {
    node.close();
  }
}

package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A static or managed node of the library in this process, with its state machines. */
public final class LocalNode extends LoadedEndpoint {

  private final Node node;
  private final boolean isManaged;
  private final int groups;
  private final boolean hasTypedMachines;

  /** The proposer of each group of the load. */
  private final List<Proposer> proposers;

  /** The machines, by the ids of their groups. */
  private final Map<Integer, CountingMachine> machines = new ConcurrentHashMap<>();

  /** The ids of managed nodes, by their numbers among the members. */
  private final Map<Integer, Integer> nodeIds = new ConcurrentHashMap<>();

  /** The id of each group of the load. Managed ones are 0, and refuse calls, until found. */
  private volatile int[] ids;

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
            (work.tuning().fastFailover ? options.fastFailover(true) : options)
                .balanceMaster(work.proposeAt() == Workload.ProposeAt.ANY));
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
    this(NodeOptions.builder(), self, members, work, directory, groupOptions);
  }

  /**
   * Starts the node with other options for itself and its groups. The last node of a managed
   * cluster also creates the groups.
   */
  public LocalNode(
      NodeOptions.Builder options,
      Member self,
      List<Member> members,
      Workload work,
      Path directory,
      UnaryOperator<GroupOptions.Builder> groupOptions)
      throws IOException {
    super(work.groups());
    this.isManaged = work.isManaged();
    this.groups = work.groups();
    this.hasTypedMachines = work.tuning().typedMachine || work.tuning().call == Tuning.Call.TYPED;
    this.ids = isManaged ? new int[groups] : IntStream.range(0, groups).toArray();
    if (!isManaged) {
      options
          .self(self)
          .clusterName("benchmark")
          .storage(NodeOptions.Storage.valueOf(work.storage().name()));
      Membership membership = Membership.founding(members);
      for (int id : ids) {
        options.group(
            addMachine(groupOptions.apply(GroupOptions.builder(id).membership(membership)))
                .build());
      }
    } else if (!work.sync()) {
      throw new IOException("A managed cluster is measured only on disk");
    } else {
      options.managed(
          ManagedGroups.options(self, members, group -> addMachine(groupOptions.apply(group))));
    }
    tune(options.dataDirectory(directory), work.tuning());
    this.node = PaxosNode.start(options.build());
    this.proposers =
        IntStream.range(0, groups).mapToObj(group -> proposerOf(group, work.tuning())).toList();
    if (isManaged && self.nodeId() == members.size()) {
      try {
        ManagedGroups.create(node, members.size(), groups);
      } catch (IOException | CompletionException failed) {
        node.close();
        throw new IOException("The groups were not created: " + failed.getMessage(), failed);
      }
    }
  }

  private GroupOptions.Builder addMachine(GroupOptions.Builder group) {
    CountingMachine machine = new CountingMachine();
    machines.put(group.id(), machine);
    return group.machine(hasTypedMachines ? new TypedCounter(machine) : machine);
  }

  private Proposer proposerOf(int group, Tuning tuning) {
    if (isManaged && tuning.call != Tuning.Call.ID) {
      return Proposer.of(node.group(ManagedNodes.nameOf(group)), tuning.call);
    }
    return (value, done) -> node.propose(ids[group], value, result -> done.done(fateOf(result)));
  }

  private void findGroups() throws IOException {
    if (isManaged && ids[0] == 0) {
      ids = ManagedGroups.awaitIds(node, groups);
    }
  }

  private int nodeId(int number) {
    return isManaged
        ? nodeIds.computeIfAbsent(number, each -> ManagedGroups.nodeId(node, each))
        : number;
  }

  private Digest digest(int id) {
    return Objects.requireNonNull(machines.get(id)).digest();
  }

  private static void tune(NodeOptions.Builder options, Tuning tuning) {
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
    proposers.get(group).propose(value, done);
  }

  /** Returns the fate of a proposal, in the terms of the load. */
  public static Fate fateOf(ProposeResult result) {
    return Proposer.fateOf(result);
  }

  @Override
  public void read(int group, Done done) {
    var _ =
        LocalReplica.of(node, ids[group])
            .readBarrier(consistency)
            .whenComplete((instance, failed) -> {
              digest(ids[group]); // Reads the state, as an application would.
              done.done(failed == null ? Fate.DONE : Fate.NEVER);
            });
  }

  @Override
  public List<Integer> ledGroups() throws IOException {
    findGroups();
    return IntStream.range(0, groups)
        .filter(group -> LocalReplica.of(node, ids[group]).isMaster())
        .boxed()
        .toList();
  }

  @Override
  public void handOverToFirst() {
    // The caller checks the effect.
    var _ = node.control().local().moveMaster(ids[0], nodeId(1)).join();
  }

  /** See {@link RemoteNode#groupsWithoutSuccessor}. */
  int groupsWithoutSuccessor(int former) throws IOException {
    findGroups();
    int formerId = nodeId(former);
    int count = 0;
    for (int group : ids) {
      Optional<Master> master = LocalReplica.of(node, group).master();
      count += master.isEmpty() || master.get().member().nodeId() == formerId ? 1 : 0;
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
    return List.of(Arrays.stream(ids).mapToObj(this::digest).toList());
  }

  @Override
  public void close() {
    node.close();
  }
}

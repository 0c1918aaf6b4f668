package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A managed cluster in this process, with the default options of the library. The nodes 0, 3, 6,
 * ... are in one zone, and so on. Thread: one at a time.
 */
public final class ManagedNodes implements AutoCloseable {
  public static final int ZONES = 3;

  private static final String TYPE = "counter";
  private static final int MAX_NODES = 7;
  private static final Duration PATIENCE = Duration.ofSeconds(45);
  private static final long POLL_NANOS = 50_000_000;

  private final Path directory;
  private final List<String> addresses =
      FreePorts.find(MAX_NODES).stream().map(port -> "127.0.0.1:" + port).toList();
  private final List<Node> nodes = new ArrayList<>();

  /** The newest machine of each group, for each node. */
  private final List<Map<Integer, CountingMachine>> machines = new ArrayList<>();

  private final AtomicInteger openedReplicas = new AtomicInteger();

  /** Creates a cluster without nodes. */
  public ManagedNodes(Path directory) {
    this.directory = directory;
  }

  /** Starts nodes, and waits until the cluster has settled. */
  public void found(int count) throws IOException {
    while (nodes.size() < count) {
      add();
    }
    await(
        "the nodes have not joined",
        () -> isSettled() && nodes.stream().allMatch(node -> node.health().problems().isEmpty()));
  }

  /** Starts another node, and does not wait until it has joined. */
  public void add() throws IOException {
    int index = nodes.size();
    Map<Integer, CountingMachine> own = new ConcurrentHashMap<>();
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(addresses.get(index))
            .zone("zone-" + index % ZONES)
            .join(addresses.subList(0, ZONES).toArray(String[]::new))
            .maxClients(1)
            .groupType(
                TYPE,
                group -> {
                  CountingMachine machine = new CountingMachine();
                  own.put(group.id(), machine);
                  openedReplicas.incrementAndGet();
                  group.machine(machine);
                })
            .build();
    nodes.add(
        PaxosNode.start(
            NodeOptions.builder()
                .managed(managed)
                .dataDirectory(directory.resolve("node-" + index))
                .build()));
    machines.add(own);
  }

  public List<Node> nodes() {
    return List.copyOf(nodes);
  }

  public Client connect() throws IOException {
    return Client.connect(addresses.get(0));
  }

  public static String nameOf(int index) {
    return "group-" + index;
  }

  /** Creates a group with a replica in each zone, through the first node. */
  public CompletableFuture<Integer> createGroup(int index) {
    return nodes.get(0).control().catalog().createGroup(nameOf(index), TYPE, ZONES);
  }

  /** Creates a static group on all nodes. */
  public void createStaticGroup(int id) {
    List<Member> members = nodes.stream().map(Node::self).toList();
    List<CompletableFuture<Void>> created = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      CountingMachine machine = new CountingMachine();
      machines.get(i).put(id, machine);
      created.add(
          nodes
              .get(i)
              .control()
              .createGroup(
                  GroupOptions.builder(id)
                      .membership(Membership.founding(members))
                      .machine(machine)
                      .build()));
    }
    created.forEach(CompletableFuture::join);
  }

  /** Waits until a group has a master, and returns that node. */
  public Node masterOf(int group) throws IOException {
    List<Node> masters = new ArrayList<>();
    await(
        "group " + group + " has no master",
        () ->
            masters.addAll(
                nodes.stream()
                    .filter(node -> node.replica(group).filter(LocalReplica::isMaster).isPresent())
                    .toList()));
    return masters.get(0);
  }

  /**
   * The number of replicas that the nodes have opened so far, also for moves that were cancelled.
   */
  public int openedReplicas() {
    return openedReplicas.get();
  }

  public Layout layout() {
    return nodes.get(0).control().catalog().layout();
  }

  /**
   * Whether all nodes are up, all groups have their replicas and a master, no move runs, and the
   * nodes of each zone have equal shares.
   */
  public boolean isSettled() {
    Layout layout = layout();
    return layout.nodes().stream().filter(Layout.Host::isUp).count() == nodes.size()
        && layout.groups().stream()
            .allMatch(
                group -> group.move().isEmpty() && !group.lacksReplicas() && group.master() != 0)
        && layout.nodes().stream()
            .collect(
                Collectors.groupingBy(
                    Layout.Host::zone,
                    Collectors.summarizingLong(host -> replicasOn(layout, host.member().nodeId()))))
            .values()
            .stream()
            .allMatch(shares -> shares.getMax() - shares.getMin() <= 1);
  }

  /** Returns the number of groups of which a node is a member, without the catalog. */
  public static long replicasOn(Layout layout, int nodeId) {
    return layout.groups().stream()
        .filter(group ->
            group.id() != Catalog.GROUP
                && group.replicas().stream().anyMatch(replica -> replica.nodeId() == nodeId))
        .count();
  }

  /**
   * Waits until the replicas of each group are equal, and have executed each acknowledged proposal
   * once.
   *
   * @param groups the ids of the groups, in the order of the totals
   * @throws IOException if that does not happen
   */
  public void compareReplicas(List<Integer> groups, LoadTotals totals) throws IOException {
    for (int i = 0; i < groups.size(); i++) {
      int group = groups.get(i);
      long least = totals.done()[i];
      long most = least + totals.unknown()[i];
      await(
          "the replicas of group "
              + group
              + " differ, or have not executed "
              + least
              + " to "
              + most
              + " proposals",
          () -> {
            List<Digest> digests = digestsOf(group);
            return digests.size() == ZONES
                && Set.copyOf(digests).size() == 1
                && digests.get(0).executed() >= least
                && digests.get(0).executed() <= most;
          });
    }
  }

  private List<Digest> digestsOf(int group) {
    return IntStream.range(0, nodes.size())
        .filter(i -> nodes.get(i).groups().contains(group))
        .mapToObj(i -> Objects.requireNonNull(machines.get(i).get(group)).digest())
        .toList();
  }

  /**
   * Waits for a condition.
   *
   * @param problem the message if the condition does not become true
   */
  public static void await(String problem, BooleanSupplier condition) throws IOException {
    long begun = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - begun > PATIENCE.toNanos()) {
        throw new IOException("After " + PATIENCE.toSeconds() + " s, " + problem + ".");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public void close() {
    nodes.stream()
        .map(node ->
            CompletableFuture.runAsync(node::close, task -> new Thread(task, "close").start()))
        .toList()
        .forEach(CompletableFuture::join);
  }
}

package io.github.skywalker.paxos;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/** Nodes in this process, on the {@link TestBed} of the test. */
public final class TestCluster implements AutoCloseable {

  /** A machine that stores the executed values in order, and returns their number. */
  public static final class Recorder implements StateMachine {
    public final List<String> executed = new CopyOnWriteArrayList<>();

    private volatile CountDownLatch gate = new CountDownLatch(0);

    /** The call at which the machine throws. */
    volatile String failsAt = "fail";

    /** The machine loads a checkpoint only when this is complete. */
    volatile CompletableFuture<Void> mayRestore = CompletableFuture.completedFuture(null);

    /** Whether the machine interrupts each thread that writes its checkpoint. */
    volatile boolean interrupts;

    /** The last executed instance that the machine reports when a node starts. */
    long heldUpTo;

    /** Whether {@link #hold} or {@link #mayRestore} has blocked a call. */
    volatile boolean wasBlocked;

    /** The instance of the last execution. */
    private volatile long lastInstance;

    /** Returns the machine that a restart finds if this one stores its own state. */
    public Recorder stored() {
      Recorder stored = new Recorder();
      stored.executed.addAll(executed);
      stored.heldUpTo = lastInstance;
      return stored;
    }

    /** Blocks each call from now on, until {@link #release}, or until the cluster is closed. */
    void hold() {
      gate = new CountDownLatch(1);
    }

    void release() {
      gate.countDown();
    }

    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public long executedUpTo() {
      return heldUpTo;
    }

    @Override
    public Object execute(Execution execution) {
      String value = new String(execution.copyValue(), StandardCharsets.UTF_8);
      if (gate.getCount() > 0) {
        wasBlocked = true;
      }
      try {
        gate.await();
      } catch (InterruptedException interrupted) {
        throw new IllegalStateException(interrupted);
      }
      if (value.equals(failsAt)) {
        throw new IllegalStateException("told to fail");
      }
      executed.add(value);
      lastInstance = execution.instance();
      return executed.size();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              List<String> now = List.copyOf(executed);
              return new Snapshot() {
                @Override
                public void writeTo(Path to) throws IOException {
                  Files.write(to.resolve("executed"), now);
                  close();
                }

                @Override
                public void close() {
                  if (interrupts) {
                    Thread.currentThread().interrupt();
                  }
                }
              };
            }

            @Override
            public boolean needsTrial() {
              return false; // The tests block loads, and read the values meanwhile.
            }

            @Override
            public void restore(long instance, Path from) throws IOException {
              wasBlocked |= !mayRestore.isDone();
              mayRestore.join();
              lastInstance = instance;
              executed.clear();
              executed.addAll(Files.readAllLines(from.resolve("executed")));
            }
          });
    }
  }

  /**
   * The number of group loops of each node. The extended tests use four instead of one, and then
   * give every second node connection loops.
   */
  static final int GROUP_LOOPS = Integer.getInteger("groupLoops", 1);

  private final TestBed bed = TestBed.current();
  private final Path directory;
  private final Map<Integer, Member> members = new TreeMap<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Map<Integer, Recorder> machines = new TreeMap<>();
  private final Map<List<Integer>, Recorder> othersMachines = new HashMap<>();
  private final List<Recorder> allMachines = new ArrayList<>();
  private final Map<Integer, HookedWorld> worlds = new TreeMap<>();
  private final Membership founding;

  /** The number of groups of each founder. Their ids begin at 0. */
  public int groups = 1;

  UnaryOperator<GroupOptions.Builder> groupOptions = group -> group;
  UnaryOperator<NodeOptions.Builder> nodeOptions = node -> node;

  /** Observes the steps of all nodes. */
  StepObserver probe = StepObserver.NONE;

  /** The nodes that a follower follows; empty for members. */
  IntFunction<List<Member>> followed = node -> List.of();

  /** Assigns addresses to the nodes. The first ones are the founders. */
  public TestCluster(Path directory, int founders, int all) throws IOException {
    this.directory = directory;
    for (int id = 1; id <= all; id++) {
      members.put(id, new Member(id, "127.0.0.1", bed.freePort()));
    }
    this.founding = Membership.founding(members.values().stream().limit(founders).toList());
  }

  /** Starts the founders. If one fails to start, closes the others. */
  public TestCluster startFounders() throws IOException {
    try {
      for (Member founder : founding.members()) {
        start(founder.nodeId());
      }
      return this;
    } catch (IOException | RuntimeException failed) {
      close();
      throw failed;
    }
  }

  /** Moves a stopped node to the address of another one, which must never be started. */
  void move(int id, int placeOf) {
    Member place = members.remove(placeOf);
    members.put(id, new Member(id, place.host(), place.port()));
  }

  Member member(int id) {
    return members.get(id);
  }

  Membership founding() {
    return founding;
  }

  /**
   * Starts a node with an empty machine. A founder that has not moved gets the founding membership.
   * Other nodes join.
   */
  public Node start(int id) throws IOException {
    return start(id, new Recorder());
  }

  /** Starts a node with a given machine. */
  public Node start(int id, Recorder machine) throws IOException {
    machines.put(id, machine);
    NodeOptions.Builder options = optionsOf(id).group(group(0, id, machines.get(id)));
    for (int group = 1; group < groups; group++) {
      Recorder another = new Recorder();
      othersMachines.put(List.of(id, group), another);
      options.group(group(group, id, another));
    }
    return start(id, options);
  }

  /** Starts a node as a witness. */
  public Node startWitness(int id) throws IOException {
    return start(id, optionsOf(id).witness(true));
  }

  private Node start(int id, NodeOptions.Builder options) throws IOException {
    nodes.put(id, bed.start(nodeOptions.apply(options).build(), world(id), probe));
    return node(id);
  }

  /** Waits until the running nodes use the newest format. Before, a failed command halts them. */
  void awaitFinalized() {
    for (Node node : nodes.values()) {
      Wait.seconds(30).until(() -> node.formats().isFinalized());
    }
  }

  private NodeOptions.Builder optionsOf(int id) {
    return NodeOptions.builder()
        .self(member(id))
        .dataDirectory(dataDirectory(id))
        .lease(Duration.ofMillis(600))
        .segmentBytes(4 << 20)
        .diskReserveBytes(0)
        .groupLoops(GROUP_LOOPS)
        .connectionLoops(id % 2 == 0 ? GROUP_LOOPS - 1 : 0)
        .seeds(List.copyOf(founding().members()));
  }

  /**
   * Keeps the elected masters: they are not balanced, and their leases outlast a pause of the JVM.
   */
  TestCluster withStableMasters() {
    nodeOptions = TestCluster::withLongLease;
    groupOptions = group -> group.balanceMaster(false);
    return this;
  }

  /** Sets a lease that outlasts a pause of the JVM. A restarted node waits for this time. */
  static NodeOptions.Builder withLongLease(NodeOptions.Builder node) {
    return node.lease(Duration.ofSeconds(10)).heartbeatPeriod(Duration.ofMillis(120));
  }

  /** Tries to start a node. Returns false if its address or its data directory is still in use. */
  boolean starts(int id) {
    try {
      start(id);
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  /** Returns the surroundings of a node, which all its starts use. */
  HookedWorld world(int id) {
    return worlds.computeIfAbsent(id, _ -> new HookedWorld());
  }

  /** Gives a stopped node new surroundings. */
  public HookedWorld freshWorld(int id) {
    worlds.remove(id);
    return world(id);
  }

  Path dataDirectory(int id) {
    return directory.resolve("node-" + id);
  }

  GroupOptions group(int group, int node, StateMachine machine) {
    if (machine instanceof Recorder recorder) {
      allMachines.add(recorder);
    }
    GroupOptions.Builder options = GroupOptions.builder(group).machine(machine);
    if (founding.find(node).equals(Optional.of(member(node)))) {
      options.membership(founding);
    }
    if (!followed.apply(node).isEmpty()) {
      options.follow(followed.apply(node));
    }
    return groupOptions.apply(options).build();
  }

  public Node node(int id) {
    return nodes.get(id);
  }

  /** Returns the implementation of a node; see {@link TestBed#inside}. */
  PaxosNode inside(int id) {
    return bed.inside(node(id));
  }

  public Recorder machine(int id) {
    return machines.get(id);
  }

  /** Returns the machine of a node in a group. */
  public Recorder machine(int id, int group) {
    return othersMachines.get(List.of(id, group));
  }

  /** Ends the replica of group 0 on a node, as a broken invariant does. */
  void halt(int id) {
    TestBed.current()
        .inside(node(id))
        .groups
        .find(0)
        .groupLoop()
        .post(new Event.Halt("as the test says"));
  }

  public void stop(int id) {
    nodes.remove(id).close();
  }

  public ProposeResult propose(int id, String value) throws Exception {
    return node(id).propose(0, bytes(value)).get(30, TimeUnit.SECONDS);
  }

  static byte[] bytes(String value) {
    return value.getBytes(StandardCharsets.UTF_8);
  }

  /** Waits until a node has applied all acknowledged values. */
  public void catchUp(int id) throws Exception {
    LocalReplica.of(node(id), 0)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS);
  }

  /** Waits for the end of the election in group 0, and returns the master. */
  int master() {
    return master(0);
  }

  /** Waits for the end of the election in a group, and returns the master. */
  int master(int group) {
    await(() -> isSettled(nodes.values(), group));
    for (Map.Entry<Integer, Node> node : nodes.entrySet()) {
      if (LocalReplica.of(node.getValue(), group).isMaster()) {
        return node.getKey();
      }
    }
    return master(group);
  }

  /**
   * Returns whether one node is master, all members know it, and no other node contends. A node
   * that has begun to contend could still become master.
   */
  static boolean isSettled(Collection<Node> nodes) {
    return isSettled(nodes, 0);
  }

  private static boolean isSettled(Collection<Node> nodes, int group) {
    List<GroupReport> reports =
        nodes.stream()
            .map(node -> LocalReplica.of(node, group).report())
            .filter(report -> report.membership().contains(report.nodeId()))
            .toList();
    boolean oneMaster = reports.stream().map(GroupReport::master).distinct().count() == 1;
    boolean nobodyPrepares =
        reports.stream().noneMatch(report -> report.phase() == GroupReport.Phase.PREPARING);
    return oneMaster
        && nobodyPrepares
        && reports.stream().filter(GroupReport::isMaster).count() == 1;
  }

  /** Returns a running node other than the given one. */
  int other(int id) {
    return nodes.keySet().stream().filter(each -> each != id).findFirst().orElseThrow();
  }

  /**
   * Copies a data directory without its temporary files, which a running node can rename meanwhile.
   */
  public static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to);
    if (Files.isDirectory(from)) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(from)) {
        for (Path child : children) {
          if (!child.toString().endsWith(DurableFiles.TEMPORARY_SUFFIX)) {
            copy(child, to.resolve(child.getFileName()));
          }
        }
      }
    }
  }

  /** Waits for a condition for at most 30 seconds. */
  public static void await(BooleanSupplier condition) {
    Wait.seconds(30).until(condition::getAsBoolean);
  }

  /** Closes all nodes. Releases blocked machines first, since closing waits for them. */
  @Override
  public void close() {
    allMachines.forEach(Recorder::release);
    nodes.values().forEach(Node::close);
    nodes.clear();
  }
}

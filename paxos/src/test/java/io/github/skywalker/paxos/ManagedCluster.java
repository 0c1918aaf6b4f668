package io.github.skywalker.paxos;

import com.google.common.base.Splitter;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.group.services.StepObserver;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A managed cluster in this process, on the {@link TestBed} of the test. Nodes are named by their
 * places.
 */
public final class ManagedCluster implements AutoCloseable {
  public static final String TYPE = "list";

  /** Keeps the executed values. Its output is their number, and its answer their list. */
  public static final class ListMachine implements QueryMachine, StreamCheckpoint {
    private final List<String> values = new ArrayList<>();

    @Override
    public byte[] execute(Execution execution) {
      values.add(text(execution.copyValue()));
      return TestCluster.bytes(Integer.toString(values.size()));
    }

    @Override
    public byte[] query(byte[] question) {
      if (question.length > 0) {
        throw new IllegalArgumentException("unknown question");
      }
      return TestCluster.bytes(String.join(",", values));
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      byte[] all = query(new byte[0]);
      return out -> out.write(all);
    }

    @Override
    public boolean needsTrial() {
      return false; // A load would split the values that contain a comma.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      values.clear();
      values.addAll(Splitter.on(',').omitEmptyStrings().splitToList(text(in.readAllBytes())));
    }
  }

  private final TestBed bed = TestBed.current();
  private final Path directory;
  private final List<String> addresses = new ArrayList<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Map<Integer, Integer> disks = new HashMap<>();

  /** The surroundings of the places whose nodes the test observes. */
  public final Map<Integer, HookedWorld> worlds = new HashMap<>();

  /** Observes the nodes that have one of the {@link #worlds}. */
  public StepObserver probe = StepObserver.NONE;

  /** The places whose nodes start as witnesses. */
  public Set<Integer> witnesses = Set.of();

  public UnaryOperator<ManagedOptions.Builder> managedOptions = managed -> managed;
  public UnaryOperator<NodeOptions.Builder> nodeOptions = node -> node;
  public UnaryOperator<GroupOptions.Builder> groupOptions = group -> group;

  /** Assigns addresses to the places 0, 1, 2, ... The first three are the join addresses. */
  public ManagedCluster(Path directory, int places) throws IOException {
    this.directory = directory;
    for (int place = 0; place < places; place++) {
      addresses.add("127.0.0.1:" + bed.freePort());
    }
  }

  public static String text(Object bytes) {
    return new String((byte[]) bytes, StandardCharsets.UTF_8);
  }

  public String address(int place) {
    return addresses.get(place);
  }

  public Path dataDirectory(int place) {
    return directory.resolve("node-" + place + "-" + disks.getOrDefault(place, 0));
  }

  /** Sets the time of day of all places. Call it before their nodes start. */
  public void setClocks(Instant now) {
    for (int place = 0; place < addresses.size(); place++) {
      worlds.computeIfAbsent(place, none -> new HookedWorld()).wallAheadMillis =
          now.toEpochMilli() - bed.clock().wallMillis();
    }
  }

  /** Starts a node in one of three zones, and does not wait until it has joined. */
  public Node start(int place) throws IOException {
    ManagedOptions.Builder managed =
        ManagedOptions.builder()
            .address(address(place))
            .zone("zone-" + place % 3)
            .join(addresses.stream().limit(3).toArray(String[]::new))
            .foundingDelay(Duration.ofMillis(300))
            .maxClients(4);
    if (!witnesses.contains(place)) {
      managed.groupType(
          TYPE,
          group -> {
            var _ =
                groupOptions.apply(
                    group.machine(ListMachine::new).maxElectionDelay(Duration.ofMillis(100)));
          });
    }
    NodeOptions.Builder options =
        NodeOptions.builder()
            .managed(managedOptions.apply(managed).build())
            .witness(witnesses.contains(place))
            .dataDirectory(dataDirectory(place))
            .lease(Duration.ofSeconds(1))
            .heartbeatPeriod(Duration.ofMillis(50))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0)
            .groupLoops(TestCluster.GROUP_LOOPS);
    NodeOptions all = nodeOptions.apply(options).build();
    HookedWorld world = worlds.get(place);
    nodes.put(place, world == null ? bed.start(all) : bed.start(all, world, probe));
    return node(place);
  }

  /** Starts the first places, and waits until all are ready and know each other. */
  public ManagedCluster startFirst(int count) throws IOException {
    for (int place = 0; place < count; place++) {
      start(place);
    }
    for (int place = 0; place < count; place++) {
      awaitLayout(
          place, layout -> layout.nodes().stream().filter(Layout.Host::isUp).count() == count);
      // The layout shows a founder before it has opened its groups.
      node(place).ready().orTimeout(45, TimeUnit.SECONDS).join();
    }
    return this;
  }

  public Node node(int place) {
    return nodes.get(place);
  }

  public List<Node> runningNodes() {
    return List.copyOf(nodes.values());
  }

  public int id(int place) {
    return node(place).self().nodeId();
  }

  public Catalog catalog(int place) {
    return node(place).control().catalog();
  }

  /** Returns the place of a running node. */
  public int placeOf(int nodeId) {
    return nodes.keySet().stream().filter(place -> id(place) == nodeId).findFirst().orElseThrow();
  }

  public void stop(int place) {
    nodes.remove(place).close();
  }

  /** Stops a node, also an ephemeral one that waits to be killed. */
  void terminate(int place) {
    bed.tearDown(List.of(nodes.remove(place)));
  }

  /** Returns the ids of the nodes that the catalog on a place lists, and that do not run. */
  public Set<Integer> stoppedNodes(int place) {
    Set<Integer> stopped = new HashSet<>();
    catalog(place).layout().nodes().forEach(host -> stopped.add(host.member().nodeId()));
    nodes.values().forEach(node -> stopped.remove(node.self().nodeId()));
    return stopped;
  }

  /** Stops a node, and gives its place an empty data directory. */
  public void loseDisk(int place) {
    stop(place);
    replaceDisk(place);
  }

  /** Gives a place without a running node an empty data directory. */
  void replaceDisk(int place) {
    disks.merge(place, 1, Integer::sum);
  }

  /** Waits until the layout on a node has a property, and returns it. */
  public Layout awaitLayout(int place, Predicate<Layout> condition) {
    return Wait.slowly(45, "the layout").until(() -> catalog(place).layout(), condition);
  }

  /** Like {@link #awaitLayout}, and waits until all groups have their replicas and no move runs. */
  public Layout awaitSettled(int place, Predicate<Layout> condition) {
    return awaitLayout(
        place,
        layout ->
            condition.test(layout)
                && layout.groups().stream()
                    .allMatch(group ->
                        group.move().isEmpty() && !group.lacksReplicas() && group.master() != 0));
  }

  /** Returns the number of the application's groups of which a node is a member. */
  public static long replicasOn(Layout layout, int nodeId) {
    return layout.groups().stream()
        .filter(group -> group.id() != Catalog.GROUP)
        .filter(group -> group.replicas().stream().anyMatch(replica -> replica.nodeId() == nodeId))
        .count();
  }

  @Override
  public void close() {
    bed.tearDown(nodes.values());
    nodes.clear();
  }
}

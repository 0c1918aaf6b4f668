package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.await;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.HookedWorld;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.ReachableHeap;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.simulation.CrashDisk.Operation;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes run for a month. Each day, groups, clients, subscribers, locks and a fourth node come
 * and go, while the state stays the same. The resources must follow the state, and not the history.
 */
@VirtualTime
@Tag("extended")
class MonthOfChurnTest {
  private static final int FIRST_DAYS = 3;
  private static final int DAYS = Integer.getInteger("days", 30);
  private static final int LASTING_GROUPS = 4;
  private static final int JOBS_PER_DAY = 8;
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final int LOG_BYTES = 8 * SEGMENT_BYTES;
  private static final int COMMAND_BYTES = 250_000;
  private static final int MAX_COMMAND_BYTES = SEGMENT_BYTES / 4;
  private static final Duration HEARTBEAT_PERIOD = ofSeconds(20);
  private static final Duration TIMEOUT = ofMinutes(5);

  /** Sessions and request ids expire in this time, and groups follow a jump of the clocks. */
  private static final Duration QUIET_TIME = ofMinutes(12);

  // The remainder that architecture.md states, in bytes on each node.
  private static final int HEAP_PER_REMOVED_NODE = 4_000;
  private static final int DISK_PER_REMOVED_NODE = 500;
  private static final int ROW_OF_REMOVED_NODE = 150;

  /** The bytes by which the heap differs between two idle moments. */
  private static final int HEAP_NOISE = 20_000;

  /** The most that one field holds for a removed node. */
  private static final int FIELD_PER_REMOVED_NODE = 700;

  /** The fields that vary with the garbage collector, or within a fixed bound. */
  private static final Pattern VARYING =
      Pattern.compile(
          String.join(
              "|",
              "Lanes.byGroup|RequestPages.byOwner", // Weak references.
              "(Batch|PositionList|SegmentPositions|ChosenTail|Value)\\..*", // The end of the log.
              "CatchUpServer.streams|ValueStream\\..*", // Swept at 1,024 streams.
              "Grants.sharedBoots", // Cleared at 64 maps.
              "CatalogState.deletedNames")); // The last 1,000.

  /** The test bed keeps all nodes and clients that it has ever started. */
  private static final Set<String> OF_TEST =
      Set.of(
          "MonthOfChurnTest",
          "ManagedCluster",
          "VirtualBed",
          "Timeline",
          "VirtualPorts",
          "VirtualNetwork",
          "VirtualDialer",
          "Wire",
          "MemoryIndex");

  private static final String TYPE = "register";

  /** Keeps the length of its last command, and emits an event for each. */
  private final class Register implements QueryMachine, StreamCheckpoint {
    private int length;

    @Override
    public byte[] execute(Execution execution) {
      executions++;
      length = execution.copyValue().length;
      execution.effects().emit(new byte[1], new byte[10]);
      return new byte[10];
    }

    @Override
    public byte[] query(byte[] question) {
      return new byte[length];
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      int captured = length;
      return out -> out.writeInt(captured);
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      length = in.readInt();
    }
  }

  private final class Registers implements GroupType {
    @Override
    public void configure(GroupOptions.Builder group) {
      group
          .maxValueBytes(MAX_COMMAND_BYTES)
          .maxProposalBytes(MAX_COMMAND_BYTES)
          .machine(new Register());
    }

    @Override
    public void removed(int group) {
      removals++;
    }
  }

  @TempDir Path directory;

  private VirtualBed bed;
  private ManagedCluster cluster;

  /** The client that stays for the whole month. */
  private VirtualClient resident;

  private int executions;
  private int removals;
  private int events;
  private int jobs;

  @BeforeEach
  void start() throws IOException {
    bed = VirtualBed.current();
    cluster = new ManagedCluster(directory, 3 + DAYS);
    cluster.nodeOptions =
        node ->
            node.lease(ofMinutes(1))
                .heartbeatPeriod(HEARTBEAT_PERIOD)
                .segmentBytes(SEGMENT_BYTES)
                .maxLogBytes(LOG_BYTES);
    cluster.managedOptions =
        managed ->
            managed
                .replaceAfter(ofMinutes(5))
                .clientsMaySubscribe(true)
                .groupType(TYPE, new Registers())
                .groupType(
                    Coordination.TYPE,
                    group ->
                        group
                            .maxValueBytes(MAX_COMMAND_BYTES)
                            .maxProposalBytes(MAX_COMMAND_BYTES)
                            .machine(new CoordinationMachine(bed.clock()::nanos)));
    for (int place = 0; place < 3; place++) {
      cluster.start(place);
    }
    awaitLayout(layout -> layout.nodes().size() == 3);
    cluster.runningNodes().forEach(node -> node.ready().join());
    for (int i = 0; i < LASTING_GROUPS; i++) {
      create("lasting-" + i, TYPE);
    }
    create("locks", Coordination.TYPE);
    resident = VirtualClient.connect(TIMEOUT, cluster.address(0));
    resident.feeds().type(TYPE).listen(event -> events++);
    for (int i = 0; i < LOG_BYTES / COMMAND_BYTES; i++) { // Brings the log to its lasting size.
      write(resident.handle("lasting-" + i % LASTING_GROUPS), COMMAND_BYTES);
    }
  }

  private void create(String name, String type) {
    cluster.node(0).group(name).withTimeout(TIMEOUT).create(type, 3).join();
  }

  private void awaitLayout(Predicate<Layout> condition) {
    assertTrue(
        bed.poll(ofMinutes(30), ofSeconds(2), () -> condition.test(cluster.catalog(0).layout())),
        () -> cluster.node(0).health() + " " + cluster.catalog(0).layout());
  }

  private void write(GroupHandle group, int bytes) {
    ProposeOptions how = ProposeOptions.DEFAULT.withRequestId(bed.requestId());
    ProposeResult result = group.withTimeout(TIMEOUT).propose(new byte[bytes], how).join();
    assertEquals(Status.OK, result.status(), result::toString);
  }

  /** A new client takes a lock, and uses a new group and a lasting one. All of that ends again. */
  private void runJob() {
    String name = "job-" + jobs++;
    String lasting = "lasting-" + jobs % LASTING_GROUPS;
    try (VirtualClient client = VirtualClient.connect(TIMEOUT, cluster.address(jobs % 3))) {
      TestProcess process =
          new TestProcess(
              client.handle("locks"), name, CoordinationOptions.DEFAULT.withLease(TIMEOUT));
      Hold hold = process.lock(name);
      create(name, TYPE);
      // This subscription ends with its client, and the next one is closed before.
      await(client.feeds().group(lasting).listen(event -> {}).started());
      FeedSubscription subscription =
          client.feeds().group(name).forConsumer(name).listen(event -> {});
      await(subscription.started());
      write(client.handle(name), 1_000);
      write(resident.handle(name), 1_000);
      write(cluster.node(jobs % 3).group(name), 1_000);
      write(client.handle(lasting), COMMAND_BYTES);
      assertEquals(1_000, resident.handle(name).query(new byte[0]).join().length);
      subscription.close();
      await(subscription.ended());
      await(client.feeds().group(name).removeConsumer(name));
      cluster.catalog(0).deleteGroup(name).join();
      await(hold.release());
      await(process.coordination.closeAsync());
    }
  }

  /** A new node takes a replica, the jobs run, and the node leaves again. */
  private void runDay(int day) throws IOException {
    int place = 2 + day;
    cluster.start(place).ready().join();
    int guest = cluster.id(place);
    VirtualBed.pass(HEARTBEAT_PERIOD); // A node counts as working after a round of heartbeats.
    awaitLayout(MonthOfChurnTest::isSettled);
    // The balance may have made such a move already.
    if (ManagedCluster.replicasOn(cluster.catalog(0).layout(), guest) == 0) {
      cluster.catalog(0).moveReplica("lasting-0", cluster.id(place % 3), guest).join();
    }
    awaitLayout(layout -> ManagedCluster.replicasOn(layout, guest) > 0 && isSettled(layout));
    for (int i = 0; i < JOBS_PER_DAY; i++) {
      runJob();
    }
    cluster.catalog(0).drain(guest).join();
    awaitLayout(layout -> ManagedCluster.replicasOn(layout, guest) == 0 && isSettled(layout));
    cluster.stop(place);
  }

  /** Runs the churn of three days without a pause. Then the clocks skip the rest of that time. */
  private void runThreeDays(int first) throws IOException {
    long end = bed.clock().wallMillis() + Duration.ofDays(FIRST_DAYS).toMillis();
    for (int day = first; day < first + FIRST_DAYS; day++) {
      runDay(day);
    }
    bed.clock().skipTimeOfDay(Duration.ofMillis(end - bed.clock().wallMillis()).minus(QUIET_TIME));
    VirtualBed.pass(QUIET_TIME);
  }

  private static boolean isSettled(Layout layout) {
    return layout.groups().stream()
        .allMatch(group -> group.move().isEmpty() && !group.lacksReplicas() && group.master() != 0);
  }

  /**
   * The resources at one moment.
   *
   * @param heap of the two nodes that never restart, and of the resident client
   * @param fileBytes of one node, without its log
   */
  private record Resources(
      SortedMap<String, Long> heap, long logBytes, long fileBytes, long catalogBytes, Start start) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "heap %d, log %d, other files %d, catalog %d, %s",
          sum(heap),
          logBytes,
          fileBytes,
          catalogBytes,
          start);
    }
  }

  /** The work of a start: reads of files, executed commands, and calls of {@code removed}. */
  private record Start(int reads, int executions, int removals) {}

  private Resources measure() throws IOException, ReflectiveOperationException {
    assertEquals(3, cluster.catalog(0).layout().nodes().size());
    cluster.runningNodes().forEach(node -> assertEquals(List.of(), node.health().problems()));
    SortedMap<String, Long> heap = new TreeMap<>();
    ReachableHeap.of(
            List.of(bed.inside(cluster.node(0)), bed.inside(cluster.node(1)), resident),
            object -> OF_TEST.contains(object.getClass().getNestHost().getSimpleName()))
        .forEach((field, size) -> heap.put(field, size.bytes()));
    heap.keySet().removeIf(VARYING.asMatchPredicate());
    long logBytes = sizeOf(cluster.dataDirectory(0).resolve("log"));
    long fileBytes = sizeOf(cluster.dataDirectory(0)) - logBytes;
    Catalog.Taken taken = cluster.catalog(0).checkpoint(Catalog.GROUP).join();
    Path catalog =
        cluster
            .dataDirectory(cluster.placeOf(taken.nodeId()))
            .resolve("groups/" + Catalog.GROUP + "/checkpoint-" + taken.instance());
    return new Resources(heap, logBytes, fileBytes, sizeOf(catalog), restartThirdNode());
  }

  private static long sum(Map<String, Long> bytes) {
    return bytes.values().stream().mapToLong(Long::longValue).sum();
  }

  private static long sizeOf(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private Start restartThirdNode() throws IOException {
    cluster.stop(2);
    int[] reads = {0};
    HookedWorld world = new HookedWorld();
    world.faults =
        (operation, file) -> {
          reads[0] += operation == Operation.READ ? 1 : 0;
          return null;
        };
    cluster.worlds.put(2, world);
    executions = 0;
    removals = 0;
    cluster.start(2).ready().join();
    awaitLayout(MonthOfChurnTest::isSettled);
    VirtualBed.pass(ofMinutes(1));
    return new Start(reads[0], executions, removals);
  }

  /**
   * Returns the number of values of the catalog and of the locks. They are too small to keep a
   * segment from being freed, so they stay in the log until the next checkpoint of their group.
   */
  private long smallValues() {
    return cluster.catalog(0).layout().groups().stream()
        .filter(group -> !group.type().equals(TYPE))
        .mapToLong(group -> group.replicas().get(0).chosenUpTo())
        .sum();
  }

  @AfterEach
  void close() {
    resident.close();
    cluster.close();
  }

  @Test
  void resourcesFollowTheStateAndNotTheHistory() throws IOException, ReflectiveOperationException {
    runThreeDays(1);
    Resources early = measure();
    for (int day = FIRST_DAYS + 1; day <= DAYS; day += FIRST_DAYS) {
      runThreeDays(day);
    }
    Resources late = measure();

    String both = "after " + FIRST_DAYS + " days: " + early + "\nafter " + DAYS + " days: " + late;
    System.out.println(both);
    long removedNodes = (long) DAYS - FIRST_DAYS;
    SortedMap<String, Long> grown = new TreeMap<>(late.heap);
    grown.replaceAll((field, bytes) -> bytes - early.heap.getOrDefault(field, 0L));
    grown.values().removeIf(bytes -> bytes == 0);
    System.out.println("growth of each field: " + grown);
    assertTrue(sum(grown) <= HEAP_NOISE + 2 * removedNodes * HEAP_PER_REMOVED_NODE, both);
    grown.values().removeIf(bytes -> bytes <= 2 * removedNodes * FIELD_PER_REMOVED_NODE);
    assertEquals(Map.of(), grown, "fields that hold more bytes than before");
    assertTrue(late.logBytes <= early.logBytes + SEGMENT_BYTES, both);
    assertTrue(late.fileBytes <= early.fileBytes + removedNodes * DISK_PER_REMOVED_NODE, both);
    assertTrue(late.catalogBytes <= early.catalogBytes + removedNodes * ROW_OF_REMOVED_NODE, both);
    assertTrue(late.start.reads <= early.start.reads + smallValues(), both);
    assertTrue(late.start.executions <= LOG_BYTES / COMMAND_BYTES, both);
    assertEquals(0, late.start.removals, both);
    assertTrue(events >= jobs, "the resident subscriber has got " + events + " events");
  }
}

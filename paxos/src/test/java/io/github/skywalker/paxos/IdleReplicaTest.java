package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.ReachableHeap.Size;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bounds the heap that a node needs for one more managed group, which has had a write and is idle,
 * or deleted. The test prints the fields that hold the memory.
 */
@Tag("extended")
@VirtualTime
final class IdleReplicaTest {
  private static final long MAX_BYTES = 9_500;
  private static final long MAX_OBJECTS = 200;
  private static final long MAX_BYTES_OF_DELETED = 50;

  /** The last 1,000 deleted names, and weak references. */
  private static final Pattern BOUNDED =
      Pattern.compile("CatalogState.deletedNames|Lanes.byGroup|RequestPages.byOwner");

  private static final int NODES = 3;

  /** The groups double, so that hash tables are equally full in both measurements. */
  private static final int GROUPS = Integer.getInteger("groups", 150);

  /** The real index of the log is on disk. */
  private static final Set<String> OF_TEST =
      Set.of(
          "ManagedCluster",
          "MemoryIndex",
          "Timeline",
          "UnsyncedDisk",
          "VirtualBed",
          "VirtualDialer",
          "VirtualNetwork",
          "VirtualPorts",
          "Wire");

  @TempDir Path directory;

  @Test
  void anIdleReplicaIsSmall() throws Exception {
    try (ManagedCluster cluster = start(group -> group.machine(command -> null))) {
      add(cluster, names(0));
      SortedMap<String, Size> few = heapAfter(Duration.ofMinutes(1), cluster);
      add(cluster, names(GROUPS));
      assertGrowth(few, heapAfter(Duration.ofMinutes(1), cluster), MAX_BYTES, MAX_OBJECTS);
    }
  }

  /** The log keeps the ids of deleted groups until it frees the segments with their records. */
  @Test
  void aDeletedGroupLeavesOnlyItsId() throws Exception {
    try (ManagedCluster cluster = start(group -> group.machine(Digested::new))) {
      assertGrowth(
          heapAfterDeleting(cluster, names(0)),
          heapAfterDeleting(cluster, names(GROUPS)),
          MAX_BYTES_OF_DELETED,
          1);
    }
  }

  private static final class Digested implements StateMachine {
    @Override
    public byte[] execute(Execution execution) {
      return new byte[0];
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      return Optional.of(() -> new byte[1]);
    }
  }

  /** Rare heartbeats let minutes pass quickly. */
  private ManagedCluster start(GroupType type) throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory, NODES);
    cluster.nodeOptions =
        node -> node.lease(Duration.ofSeconds(10)).heartbeatPeriod(Duration.ofSeconds(2));
    cluster.managedOptions = managed -> managed.groupType("sink", type);
    return cluster.startFirst(NODES);
  }

  private static List<String> names(int first) {
    return IntStream.range(first, first + GROUPS).mapToObj(number -> "group-" + number).toList();
  }

  private static void add(ManagedCluster cluster, List<String> names) throws IOException {
    forAll(names, name -> cluster.node(0).group(name).create("sink", NODES));
    cluster.awaitSettled(0, layout -> true);
    try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      forAll(names, name -> client.handle(name).propose(new byte[100]))
          .forEach(result -> assertEquals(Status.OK, result.status()));
    }
  }

  private static SortedMap<String, Size> heapAfterDeleting(
      ManagedCluster cluster, List<String> names) throws IOException, ReflectiveOperationException {
    add(cluster, names);
    VirtualBed.pass(Duration.ofSeconds(2)); // The deletions meet the comparisons of the states.
    forAll(names, cluster.catalog(0)::deleteGroup);
    SortedMap<String, Size> heap = heapAfter(Duration.ofMinutes(3), cluster);
    heap.keySet().removeIf(BOUNDED.asMatchPredicate());
    return heap;
  }

  private static SortedMap<String, Size> heapAfter(Duration idle, ManagedCluster cluster)
      throws ReflectiveOperationException {
    VirtualBed.pass(idle);
    return ReachableHeap.of(
        cluster.runningNodes().stream().map(VirtualBed.current()::inside).toList(),
        object -> OF_TEST.contains(object.getClass().getNestHost().getSimpleName()));
  }

  private static void assertGrowth(
      Map<String, Size> before, SortedMap<String, Size> after, long maxBytes, long maxObjects) {
    before.forEach(
        (field, size) -> after.merge(field, new Size(-size.objects(), -size.bytes()), Size::plus));
    Size all = after.values().stream().reduce(Size.ZERO, Size::plus);
    String table = row("all", all) + table(after);
    System.out.println(table);
    assertTrue(all.bytes() <= maxBytes * NODES * GROUPS, table);
    assertTrue(all.objects() <= maxObjects * NODES * GROUPS, table);
  }

  private static <T> List<T> forAll(
      List<String> names, Function<String, CompletableFuture<T>> call) {
    return names.stream().map(call).toList().stream()
        .map(future -> VirtualBed.current().awaitable(future).join())
        .toList();
  }

  private static String table(Map<String, Size> fields) {
    return fields.entrySet().stream()
        .filter(field -> field.getValue().bytes() / NODES >= GROUPS)
        .map(field -> row(field.getKey(), field.getValue()))
        .collect(Collectors.joining());
  }

  private static String row(String name, Size size) {
    double replicas = NODES * GROUPS;
    return String.format(
        "%7.0f bytes %6.1f objects  %s%n",
        size.bytes() / replicas, size.objects() / replicas, name);
  }
}

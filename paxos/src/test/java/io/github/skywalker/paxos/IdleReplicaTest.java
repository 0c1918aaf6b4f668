package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bounds the heap that a node needs for one more managed group, which has had a write and is idle.
 * The test prints the fields that hold the memory.
 */
@Tag("extended")
@VirtualTime
final class IdleReplicaTest {
  private static final long MAX_BYTES = 9_500;
  private static final long MAX_OBJECTS = 200;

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
    try (ManagedCluster cluster = start()) {
      SortedMap<String, Size> few = heapAfterAdding(cluster, 0, GROUPS);
      SortedMap<String, Size> added = heapAfterAdding(cluster, GROUPS, 2 * GROUPS);
      few.forEach((field, size) ->
          added.merge(field, new Size(-size.objects(), -size.bytes()), Size::plus));

      Size all = added.values().stream().reduce(Size.ZERO, Size::plus);
      String table = row("all", all) + table(added);
      System.out.println(table);
      assertTrue(all.bytes() <= MAX_BYTES * NODES * GROUPS, table);
      assertTrue(all.objects() <= MAX_OBJECTS * NODES * GROUPS, table);
    }
  }

  private ManagedCluster start() throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory, NODES);
    cluster.managedOptions =
        managed -> managed.groupType("sink", group -> group.machine(command -> null));
    return cluster.startFirst(NODES);
  }

  private static SortedMap<String, Size> heapAfterAdding(ManagedCluster cluster, int from, int to)
      throws IOException, ReflectiveOperationException {
    List<String> names = IntStream.range(from, to).mapToObj(number -> "group-" + number).toList();
    forAll(names, name -> cluster.node(0).group(name).create("sink", NODES));
    cluster.awaitSettled(0, layout -> true);
    try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      forAll(names, name -> client.handle(name).propose(new byte[100]))
          .forEach(result -> assertEquals(Status.OK, result.status()));
    }
    VirtualBed.pass(Duration.ofMinutes(1));
    return ReachableHeap.of(
        cluster.runningNodes().stream().map(VirtualBed.current()::inside).toList(),
        object -> OF_TEST.contains(object.getClass().getNestHost().getSimpleName()));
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

package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.simulation.CrashDisk.Operation;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts the stopped clusters of all releases, one node after the other. Each node is killed at its
 * first change of a file, then at its second one, and so on. Rule S7.
 */
@VirtualTime
@Tag("extended")
final class MigrationKillsTest {

  /** A start raises the directory within these changes. The later kills are further apart. */
  private static final int SINGLE_STEPS = 8;

  private static final String KILLED = "The process was killed";

  @TempDir Path directory;

  private final List<Node> nodes = new ArrayList<>();

  static Stream<Path> staticClusters() throws IOException {
    return Releases.archives("released-data");
  }

  static Stream<Path> managedClusters() throws IOException {
    return Releases.archives("released-managed");
  }

  static Stream<Path> disputes() throws IOException {
    return Releases.archives("released-repair").filter(release -> Releases.formatOf(release) >= 6);
  }

  @AfterEach
  void stop() {
    TestBed.current().closeTogether(nodes);
  }

  @ParameterizedTest
  @MethodSource("staticClusters")
  void aStaticClusterKeepsAllValues(Path release) throws IOException {
    Releases.unpack(release, directory);
    Map<Integer, Member> members = new TreeMap<>();
    for (int id = 1; id <= 3; id++) {
      members.put(id, new Member(id, "127.0.0.1", TestBed.current().freePort()));
    }
    Map<List<Integer>, ReleasedDataWriter.History> histories = new HashMap<>();

    startWithKills(
        3, place -> staticOptions(place + 1, members, histories), world -> world.places = members);

    for (int group = 0; group < ReleasedDataWriter.GROUPS; group++) {
      List<String> values = Files.readAllLines(directory.resolve("values-" + group + ".txt"));
      for (Node node : nodes) {
        if (node.groups().contains(group)) {
          var replica = node.replica(group).orElseThrow();
          TestBed.current().awaitable(replica.readBarrier(ReadConsistency.LINEARIZABLE)).join();
          assertEquals(values, histories.get(List.of(node.self().nodeId(), group)).values);
        }
      }
    }
    assertFinalizes();
  }

  private NodeOptions staticOptions(
      int id,
      Map<Integer, Member> members,
      Map<List<Integer>, ReleasedDataWriter.History> histories) {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .clusterName(ReleasedDataWriter.CLUSTER)
            .self(members.get(id))
            .dataDirectory(directory.resolve("node-" + id))
            .lease(ReleasedDataWriter.LEASE)
            .segmentBytes(1 << 20)
            .diskReserveBytes(0);
    for (int group = 0; group < ReleasedDataWriter.GROUPS; group++) {
      if (id != 3 || group != ReleasedDataWriter.REMOVED) {
        var history = new ReleasedDataWriter.History(group == ReleasedDataWriter.CLEANED);
        histories.put(List.of(id, group), history);
        options.group(
            ReleasedDataWriter.options(group, Membership.founding(members.values()), history));
      }
    }
    return options.build();
  }

  @ParameterizedTest
  @MethodSource("managedClusters")
  void aManagedClusterKeepsItsCatalogAndAllValues(Path release) throws IOException {
    Releases.unpack(release, directory);
    List<String> addresses = addresses(ReleasedManagedWriter.NODES);

    startWithKills(
        addresses.size(),
        place ->
            ReleasedNodes.options(
                addresses,
                place,
                ReleasedManagedWriter.data(directory, place),
                new ConcurrentHashMap<>()),
        world -> {});

    nodes.forEach(node -> node.ready().join());
    assertEquals(
        Files.readAllLines(directory.resolve(ReleasedManagedWriter.CONTENT)),
        ReleasedNodes.content(nodes.get(0)));
    assertFinalizes();
  }

  @ParameterizedTest
  @MethodSource("disputes")
  void aDisputeAndTheRequestIdsStay(Path release) throws IOException {
    Releases.unpack(release, directory);
    long millis = Long.parseLong(Files.readString(directory.resolve(ReleasedRepairWriter.TIME)));
    long ahead =
        Instant.ofEpochMilli(millis).plusSeconds(120).toEpochMilli()
            - TestBed.current().clock().wallMillis();
    List<String> addresses = addresses(3);

    startWithKills(
        3,
        place ->
            ReleasedNodes.options(
                addresses,
                place,
                directory.resolve("node-" + place + "-0"),
                ReleasedRepairWriter.TYPE,
                group -> new ReleasedRepairWriter.Compared().addTo(group)),
        world -> world.wallAheadMillis = ahead);

    Node first = nodes.get(0);
    first.ready().join();
    int group = first.control().catalog().findGroup(ReleasedRepairWriter.DIFFERENT).join();
    assertEquals(
        List.of(nodes.get(ReleasedRepairWriter.FAULTY).self().nodeId()),
        first.control().dispute(group).join().orElseThrow().replicas().stream()
            .filter(Dispute.Replica::isInMinority)
            .map(Dispute.Replica::nodeId)
            .toList());
    for (int number = 1; number <= ReleasedRepairWriter.VALUES; number++) {
      assertEquals(
          Integer.toString(number),
          ReleasedRepairWriter.propose(first, ReleasedRepairWriter.DAMAGED, millis, number));
    }
  }

  private static List<String> addresses(int count) {
    return IntStream.range(0, count)
        .mapToObj(place -> "127.0.0.1:" + VirtualBed.current().freePort())
        .toList();
  }

  private void assertFinalizes() {
    nodes.forEach(node -> assertEquals(Releases.LAST_FORMAT, node.formats().enabled()));
    assertTrue(nodes.get(0).control().finalizeUpgrade().join().isFinalized());
  }

  /** Starts each node until one of its processes has run for two seconds without a kill. */
  private void startWithKills(
      int count, IntFunction<NodeOptions> options, Consumer<HookedWorld> surroundings)
      throws IOException {
    for (int place = 0; place < count; place++) {
      int changes = 0;
      for (; nodes.size() == place; changes += changes < SINGLE_STEPS ? 1 : changes) {
        HookedWorld world = new HookedWorld();
        surroundings.accept(world);
        startUntilKilled(options.apply(place), world, changes);
      }
      assertTrue(changes > 4, "The node was hardly killed");
    }
  }

  /** A killed process changes no file, and sends no message. */
  private void startUntilKilled(NodeOptions options, HookedWorld world, int changes)
      throws IOException {
    AtomicInteger left = new AtomicInteger(changes);
    world.faults =
        (operation, file) ->
            operation != Operation.READ && operation != Operation.OPEN && left.decrementAndGet() < 0
                ? new IOException(KILLED)
                : null;
    world.loses = message -> left.get() < 0;
    Node node;
    try {
      node = TestBed.current().start(options, world, StepObserver.NONE);
    } catch (IOException failed) {
      if (!KILLED.equals(Throwables.getRootCause(failed).getMessage())) {
        throw failed;
      }
      return;
    }
    VirtualBed.pass(Duration.ofSeconds(2));
    if (left.get() < 0) {
      node.close();
    } else {
      left.set(Integer.MAX_VALUE);
      nodes.add(node);
    }
  }
}

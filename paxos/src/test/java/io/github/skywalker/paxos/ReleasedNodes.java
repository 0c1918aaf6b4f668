package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The options and the machine of managed nodes that run with a release or with this build. It uses
 * only the public API of the last release.
 */
public final class ReleasedNodes {

  static final String TYPE = "history";

  /** The question for all values of a group, one in each line. */
  static final String ALL = "all";

  /** The question for the number of values. */
  static final String COUNT = "count";

  private ReleasedNodes() {}

  /** The values of one replica, in the order of their execution. The output is their number. */
  static class History implements QueryMachine, StreamCheckpoint {
    private final List<String> values = Collections.synchronizedList(new ArrayList<>());

    /** Thread: any. */
    List<String> values() {
      return new ArrayList<>(values);
    }

    @Override
    public byte[] execute(Execution execution) {
      values.add(text(execution.copyValue()));
      return bytes(Integer.toString(values.size()));
    }

    @Override
    public byte[] query(byte[] question) {
      return bytes(
          text(question).equals(ALL) ? String.join("\n", values) : Integer.toString(values.size()));
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      byte[] all = query(bytes(ALL));
      return out -> out.write(all);
    }

    @SuppressWarnings("MissingOverride") // Earlier releases lack the method.
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      values.clear();
      values.addAll(text(in.readAllBytes()).lines().toList());
    }
  }

  /** Waits for a condition. The helpers of the tests are not in the jar of a release. */
  public static void await(BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("The condition has not come about within a minute");
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }

  /** Returns the zone of the places 0, 1, 2, ... */
  static String zone(int place) {
    return "zone-" + place % 3;
  }

  /**
   * Returns the options of the node at a place. The first three addresses are the join addresses.
   *
   * @param histories receives the machine of each replica that the node opens, by group id
   */
  static NodeOptions options(
      List<String> addresses, int place, Path data, Map<Integer, History> histories) {
    return options(addresses, place, data, histories, managed -> {});
  }

  /** Returns the same options with a change. */
  static NodeOptions options(
      List<String> addresses,
      int place,
      Path data,
      Map<Integer, History> histories,
      Consumer<ManagedOptions.Builder> change) {
    GroupType type =
        group -> {
          History history = new History();
          histories.put(group.id(), history);
          group
              .machine(history)
              .maxValueBytes(64 << 10)
              .maxProposalBytes(32 << 10)
              .maxElectionDelay(Duration.ofMillis(100))
              .checkpointInstances(200)
              .keptInstances(0);
        };
    return build(
        addresses,
        place,
        data,
        change.andThen(managed -> managed.groupType(TYPE, type).clientsMayCreate(TYPE, 100)));
  }

  /** Returns the options of a node with another type of groups. */
  public static NodeOptions options(
      List<String> addresses, int place, Path data, String name, GroupType type) {
    return build(addresses, place, data, managed -> managed.groupType(name, type));
  }

  private static NodeOptions build(
      List<String> addresses, int place, Path data, Consumer<ManagedOptions.Builder> change) {
    ManagedOptions.Builder managed =
        ManagedOptions.builder()
            .address(addresses.get(place))
            .zone(zone(place))
            .join(addresses.stream().limit(3).toArray(String[]::new))
            .foundingDelay(Duration.ofMillis(300))
            .maxClients(8)
            .maxClientValueBytes(32 << 10);
    change.accept(managed);
    return NodeOptions.builder()
        .managed(managed.build())
        .dataDirectory(data)
        .lease(Duration.ofSeconds(1))
        .heartbeatPeriod(Duration.ofMillis(50))
        .segmentBytes(4 << 20)
        .diskReserveBytes(0)
        .build();
  }

  /** Returns whether all groups have their replicas and a master, and no move runs. */
  static boolean isSettled(Layout layout) {
    return !layout.groups().isEmpty()
        && layout.groups().stream()
            .allMatch(
                group -> group.move().isEmpty() && !group.lacksReplicas() && group.master() != 0);
  }

  /** Returns the groups of the application, ordered by id. */
  static Stream<Layout.Group> groups(Layout layout) {
    return layout.groups().stream()
        .filter(group -> group.id() != Catalog.GROUP)
        .sorted(Comparator.comparingInt(Layout.Group::id));
  }

  /** Returns the ids of the nodes that hold a group, in ascending order. */
  static List<Integer> members(Layout.Group group) {
    return group.replicas().stream().map(Layout.Replica::nodeId).sorted().toList();
  }

  /** Describes the content of the catalog, apart from addresses and the catalog's own members. */
  static List<String> placement(Layout layout) {
    List<String> lines = new ArrayList<>();
    lines.add("cluster " + layout.clusterId() + (layout.isPaused() ? ", paused" : ""));
    layout.nodes().stream()
        .map(node -> "node " + node.member().nodeId() + " in " + node.zone() + ": " + node.state())
        .sorted()
        .forEach(lines::add);
    groups(layout).forEach(group -> lines.add(title(group) + " on " + members(group)));
    return lines;
  }

  /** Describes all groups of a cluster with their values. */
  static List<String> content(Node node) {
    List<String> lines = new ArrayList<>();
    for (Layout.Group group : groups(node.control().catalog().layout()).toList()) {
      lines.add(title(group));
      byte[] all = node.query(group.id(), bytes(ALL), ReadConsistency.LINEARIZABLE).join();
      text(all).lines().forEach(value -> lines.add("  " + value));
    }
    return lines;
  }

  private static String title(Layout.Group group) {
    return group.id() + " " + group.name() + ": " + group.wantedReplicas() + " of " + group.type();
  }
}

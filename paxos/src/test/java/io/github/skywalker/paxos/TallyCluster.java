package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedCalls;
import io.github.skywalker.paxos.backup.ManagedRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Three nodes with groups of {@link TallyMachine}, a client, and the counts that it has caused. */
final class TallyCluster implements AutoCloseable {

  private final Path directory;
  private final List<Integer> running = new ArrayList<>(List.of(0, 1, 2));
  private Map<String, Map<String, Integer>> saved = Map.of();

  /** The acknowledged counts, by group. */
  final Map<String, Map<String, Integer>> counts = new TreeMap<>();

  final ManagedCluster nodes;
  final VirtualClient client;

  TallyCluster(Path directory) throws IOException {
    this(directory, options -> options);
  }

  TallyCluster(Path directory, UnaryOperator<ManagedOptions.Builder> options) throws IOException {
    this.directory = directory;
    nodes = new ManagedCluster(directory, 3);
    nodes.managedOptions =
        managed ->
            options
                .apply(managed)
                .clientsMaySubscribe(true)
                .groupType(EchoMachine.TYPE, group -> group.machine(new EchoMachine()))
                .groupType(
                    TallyMachine.TYPE,
                    group ->
                        group.machine(new TallyMachine()).maxElectionDelay(Duration.ofMillis(100)));
    nodes.startFirst(3);
    client = VirtualClient.connect(Duration.ofSeconds(30), nodes.address(0), nodes.address(1));
  }

  Feed ofType() {
    return client.feeds().type(TallyMachine.TYPE);
  }

  GroupFeed ofGroup(String name) {
    return client.feeds().group(name);
  }

  private Catalog catalog() {
    return nodes.catalog(running.get(0));
  }

  void create(String group, String... keys) {
    catalog().createGroup(group, TallyMachine.TYPE, 3).join();
    counts.put(group, new TreeMap<>());
    count(group, keys);
  }

  void delete(String group) {
    catalog().deleteGroup(group).join();
    counts.remove(group);
  }

  void count(String group, String... keys) {
    int id = catalog().findGroup(group).join();
    for (var result : Stream.of(keys).map(key -> nodes.node(0).propose(id, bytes(key))).toList()) {
      assertEquals(Status.OK, result.join().status());
    }
    Stream.of(keys).forEach(key -> counts.get(group).merge(key, 1, Integer::sum));
  }

  /** Emits so many events that a group deletes the earlier ones, unless a consumer holds them. */
  void flood(String group) {
    count(group, Collections.nCopies(2 * TallyMachine.KEPT_EVENTS, "flood").toArray(String[]::new));
    count(group, "flood");
  }

  void restart(int place) throws IOException {
    nodes.stop(place);
    nodes.start(place).ready().join();
  }

  void backUp() throws IOException {
    ClusterBackup.of(nodes.node(0)).writeTo(directory.resolve("backup"));
    saved = new TreeMap<>();
    counts.forEach((group, rows) -> saved.put(group, new TreeMap<>(rows)));
  }

  /** Replaces all nodes by new ones with the backup, at the same addresses. */
  void restore() throws IOException {
    List<ManagedRestore.Host> hosts =
        running.stream()
            .map(place -> ManagedRestore.Host.parse(nodes.address(place) + "=zone-" + place))
            .toList();
    running.forEach(nodes::loseDisk);
    ManagedRestore restore = ManagedCalls.restoreOf(directory.resolve("backup"), hosts);
    for (int place : running) {
      restore.createNode(hosts.get(place).address(), nodes.dataDirectory(place));
    }
    nodes.startFirst(3);
    client.followCluster(catalog().layout().clusterId());
    counts.clear();
    counts.putAll(saved);
  }

  /** Returns the error that ends a subscription. */
  static FeedException endOf(FeedSubscription subscription) {
    Throwable failure =
        assertThrows(ExecutionException.class, () -> subscription.ended().get(30, SECONDS));
    return assertInstanceOf(FeedException.class, failure.getCause());
  }

  @Override
  public void close() {
    client.close();
    nodes.close();
  }
}

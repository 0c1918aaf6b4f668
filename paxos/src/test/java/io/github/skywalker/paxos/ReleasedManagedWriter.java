package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ReleasedNodes.TYPE;
import static io.github.skywalker.paxos.ReleasedNodes.await;
import static io.github.skywalker.paxos.ReleasedNodes.bytes;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes the input of {@link ReleasedManagedTest}: the data directories of a managed cluster, a
 * backup, and descriptions of both. It uses only the public API, so {@code .ci/released-data} can
 * run it with a released version.
 *
 * <p>Groups are created, deleted, created again, resized and recovered in two rounds. The first
 * round is in the backup and in the checkpoints, and the second one only in the logs. Values come
 * from nodes and from a client, so the groups have sessions. At the end, the last node is drained
 * and the moves are paused.
 *
 * <p>From version 0.6.0 on, the last node is ephemeral, and the catalog has departures. That node
 * leaves once between the rounds, which is in the checkpoint of the first node. The last entries of
 * the log have the orderly stop of the third node.
 */
final class ReleasedManagedWriter {

  static final int NODES = 4;
  static final String BACKUP = "backup";

  /** The files with {@link ReleasedNodes#content} of the backup and of the data directories. */
  static final String BACKUP_CONTENT = "backup.txt";

  static final String CONTENT = "content.txt";

  /** The file with {@link ReleasedNodes#placement}. */
  static final String PLACEMENT = "placement.txt";

  private static final List<String> ADDRESSES =
      IntStream.range(0, NODES).mapToObj(place -> "127.0.0.1:" + (27_231 + place)).toList();

  private static final int LAST = NODES - 1;

  /** {@code Builder.ephemeral}, if the release has it. A direct call would not compile with all. */
  private static final Optional<Method> EPHEMERAL =
      Stream.of(ManagedOptions.Builder.class.getMethods())
          .filter(method -> method.getName().equals("ephemeral"))
          .findAny();

  private final Path directory;
  private final Map<Integer, Node> nodes = new TreeMap<>();

  private ReleasedManagedWriter(Path directory) {
    this.directory = directory;
  }

  /** Fills the empty directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    ReleasedManagedWriter writer = new ReleasedManagedWriter(Path.of(arguments[0]));
    try {
      writer.run();
    } finally {
      writer.nodes.values().forEach(Node::close);
    }
  }

  /** Returns the data directory of a place. */
  static Path data(Path directory, int place) {
    return directory.resolve("node-" + place);
  }

  private void run() throws Exception {
    for (int place = 0; place < NODES; place++) {
      start(place);
    }
    awaitSettled();
    changeGroups(1);
    ClusterBackup.of(nodes.get(0)).writeTo(directory.resolve(BACKUP));
    Files.write(directory.resolve(BACKUP_CONTENT), ReleasedNodes.content(nodes.get(0)));
    for (Node node : nodes.values()) {
      node.groups().forEach(group -> node.control().local().checkpoint(group).join());
    }
    if (EPHEMERAL.isPresent()) {
      stop(LAST);
      nodes.get(0).control().local().checkpoint(Catalog.GROUP).join();
      start(LAST);
      awaitSettled();
    }

    changeGroups(2);
    Node drained = nodes.get(LAST);
    catalog().drain(drained.self().nodeId()).join();
    await(() -> drained.groups().stream().allMatch(group -> group == Catalog.GROUP));
    awaitSettled();
    catalog().pauseMoves().join();
    await(() -> catalog().layout().isPaused());
    write("at the end");
    Files.write(directory.resolve(PLACEMENT), ReleasedNodes.placement(catalog().layout()));
    Files.write(directory.resolve(CONTENT), ReleasedNodes.content(nodes.get(0)));
    stop(2);
  }

  private void changeGroups(int round) throws IOException {
    for (String name : List.of("plain", "deleted", "again", "resized")) {
      catalog().createGroup(name + "-" + round, TYPE, 3).join();
    }
    catalog().createGroup("single-" + round, TYPE, 1).join();
    catalog().createGroup("recovered-" + round, TYPE, 2).join();
    write("before the changes of round " + round);
    catalog().deleteGroup("deleted-" + round).join();
    catalog().deleteGroup("again-" + round).join();
    catalog().createGroup("again-" + round, TYPE, 3).join();
    catalog().setReplicas("resized-" + round, 2).join();
    awaitSettled();
    recover("recovered-" + round);
    write("after the changes of round " + round);
  }

  /** Recovers a group with two replicas while one of them is down. */
  private void recover(String name) throws IOException {
    Layout.Group group = catalog().layout().group(name).orElseThrow();
    int place =
        IntStream.range(1, NODES)
            .filter(each -> ReleasedNodes.members(group).contains(nodes.get(each).self().nodeId()))
            .findFirst()
            .orElseThrow();
    nodes.remove(place).close();
    await(() -> catalog().outages().join().stream().anyMatch(out -> out.group() == group.id()));
    catalog().recoverGroup(group.id()).join();
    start(place);
    awaitSettled();
  }

  /** Proposes values to all groups: on each node, and with a client and a request id. */
  private void write(String text) throws IOException {
    try (Client client = Client.connect(ADDRESSES.get(0))) {
      for (Layout.Group group : ReleasedNodes.groups(catalog().layout()).toList()) {
        nodes.forEach((place, node) ->
            require(node.propose(group.id(), bytes("node " + place + " " + text))));
        ProposeOptions once = ProposeOptions.DEFAULT.withRequestId(RequestId.create());
        require(client.group(group.name()).propose(bytes(group.name() + " " + text), once));
      }
    }
  }

  private void start(int place) throws IOException {
    NodeOptions options =
        ReleasedNodes.options(
            ADDRESSES,
            place,
            data(directory, place),
            new ConcurrentHashMap<>(),
            managed -> setEphemeral(managed, place == LAST));
    nodes.put(place, PaxosNode.start(options));
  }

  private static void setEphemeral(ManagedOptions.Builder managed, boolean isEphemeral) {
    try {
      if (EPHEMERAL.isPresent()) {
        EPHEMERAL.get().invoke(managed, isEphemeral);
      }
    } catch (ReflectiveOperationException failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** Closes a node, and waits until the first node has noticed that and has a current catalog. */
  private void stop(int place) {
    nodes.remove(place).close();
    await(() -> catalog().layout().nodes().stream().filter(Layout.Host::isUp).count() < NODES);
    LocalReplica.of(nodes.get(0), Catalog.GROUP).readBarrier(ReadConsistency.LINEARIZABLE).join();
  }

  private Catalog catalog() {
    return nodes.get(0).control().catalog();
  }

  private void awaitSettled() {
    await(() -> {
      Layout layout = catalog().layout();
      return ReleasedNodes.isSettled(layout)
          && layout.nodes().stream().filter(Layout.Host::isUp).count() == NODES
          && ReleasedNodes.groups(layout)
              .allMatch(group -> group.replicas().size() == group.wantedReplicas());
    });
  }

  private static void require(CompletableFuture<ProposeResult> proposal) {
    ProposeResult result = proposal.join();
    if (result.status() != Status.OK) {
      throw new IllegalStateException(result.toString());
    }
  }
}

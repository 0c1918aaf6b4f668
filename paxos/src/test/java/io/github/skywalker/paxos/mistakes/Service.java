package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes and a client, with one group. Its machine must answer a query like {@link Notes}. The
 * service knows which commands were acknowledged.
 */
@NullMarked
final class Service implements AutoCloseable {
  static final String TYPE = "service";
  static final String GROUP = "notes";
  static final int NODES = 3;

  final ManagedCluster cluster;

  /** A directory for the files of the machines. */
  final Path files;

  /** The release without the mistake. */
  IntFunction<GroupType> correction = place -> group -> group.machine(Notes::new);

  /** Removes the parts of an answer that are no commands. */
  UnaryOperator<List<String>> commandsInAnswer = same -> same;

  private final List<String> acknowledged = new ArrayList<>();
  private final Set<String> unknown = new HashSet<>();
  private @Nullable VirtualClient client;
  private int id;
  private int written;

  Service(Path directory) throws IOException {
    this.cluster = new ManagedCluster(directory, NODES);
    this.files = Files.createDirectories(directory.resolve("files"));
  }

  /** Starts all nodes with one release, and creates the group. */
  Service start(GroupType release) throws IOException {
    return startEach(place -> release);
  }

  /** Like {@link #start}, with the release of each place. */
  Service startEach(IntFunction<GroupType> releases) throws IOException {
    for (int place = 0; place < NODES; place++) {
      start(place, releases.apply(place));
    }
    awaitReady();
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    id = node(0).group(GROUP).create(TYPE, NODES).join();
    return this;
  }

  /** Starts a node, and does not wait for it. */
  void start(int place, GroupType release) throws IOException {
    cluster.managedOptions = managed -> managed.groupType(TYPE, release);
    cluster.start(place);
  }

  /** Stops a node, and starts it with a release. */
  void restart(int place, GroupType release) throws IOException {
    cluster.stop(place);
    start(place, release);
  }

  /** Stops all nodes, and then starts each with its release. */
  void restartAll(IntFunction<GroupType> releases) throws IOException {
    cluster.close();
    for (int place = 0; place < NODES; place++) {
      start(place, releases.apply(place));
    }
  }

  Node node(int place) {
    return cluster.node(place);
  }

  /** Returns the id of the group. */
  int id() {
    return id;
  }

  VirtualClient client() {
    return Objects.requireNonNull(client);
  }

  /** Returns the client's handle of the group. */
  GroupHandle group() {
    return client().handle(GROUP);
  }

  /** Proposes new commands, which must be acknowledged. */
  Service write(int commands) {
    for (int i = 0; i < commands; i++) {
      ProposeResult result = propose("n" + ++written);
      assertEquals(Status.OK, result.status(), result.detail());
    }
    return this;
  }

  /** Proposes a command that differs from all others, and notes its fate. */
  ProposeResult propose(String command) {
    return note(command, group().propose(bytes(command), ProposeOptions.DEFAULT).join());
  }

  /** Notes the fate of a command that the caller has proposed, in the order of the proposals. */
  ProposeResult note(String command, ProposeResult result) {
    if (result.fate() == Status.Fate.APPLIED) {
      acknowledged.add(command);
    } else if (result.fate() == Status.Fate.UNKNOWN) {
      unknown.add(command);
    }
    return result;
  }

  void awaitReady() {
    for (Node node : cluster.runningNodes()) {
      var _ = Wait.seconds(120).until(node::health, Health::isReady);
    }
  }

  /** Waits until a new node has taken the place of a member. */
  void awaitReplicaAt(int place) {
    awaitReady();
    var _ =
        cluster.awaitSettled(
            place, layout -> ManagedCluster.replicasOn(layout, cluster.id(place)) == 1);
  }

  /**
   * Waits until a node names the cause of a stop. It stays ready only if all members have stopped.
   */
  void awaitProblem(String cause) {
    awaitHealth(health ->
        health.problems().toString().contains(cause)
            && (!health.isReady() || health.toString().contains("all its running members")));
  }

  /** Waits until a node names a cause, in a problem or in a warning. */
  void awaitInHealth(String cause) {
    awaitHealth(health -> health.toString().contains(cause));
  }

  private void awaitHealth(Predicate<Health> ofOneNode) {
    var _ =
        Wait.seconds(60)
            .until(
                () -> cluster.runningNodes().stream().map(Node::health).toList(),
                all -> all.stream().anyMatch(ofOneNode));
  }

  /** Returns the commands in the replica of a place. */
  List<String> commandsAt(int place) {
    byte[] answer = node(place).query(id, new byte[0], ReadConsistency.LINEARIZABLE).join();
    return commandsInAnswer.apply(Notes.split(answer));
  }

  /**
   * Checks that the group takes a command, and that each replica has each acknowledged command once
   * and in order. Only commands with an unknown fate may be among them.
   */
  void assertIntact() {
    awaitReady();
    write(1);
    List<String> first = commandsAt(0);
    assertEquals(acknowledged, first.stream().filter(each -> !unknown.contains(each)).toList());
    assertEquals(first.size(), Set.copyOf(first).size(), "a command was repeated: " + first);
    for (int place = 0; place < NODES; place++) {
      assertEquals(first, commandsAt(place), "the replica at place " + place);
      assertTrue(node(place).health().isReady(), node(place).health().toString());
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
    cluster.close();
  }
}

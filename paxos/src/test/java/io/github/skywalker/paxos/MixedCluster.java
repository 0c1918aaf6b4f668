package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.AnyLibrary.AnyNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A cluster whose nodes run different versions of the library. The nodes 1 to 3 are the founders,
 * and node 4 is in the zone of node 1.
 */
final class MixedCluster implements AutoCloseable {

  private static final int NODES = 4;

  private final Path directory;
  private final List<String> addresses = new ArrayList<>();
  private final SortedMap<Integer, AnyNode> nodes = new TreeMap<>();

  /** Whether the nodes have a static group in place of a catalog. */
  boolean isStatic;

  MixedCluster(Path directory) throws IOException {
    this.directory = directory;
    for (int id = 1; id <= NODES; id++) {
      addresses.add("127.0.0.1:" + FreePorts.find());
    }
  }

  List<String> addresses() {
    return addresses;
  }

  AnyNode node(int id) {
    return nodes.get(id);
  }

  /** Returns the nodes that run. */
  Collection<AnyNode> nodes() {
    return nodes.values();
  }

  /** Starts a node, and does not wait until it has joined. */
  void start(int id, AnyLibrary library) throws IOException {
    nodes.put(
        id,
        isStatic
            ? library.startStatic(addresses, id, data(id))
            : library.start(addresses, id - 1, id, data(id)));
  }

  Path data(int id) {
    return directory.resolve("node-" + id);
  }

  void stop(int id) {
    nodes.remove(id).close();
  }

  /** Waits until all running nodes are ready and know the same placement, and no move runs. */
  void awaitSettled() {
    await(
        "a settled cluster",
        () ->
            nodes().stream().allMatch(node -> node.isReady() && node.isSettled(nodes.size()))
                && nodes().stream().map(AnyNode::placement).distinct().count() == 1);
  }

  /** Waits until each member of a group has these values in its own replica. */
  void awaitReplicas(String group, List<String> values) {
    await(
        "the values of " + group + " in all replicas",
        () ->
            nodes.get(nodes.firstKey()).members(group).stream()
                .allMatch(id -> node(id).replica(group).equals(values)));
  }

  void assertAllUse(int format) {
    nodes().forEach(node -> assertEquals(format, node.format(), node::toString));
  }

  /** Waits for a condition. A failure shows the state of all nodes. */
  void await(String what, Callable<Boolean> condition) {
    try {
      Await.slowly(120, what).until(condition);
    } catch (ConditionTimeoutException late) {
      StringBuilder state = new StringBuilder("Timeout while waiting for " + what);
      nodes()
          .forEach(node -> state.append("\n" + node + "\n  " + (isStatic ? "" : node.placement())));
      throw new AssertionError(state.toString(), late);
    }
  }

  @Override
  public void close() {
    nodes().parallelStream().forEach(AnyNode::close);
  }
}

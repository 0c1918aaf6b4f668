package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients see the attributes of all nodes. Rule S6. */
@NullMarked
@VirtualTime
final class NodeAttributesTest {
  private static final int PLACES = 7;

  private static Map<String, String> service(String address) {
    return Map.of("service", address);
  }

  private static void start(TestCluster cluster, int id, Map<String, String> attributes)
      throws IOException {
    cluster.nodeOptions = options -> with(options, attributes);
    cluster.start(id);
  }

  private static NodeOptions.Builder with(
      NodeOptions.Builder options, Map<String, String> attributes) {
    attributes.forEach(options::attribute);
    return options;
  }

  private static void awaitSeen(List<Node> nodes, int id, Map<String, String> attributes) {
    for (Node node : nodes) {
      var _ = Wait.seconds(30).until(() -> node.control().attributes(id), attributes::equals);
    }
  }

  @Test
  void theMembersAndFollowersOfAStaticGroupFindTheServiceOfTheMaster(@TempDir Path directory)
      throws IOException {
    try (TestCluster cluster = new TestCluster(directory, 3, 4)) {
      for (int id = 1; id <= 4; id++) {
        start(cluster, id, service("db" + id));
      }
      List<Node> all = IntStream.rangeClosed(1, 4).mapToObj(cluster::node).toList();
      IntStream.rangeClosed(1, 4).forEach(id -> awaitSeen(all, id, service("db" + id)));
      assertEquals(Map.of(), cluster.node(1).control().attributes(9));

      int master = cluster.master();
      cluster.stop(master);
      int successor = cluster.master();
      Node follower = cluster.node(4);
      var _ =
          Wait.seconds(30)
              .until(
                  () ->
                      LocalReplica.of(follower, 0)
                          .master()
                          .map(its -> follower.control().attributes(its.member().nodeId())),
                  seen -> seen.stream().anyMatch(service("db" + successor)::equals));
      assertEquals(
          service("db" + master), follower.control().attributes(master), "the last known ones");

      List<Node> others = all.stream().filter(node -> node.self().nodeId() != master).toList();
      Map<String, String> largest = new HashMap<>();
      "abcdefghijklmnop"
          .chars()
          .forEach(name -> largest.put(Character.toString(name), "\u20ac".repeat(21)));
      for (Map<String, String> next : List.of(largest, Map.<String, String>of())) {
        start(cluster, master, next);
        awaitSeen(others, master, next);
        cluster.stop(master);
      }
    }
  }

  @Test
  void allNodesAndClientsOfAManagedClusterFindTheServiceOfAMaster(@TempDir Path directory)
      throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, PLACES)) {
      for (int place = 0; place < PLACES; place++) {
        start(cluster, place, "db" + place);
      }
      cluster.runningNodes().forEach(node -> node.ready().join());
      var _ = cluster.awaitSettled(0, layout -> layout.nodes().size() == PLACES);
      int group = cluster.node(0).group("orders").create(ManagedCluster.TYPE, 3).join();
      try (VirtualClient client = VirtualClient.connect(cluster.address(0), cluster.address(1))) {
        assertAllSeen(cluster, client);
        int master = assertMasterSeen(cluster, client, group);

        cluster.stop(master);
        assertNotEquals(master, assertMasterSeen(cluster, client, group));
        assertAllSeen(cluster, client);

        start(cluster, master, "moved");
        cluster.node(master).ready().join();
        awaitSeen(cluster.runningNodes(), cluster.id(master), service("moved"));
        assertAllSeen(cluster, client);
      }
    }
  }

  private static void start(ManagedCluster cluster, int place, String address) throws IOException {
    cluster.groupOptions = group -> group.balanceMaster(false);
    cluster.nodeOptions = options -> with(options, service(address));
    cluster.start(place);
  }

  private static NodeInfo infoOf(Node node) {
    NodeInfo info = new NodeInfo(node.self(), node.control().attributes(node.self().nodeId()));
    assertTrue(info.attributes().containsKey("service"));
    return info;
  }

  private static void assertAllSeen(ManagedCluster cluster, VirtualClient client) {
    List<NodeInfo> all =
        cluster.runningNodes().stream()
            .map(NodeAttributesTest::infoOf)
            .sorted((one, other) -> one.member().compareTo(other.member()))
            .toList();
    all.forEach(
        each -> awaitSeen(cluster.runningNodes(), each.member().nodeId(), each.attributes()));
    var _ = Wait.seconds(30).until(() -> client.nodes().join(), all::equals);
  }

  /** Returns the place of the master. */
  private static int assertMasterSeen(ManagedCluster cluster, VirtualClient client, int group) {
    NodeInfo seen = client.handle("orders").master().join();
    int place = cluster.placeOf(seen.member().nodeId());
    assertTrue(LocalReplica.of(cluster.node(place), group).isMaster());
    assertEquals(infoOf(cluster.node(place)), seen);
    cluster
        .runningNodes()
        .forEach(node -> assertEquals(seen, node.group("orders").master().join()));
    return place;
  }

  @Test
  void aKeyHasTheMasterOfItsShard(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.groupOptions = group -> group.balanceMaster(false);
      Node node = cluster.startFirst(3).node(0);
      Shards shards = node.shards("carts");
      var _ = shards.create(ManagedCluster.TYPE, 3, 3).join();
      for (String key : List.of("a", "b", "c", "d")) {
        GroupHandle handle = shards.of(key);
        NodeInfo master = handle.master().join();
        assertEquals(node.group(handle.name()).master().join(), master);
      }
    }
  }

  @Test
  void aGroupWithoutAMasterFailsTheCall(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3)) {
      GroupHandle group = cluster.node(0).group("orders");
      assertEquals(Status.INVALID_NODE, failureOf(group));

      var _ = group.create(ManagedCluster.TYPE, 3).join();
      cluster.stop(1);
      cluster.stop(2);
      Wait.seconds(30)
          .until(() ->
              cluster.node(0).groups().stream()
                  .noneMatch(id -> LocalReplica.of(cluster.node(0), id).isMaster()));
      assertEquals(Status.TIMEOUT, failureOf(group.withTimeout(Duration.ofSeconds(1))));
    }
  }

  private static Status failureOf(GroupHandle group) {
    Exception failed = assertThrows(CompletionException.class, () -> group.master().join());
    return assertInstanceOf(NodeException.class, failed.getCause()).status();
  }
}

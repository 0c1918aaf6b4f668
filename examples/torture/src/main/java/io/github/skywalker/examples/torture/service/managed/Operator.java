package io.github.skywalker.examples.torture.service.managed;

import io.github.skywalker.api.Layout;
import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.Json;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.node.NodeClient;
import io.github.skywalker.examples.torture.node.NodeRequest;
import io.github.skywalker.examples.torture.node.NodeStatus;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Sends requests to the nodes of a managed cluster, and waits for its placement. Checks the cluster
 * id in each layout. Thread: any.
 */
public final class Operator {
  /** The time limit for the moves after a fault, on a busy machine. */
  private static final long MOVE_SECONDS = 120;

  private static final int STATUS_MILLIS = 5000;
  private static final int POLL_MILLIS = 200;

  /** Finds a reason to wait. */
  private interface Obstacle {
    /** Returns empty if there is none. */
    String find() throws IOException;
  }

  private final RunSettings settings;
  private final Addresses addresses;

  private final Map<Integer, Integer> numbers = new ConcurrentHashMap<>();
  private final Set<Integer> nodeIds = ConcurrentHashMap.newKeySet();

  /** Guarded by {@code this}. */
  private final Set<String> clusterIds = new LinkedHashSet<>();

  /**
   * Held while a group is created. A new group may have two replicas in a zone if a node seems to
   * be down.
   */
  private final Lock creation = new ReentrantLock(true);

  Operator(RunSettings settings, Addresses addresses) {
    this.settings = settings;
    this.addresses = addresses;
  }

  /* Requests. */

  /** Makes three of four requests use a client, and the others the routing of a node. */
  static NodeRequest withAnyRoute(NodeRequest request, Random random) {
    return request.withClient(random.nextInt(4) > 0);
  }

  int anyNode(Random random) {
    return 1 + random.nextInt(settings.nodes());
  }

  /**
   * Returns the text of a node's answer.
   *
   * @throws IOException if the request has failed, or its outcome is unknown
   */
  String ask(int node, NodeRequest request) throws IOException {
    try (NodeClient client =
        new NodeClient(addresses.clients(node), 10 * settings.leaseMillis() + STATUS_MILLIS)) {
      NodeAnswer answer = client.ask(request);
      if (answer.type() != Step.Type.OK) {
        throw new IOException("node " + node + ": " + answer.text());
      }
      return answer.text();
    }
  }

  /** Repeats a request on random nodes until it succeeds, and returns the text of the answer. */
  String askAny(String what, NodeRequest request) throws IOException, InterruptedException {
    StringBuilder text = new StringBuilder();
    Random random = ThreadLocalRandom.current();
    Retry.untilDone(what, () -> text.append(ask(anyNode(random), withAnyRoute(request, random))));
    return text.toString();
  }

  String read(int group, String key) throws IOException, InterruptedException {
    return askAny(
        "read " + key, NodeRequest.execute(group, new Command(OperationKind.READ, key, "", "", 0)));
  }

  /** Creates the group with a number, and returns its id. */
  int create(int number) throws IOException, InterruptedException {
    creation.lockInterruptibly();
    try {
      return Integer.parseInt(
          askAny("create group " + number, NodeRequest.of(NodeRequest.Verb.CREATE, number)));
    } finally {
      creation.unlock();
    }
  }

  /**
   * Waits until all nodes have joined, and creates the groups that the clients of the history use.
   */
  void createGroupsOfHistory() throws IOException, InterruptedException {
    awaitOnlyRunningNodes();
    for (int number = 0; number < settings.groups(); number++) {
      numbers.put(create(number), number);
    }
    askAny("create the shards", NodeRequest.of(NodeRequest.Verb.CREATE, NodeRequest.SHARDS));
  }

  /** Returns the number of a group of the history, and the id of any other group. */
  int numberOf(int id) {
    return numbers.getOrDefault(id, id);
  }

  /** Begins or ends the drain of a node. */
  public void setDraining(int node, boolean drains) throws IOException, InterruptedException {
    NodeRequest request =
        NodeRequest.of(drains ? NodeRequest.Verb.DRAIN : NodeRequest.Verb.UNDRAIN, 0);
    Retry.untilDone((drains ? "drain" : "undrain") + " node " + node, () -> ask(node, request));
  }

  /* The state of the cluster. */

  NodeStatus status(int node, int answerMillis) throws IOException {
    return NodeClient.status(addresses.clients(node), NodeRequest.Verb.STATUS, answerMillis);
  }

  Layout layout(int node) throws IOException {
    Layout layout =
        Json.GSON.fromJson(ask(node, NodeRequest.of(NodeRequest.Verb.LAYOUT, 0)), Layout.class);
    checkClusterId(node, layout.clusterId());
    layout.nodes().forEach(host -> nodeIds.add(host.member().nodeId()));
    return layout;
  }

  private synchronized void checkClusterId(int node, String id) {
    if (!id.isEmpty() && clusterIds.add(id) && clusterIds.size() > 1) {
      throw new BrokenCluster(
          "node " + node + " belongs to a second cluster; the ids are " + clusterIds);
    }
  }

  synchronized String summary() {
    return nodeIds.size() + " nodes have joined the cluster " + String.join(" and ", clusterIds);
  }

  private List<Integer> allNodes() {
    return IntStream.rangeClosed(1, settings.nodes()).boxed().toList();
  }

  private List<NodeStatus> statuses() throws IOException {
    List<NodeStatus> all = new ArrayList<>();
    for (int node : allNodes()) {
      all.add(status(node, STATUS_MILLIS));
    }
    return all;
  }

  /** Returns the first flaw in the layouts of some nodes; empty if there is none. */
  private String flaw(List<Integer> nodes, Function<Layout, String> check) throws IOException {
    for (int node : nodes) {
      String flaw = check.apply(layout(node));
      if (!flaw.isEmpty()) {
        return "according to node " + node + ", " + flaw;
      }
    }
    return "";
  }

  /** Describes why the placement is not final; empty if it is. */
  String flawOfPlacement() throws IOException {
    List<NodeStatus> statuses = statuses();
    return flaw(allNodes(), layout -> PlacementCheck.flaw(layout, statuses));
  }

  /* Waiting. Each method throws BrokenCluster if the time limit passes. */

  /**
   * Waits until all nodes have joined, and the catalog has forgotten the nodes with emptied disks.
   */
  public void awaitOnlyRunningNodes() throws InterruptedException {
    await(
        "the catalog does not hold exactly the running nodes",
        () -> {
          List<NodeStatus> statuses = statuses();
          return flaw(allNodes(), layout -> PlacementCheck.flawOfNodes(layout, statuses));
        });
  }

  /** Waits until the given nodes, which may be down, have no replica that another node can take. */
  public void awaitEmpty(List<Integer> nodes) throws InterruptedException {
    Set<String> hosts =
        nodes.stream().map(node -> addresses.member(node).host()).collect(Collectors.toSet());
    List<Integer> others = allNodes().stream().filter(node -> !nodes.contains(node)).toList();
    await(
        "the replicas have not left the nodes " + nodes,
        () -> flaw(others, layout -> PlacementCheck.flawOfEmptied(layout, hosts)));
  }

  /** Waits until the placement is final, and runs a fault before another group is created. */
  public void whenPlaced(Retry.Attempt fault) throws IOException, InterruptedException {
    creation.lockInterruptibly();
    try {
      await("the placement has not converged", this::flawOfPlacement);
      fault.run();
    } finally {
      creation.unlock();
    }
  }

  private void await(String error, Obstacle obstacle) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(MOVE_SECONDS);
    while (true) {
      String why;
      try {
        why = obstacle.find();
      } catch (IOException unanswered) {
        why = unanswered.toString();
      }
      if (why.isEmpty()) {
        return;
      }
      if (System.nanoTime() > deadline) {
        throw new BrokenCluster("after " + MOVE_SECONDS + " s " + error + ": " + why);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}

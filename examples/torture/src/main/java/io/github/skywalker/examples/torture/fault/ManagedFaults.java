package io.github.skywalker.examples.torture.fault;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.service.managed.ManagedService;
import io.github.skywalker.examples.torture.service.managed.Operator;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/**
 * The faults that only a managed cluster has. A disk is emptied only while every group has a
 * majority without it. The caller starts the killed nodes again.
 */
final class ManagedFaults {
  private static final int MAX_MILLIS_BEFORE_KILL = 500;

  private final Cluster cluster;
  private final Operator operator;
  private final NodeRecovery recovery;
  private final Random random;

  ManagedFaults(Cluster cluster, Operator operator, NodeRecovery recovery, Random random) {
    this.cluster = cluster;
    this.operator = operator;
    this.recovery = recovery;
    this.random = random;
  }

  /** Returns the nodes of a random zone. */
  List<Integer> anyZone() {
    int zone = ManagedService.zoneOf(cluster.anyNode(random));
    return cluster.nodes().stream().filter(node -> ManagedService.zoneOf(node) == zone).toList();
  }

  void loseZone() throws IOException, InterruptedException {
    List<Integer> zone = anyZone();
    operator.whenPlaced(() -> recovery.kill(zone));
    operator.awaitEmpty(zone);
  }

  void emptyDisk() throws IOException, InterruptedException {
    operator.awaitOnlyRunningNodes();
    empty(List.of(cluster.anyNode(random)));
  }

  void emptyZone() throws IOException, InterruptedException {
    operator.whenPlaced(() -> empty(anyZone()));
  }

  /** The empty nodes must join the cluster, although they could found another one. */
  void emptyJoinNodes() throws IOException, InterruptedException {
    List<Integer> nodes = ManagedService.joinNodes();
    operator.awaitOnlyRunningNodes();
    for (int node : nodes) {
      operator.setDraining(node, true);
    }
    operator.awaitEmpty(nodes);
    empty(nodes);
    recovery.restart(nodes);
    operator.awaitOnlyRunningNodes();
  }

  void drain() throws IOException, InterruptedException {
    int node = cluster.anyNode(random);
    operator.setDraining(node, true);
    if (random.nextBoolean()) {
      List<Integer> victim = List.of(cluster.anyNode(random));
      Thread.sleep(random.nextInt(MAX_MILLIS_BEFORE_KILL));
      recovery.kill(victim);
      recovery.restart(victim);
    }
    operator.awaitEmpty(List.of(node));
    operator.setDraining(node, false);
  }

  private void empty(List<Integer> nodes) throws IOException, InterruptedException {
    recovery.kill(nodes);
    for (int node : nodes) {
      cluster.emptyDisk(node);
    }
  }
}

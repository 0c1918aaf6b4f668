package io.github.skywalker.examples.torture.fault;

import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.FaultyDisk;
import io.github.skywalker.examples.torture.cluster.MembershipClient;
import io.github.skywalker.examples.torture.cluster.NodeProcess;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.service.ledger.LedgerService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Restarts and replaces nodes as an operator would, and ends faults. */
public final class NodeRecovery {

  /** The time limit for a membership change, and for a new node to catch up. */
  private static final int REPLACE_MILLIS = 120_000;

  private static final int POLL_MILLIS = 200;

  /** A node may find damage only after its first restart. */
  private static final int RESTARTS_BEFORE_REPLACEMENT = 2;

  private final Cluster cluster;
  private final MembershipClient membership;
  private final Results results;
  private final Random random;

  /** The nodes with damaged files that have given up once, and were started again. */
  private final Set<Integer> retried = new HashSet<>();

  /** The nodes with damage outside their databases and tables. Only they may need an empty disk. */
  private final Set<Integer> mayBeLost = new HashSet<>();

  public NodeRecovery(Cluster cluster, MembershipClient membership, Results results, long seed) {
    this.cluster = cluster;
    this.membership = membership;
    this.results = results;
    this.random = new Random(seed);
  }

  /**
   * Starts a node without waiting for it. With a probability of one third, half of its unsynced
   * writes survive the next kill.
   */
  public void start(int node) throws IOException, InterruptedException {
    cluster.start(node, random.nextInt(3) == 0 ? 50 : 0);
  }

  /**
   * Starts those of the given nodes that are not running, and waits until all of them are ready. A
   * node with damaged files is replaced if it refuses to start, or gives up for the second time.
   */
  public void restart(Iterable<Integer> nodes) throws IOException, InterruptedException {
    cluster.reportUnexpectedExits();
    for (int node : nodes) {
      if (!cluster.process(node).isAlive() && (!refusesDamage(node) || retried.add(node))) {
        start(node);
      }
    }
    List<Integer> lost = new ArrayList<>();
    for (int node : nodes) {
      if (!awaitStart(node) && refusesDamage(node)) {
        lost.add(node);
      }
    }
    for (int node : lost) {
      replace(node);
    }
  }

  private boolean refusesDamage(int node) {
    return cluster.incidents.hasRefused(node) && cluster.incidents.hasDamagedFiles(node);
  }

  /** Returns whether a node has become ready. Otherwise its process has exited and was judged. */
  boolean awaitStart(int node) throws IOException, InterruptedException {
    NodeProcess process = cluster.process(node);
    if (process.awaitReady(Cluster.START_MILLIS)) {
      return true;
    }
    if (process.isAlive()) {
      results.wrong(process + " neither starts nor exits in time: " + process.lastLines());
      process.logThreads();
      kill(List.of(node));
    }
    cluster.reportUnexpectedExits();
    cluster.incidents.checkCrashes(node);
    return false;
  }

  /**
   * Replaces a node for good by a new one with a new id and an empty disk. Waits until the new node
   * has caught up, because the next fault may take the files of another node.
   */
  void replace(int node) throws IOException, InterruptedException {
    if (cluster.nodes().size() < 3) {
      return;
    }
    if (cluster.service instanceof LedgerService) {
      emptyDisk(node);
      awaitRepairs();
      return;
    }
    int fresh = cluster.make();
    start(fresh);
    restart(List.of(fresh));
    String why = membership.change(node, fresh, REPLACE_MILLIS);
    if (!why.isEmpty()) {
      results.note("node " + node + " is not completely replaced by " + fresh + ": " + why);
    }
    cluster.removeNode(node);
    if (!membership.awaitCaughtUp(fresh, REPLACE_MILLIS)) {
      results.wrong("the new node " + fresh + " has not caught up");
    }
  }

  /** Records damage that a node need not repair by itself. */
  void allowLoss(int node) {
    mayBeLost.add(node);
  }

  /** Replaces a node of a managed cluster by a new one at the same address. */
  private void emptyDisk(int node) throws IOException, InterruptedException {
    if (!mayBeLost.remove(node)) {
      throw new BrokenCluster(
          "node "
              + node
              + " does not recover, although its log is intact: "
              + cluster.process(node).lastLines());
    }
    results.note("node " + node + " gets an empty disk");
    kill(List.of(node));
    cluster.emptyDisk(node);
    retried.remove(node);
    start(node);
    restart(List.of(node));
  }

  /**
   * Waits until all replicas of the ledger work. Its servers keep running when a tenant halts, so
   * this restarts them, and replaces them if that does not help. Does nothing for other services.
   */
  public void awaitRepairs() throws IOException, InterruptedException {
    if (!(cluster.service instanceof LedgerService ledger)) {
      return;
    }
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REPLACE_MILLIS);
    Map<Integer, Integer> halts = new HashMap<>();
    for (String why = ledger.weakness(); !why.isEmpty(); why = ledger.weakness()) {
      if (System.nanoTime() > end) {
        throw new BrokenCluster("the replicas are not repaired in time: " + why);
      }
      for (int node : nodesWithHalts()) {
        if (halts.merge(node, 1, Integer::sum) > RESTARTS_BEFORE_REPLACEMENT) {
          emptyDisk(node);
        } else {
          cluster.stop(node);
        }
      }
      restart(cluster.nodes());
      Thread.sleep(POLL_MILLIS);
    }
  }

  private List<Integer> nodesWithHalts() {
    return membership.statuses().entrySet().stream()
        .filter(status -> status.getValue().stream().anyMatch(group -> !group.halted().isEmpty()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Restarts every node on which a group has halted. Half of these nodes are stopped normally, the
   * others are killed.
   */
  public void restartHalted() throws IOException, InterruptedException {
    for (int node : nodesWithHalts()) {
      if (random.nextBoolean()) {
        cluster.stop(node);
      } else {
        kill(List.of(node));
      }
    }
    restart(cluster.nodes());
  }

  /** Kills nodes with SIGKILL, as close together as possible. */
  void kill(List<Integer> nodes) throws IOException, InterruptedException {
    nodes.forEach(node -> cluster.process(node).kill());
    for (int node : nodes) {
      cluster.process(node).awaitEnd();
    }
    cluster.reportUnexpectedExits();
  }

  /** Ends all faults, and restarts all nodes that are down or have halted groups. */
  public void heal() throws IOException, InterruptedException {
    cluster.reportUnexpectedExits();
    cluster.proxy.clear();
    for (int node : cluster.nodes()) {
      cluster.control(node).ifPresent(FaultyDisk.Control::heal);
      if (cluster.memoryDisk(node).isPresent()) {
        cluster.memoryDisk(node).get().free();
      }
      cluster.process(node).signal("CONT");
    }
    restart(cluster.nodes());
    restartHalted();
    awaitRepairs();
  }
}

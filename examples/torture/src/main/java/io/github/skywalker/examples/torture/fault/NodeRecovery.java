package io.github.skywalker.examples.torture.fault;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.FaultyDisk;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.MembershipClient;
import io.github.skywalker.examples.torture.cluster.NodeProcess;
import io.github.skywalker.examples.torture.cluster.Results;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Restarts and replaces nodes as an operator would, and ends faults. */
public final class NodeRecovery {

  /** The time limit for a membership change, and for a new node to catch up. */
  private static final int REPLACE_MILLIS = 120_000;

  private final Cluster cluster;
  private final MembershipClient membership;
  private final Results results;
  private final Random random;

  /** The nodes with damaged files that have given up once, and were started again. */
  private final Set<Integer> retried = new HashSet<>();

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

  /**
   * Restarts every node on which a group has halted. Half of these nodes are stopped normally, the
   * others are killed.
   */
  public void restartHalted() throws IOException, InterruptedException {
    for (Map.Entry<Integer, List<GroupStatus>> status : membership.statuses().entrySet()) {
      if (status.getValue().stream().anyMatch(group -> !group.halted().isEmpty())) {
        if (random.nextBoolean()) {
          cluster.stop(status.getKey());
        } else {
          kill(List.of(status.getKey()));
        }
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
  }
}

package io.github.skywalker.examples.torture.fault;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.service.ledger.LedgerService;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/**
 * Restarts the nodes of the ledger as its manual says: one at a time, and each with a close.
 *
 * <p>A node must be stoppable within 120 s, and all tenants must then execute commands without it.
 * The rollout leads from release 1.0 to 2.1.
 */
public record LedgerRestarts(Cluster cluster, LedgerService ledger, NodeRecovery recovery) {

  /** Restarts some nodes with their present releases. */
  void inTurn(List<Integer> nodes) throws IOException, InterruptedException {
    for (int node : nodes) {
      stop(node);
      recovery.start(node);
    }
    awaitAll();
  }

  /**
   * Gives all full nodes the new release. The first one returns to the old release once. Faults
   * happen while the releases differ, and while the last node starts.
   */
  public void rollOut(FaultInjector injector, PrintStream out)
      throws IOException, InterruptedException {
    upgrade(1, out);
    awaitAll();
    injector.causeAny();
    out.println("node 1 returns to the old release");
    stop(1);
    ledger.releases().rollBack(1);
    recovery.start(1);
    for (int node = 1; node <= ledger.fullNodes(); node++) {
      upgrade(node, out);
    }
    injector.causeAny();
    recovery.heal();
  }

  private void upgrade(int node, PrintStream out) throws IOException, InterruptedException {
    out.println("node " + node + " gets the new release");
    stop(node);
    ledger.releases().upgrade(node);
    recovery.start(node);
  }

  /** Stops a node when the cluster allows it. The other nodes must then serve all tenants. */
  private void stop(int node) throws IOException, InterruptedException {
    awaitAll();
    ledger.awaitStoppable(node);
    cluster.stop(node);
    ledger.requireService("without node " + node);
  }

  private void awaitAll() throws IOException, InterruptedException {
    recovery.restart(cluster.nodes());
    recovery.awaitRepairs();
  }
}

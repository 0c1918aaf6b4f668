package io.github.skywalker.examples.torture.node;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Asks a node continuously whether it is master, and prints a {@link MasterReport} if it is.
 *
 * <p>A node of a static cluster is asked a thousand times per second, and a managed one a hundred
 * times.
 */
final class MasterWatch {

  private static final int PERIOD_MILLIS = 1;

  /** A managed cluster has more processes, which share the processors. */
  private static final int MANAGED_PERIOD_MILLIS = 10;

  private static final int PRINT_MILLIS = 50;

  private final Node node;
  private final int periodMillis;
  private final PrintStream out;
  private final Map<Integer, MasterReport> unprinted = new HashMap<>();

  MasterWatch(Node node, boolean isManaged, PrintStream out) {
    this.node = node;
    this.periodMillis = isManaged ? MANAGED_PERIOD_MILLIS : PERIOD_MILLIS;
    this.out = out;
  }

  /** Runs until the thread is interrupted. */
  void run() {
    try {
      for (int round = 1; ; round++) {
        for (int group : node.groups()) {
          try {
            ask(group);
          } catch (NodeException failed) {
            // This status tells that the group has just left the node.
            if (failed.status() != Status.INVALID_NODE) {
              throw failed;
            }
          }
        }
        if (round % (PRINT_MILLIS / periodMillis) == 0) {
          unprinted.values().forEach(report -> out.println(NodeOutput.masterReport(report)));
          unprinted.clear();
        }
        Thread.sleep(periodMillis);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Records a report if the node is master of the group. Reads the master before and after {@code
   * isMaster}, so that the result belongs to one version of the mastership.
   */
  private void ask(int group) {
    Optional<Master> master = LocalReplica.of(node, group).master();
    long before = System.nanoTime();
    boolean isMaster = LocalReplica.of(node, group).isMaster();
    long after = System.nanoTime();
    if (!isMaster || master.isEmpty() || !master.equals(LocalReplica.of(node, group).master())) {
      return;
    }
    MasterReport report =
        new MasterReport(node.self().nodeId(), group, master.get().version(), after, before);
    MasterReport known = unprinted.get(group);
    if (known != null && known.version() != report.version()) {
      out.println(NodeOutput.masterReport(known));
      known = null;
    }
    unprinted.put(group, known == null ? report : known.with(report));
  }
}

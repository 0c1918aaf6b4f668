package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.proto.StartRecord;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the processes that nodes admit under one node id. The data directory of an admitted
 * process must know the start that the same node admitted before. Its log must reach the last batch
 * that an earlier process reported to that node.
 */
final class AdmittedStarts {

  /**
   * The id and data directory of a node that admits others, and the id of the node that it admits.
   */
  private record Pair(String by, int node) {}

  /** The network of one process, and the id of a node that has sent it heartbeats. */
  private record Report(SimNetwork to, int node) {}

  private final Judge judge;
  private final Map<Pair, StartRecord> admitted = new HashMap<>();

  private final Map<Report, Long> reported = new HashMap<>();

  AdmittedStarts(Judge judge) {
    this.judge = judge;
  }

  /**
   * Notes up to which batch a node has reported its log as synced. A late message does not count
   * before the receiver has admitted that node, because it names no start.
   */
  void reported(SimNetwork to, int node, long batch) {
    if (batch > 0) {
      reported.replace(new Report(to, node), batch);
    }
  }

  /** Forgets the reports to a process that has ended. */
  void closed(SimNetwork network) {
    reported.keySet().removeIf(report -> report.to() == network);
  }

  /** Returns the last batch that a node has reported to this process, or 0. */
  long reportedTo(SimNetwork by, int node) {
    return reported.getOrDefault(new Report(by, node), 0L);
  }

  /**
   * Checks a process that a node has admitted.
   *
   * @param start the start record that the process sent
   * @param reported the result of {@link #reportedTo} when the process asked to be admitted
   */
  void admitted(SimNetwork by, int node, StartRecord start, long reported) {
    this.reported.putIfAbsent(new Report(by, node), 0L);

    Pair pair = new Pair(by.id() + by.dataId(), node);
    StartRecord before = admitted.put(pair, start);
    if (before == null || before.getId() == start.getId()) {
      return;
    }
    if (!start.getEarlierList().contains(before.getId())) {
      judge.fail(
          "each start knows the earlier ones",
          "node %d admits a process of node %d whose directory lacks the start admitted before",
          by.id(),
          node);
    } else if (start.getRecoveredBatch() < reported) {
      judge.fail(
          "each start knows the earlier ones",
          "node %d admits a process of node %d whose log ends at %d, before batch %d",
          by.id(),
          node,
          start.getRecoveredBatch(),
          reported);
    }
  }
}

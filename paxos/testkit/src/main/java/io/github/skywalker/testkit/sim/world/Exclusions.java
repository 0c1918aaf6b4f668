package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.proto.RefusalKind;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that a process halts all of its groups, and gives the right reason, after another node has
 * excluded it.
 */
public final class Exclusions {

  /** A part of the halt reason, for each kind of refusal that excludes a process. */
  private static final Map<RefusalKind, String> REASONS =
      Map.of(
          RefusalKind.OTHER_DIRECTORY, "with another data directory",
          RefusalKind.LATER_START, "knows a later start of node",
          RefusalKind.LOG_TOO_SHORT, "ends before a batch that node",
          RefusalKind.SECOND_PROCESS, "another running process of node");

  private final Judge judge;
  private final Figures figures;
  private final Map<SimProcess, RefusalKind> excluded = new HashMap<>();

  Exclusions(Judge judge, Figures figures) {
    this.judge = judge;
    this.figures = figures;
  }

  /**
   * Notes that another node has refused a process. If the refusal excludes the process, checks some
   * time later that it has halted.
   */
  void refused(SimProcess process, RefusalKind kind) {
    if (!REASONS.containsKey(kind) || excluded.putIfAbsent(process, kind) != null) {
      return;
    }
    figures.count("processes excluded: " + kind);
    Set<Integer> haltedBefore = new TreeSet<>(process.api().groups());
    haltedBefore.removeIf(group ->
        LocalReplica.of(process.api(), group).report().phase() != GroupReport.Phase.HALTED);
    long delay = process.host().swarm().leaseNanos;
    // Two timers follow each other, because the process may be paused when the first one expires.
    process.after(delay, () -> process.after(delay, () -> check(process, kind, haltedBefore)));
  }

  /** Returns whether a process was told that it is excluded. */
  public boolean isExcluded(SimProcess process) {
    return excluded.containsKey(process);
  }

  /** Returns whether a process was excluded, and a message gives the reason. */
  public boolean isReason(SimProcess process, String message) {
    // A node stores the exclusion of an empty directory for its later processes.
    RefusalKind kind =
        excluded.getOrDefault(
            process, process.host().mustNotVote() ? RefusalKind.OTHER_DIRECTORY : null);
    return kind != null && message.contains(String.valueOf(REASONS.get(kind)));
  }

  private void check(SimProcess process, RefusalKind kind, Set<Integer> haltedBefore) {
    if (!process.isOpen()) {
      return;
    }
    Node node = process.api();
    for (int group : node.groups()) {
      GroupReport report = LocalReplica.of(node, group).report();
      String reason = report.haltReason().orElse("");
      boolean isExplained = haltedBefore.contains(group) || reason.contains(REASONS.get(kind));
      if (report.phase() != GroupReport.Phase.HALTED || !isExplained) {
        judge.fail(
            "an excluded process halts",
            "node %d was refused with %s, and group %d is %s there: %s",
            process.host().id(),
            kind,
            group,
            report.phase(),
            reason);
      }
    }
  }
}

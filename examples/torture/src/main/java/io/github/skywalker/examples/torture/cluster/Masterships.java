package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.examples.torture.node.MasterReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the {@link MasterReport}s of all nodes, and checks that no two nodes were master of a
 * group at the same time. Thread: any.
 *
 * <p>The versions of masterships increase, and a mastership never returns after the next one has
 * begun. Therefore two nodes were master at the same time exactly if one reports an earlier
 * mastership after another node has reported a later one.
 */
public final class Masterships {

  private final Map<Integer, TreeMap<Long, MasterReport>> reports = new HashMap<>();
  private final List<String> wrong = new ArrayList<>();

  public synchronized void add(MasterReport report) {
    TreeMap<Long, MasterReport> ofGroup =
        reports.computeIfAbsent(report.group(), unknown -> new TreeMap<>());
    MasterReport known = ofGroup.get(report.version());
    if (known != null && known.node() != report.node()) {
      wrong.add(
          "group "
              + report.group()
              + ": nodes "
              + known.node()
              + " and "
              + report.node()
              + " both report mastership "
              + report.version()
              + " as their own");
      return;
    }
    ofGroup.put(report.version(), known == null ? report : known.with(report));
  }

  /** Returns the number of masterships. */
  public synchronized int count() {
    return reports.values().stream().mapToInt(Map::size).sum();
  }

  /** Returns a sentence for each time that two nodes were master at once. */
  public synchronized List<String> overlaps() {
    List<String> found = new ArrayList<>(wrong);
    reports.forEach((group, byVersion) -> {
      MasterReport earliestLater = null;
      for (MasterReport report : byVersion.descendingMap().values()) {
        if (earliestLater != null && earliestLater.earliestNanos() < report.latestNanos()) {
          found.add(
              "group "
                  + group
                  + ": node "
                  + report.node()
                  + " was master with version "
                  + report.version()
                  + ", "
                  + (report.latestNanos() - earliestLater.earliestNanos()) / 1000
                  + " us after node "
                  + earliestLater.node()
                  + " was master with the later version "
                  + earliestLater.version());
        }
        if (earliestLater == null || report.earliestNanos() < earliestLater.earliestNanos()) {
          earliestLater = report;
        }
      }
    });
    return found;
  }
}

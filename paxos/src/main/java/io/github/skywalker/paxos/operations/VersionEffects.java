package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/** The parts of the table {@link Operations} that concern the versions of machines. */
final class VersionEffects {

  private VersionEffects() {}

  /** Returns a row for each machine in the groups of a node. */
  static List<Row> versions(Node node, Request request) {
    IntPredicate isWanted = selection(node, request);
    IntFunction<List<Row>> read = group -> isWanted.test(group) ? rowsOf(node, group) : List.of();
    return Effects.ofEachGroup(node, read).stream().flatMap(List::stream).toList();
  }

  /** Selects the named group, or all groups except the catalog. */
  private static IntPredicate selection(Node node, Request request) {
    if (request.argument(Parameter.ANY_GROUP).isPresent()) {
      return Set.copyOf(request.groupsOf(node))::contains;
    }
    boolean isManaged = LayoutRows.of(node).isPresent();
    return group -> !isManaged || group != Catalog.GROUP;
  }

  /** Whether all nodes have answered, at least one has a group, and none has refused. */
  static boolean isSuccess(Report report) {
    return !report.results().isEmpty() && report.all(Operation::isOk);
  }

  /** Explains a failure without rows. */
  static String complaint(Request request, List<Row> rows) {
    return rows.isEmpty() ? "No node that has answered has such a group.\n" : "";
  }

  private static List<Row> rowsOf(Node node, int group) {
    int self = node.self().nodeId();
    return node.control().versions(group).stream()
        .map(machine ->
            new Row()
                .with("group", group)
                .with("machine", machine.machineId())
                .with("node", self)
                .with("nodeVersion", machine.nodeVersions().getOrDefault(self, 0))
                .with("groupVersion", machine.groupVersion())
                .with("obstacle", machine.obstacle())
                .with("conversion", machine.conversion()))
        .toList();
  }

  /**
   * Raises the versions in the groups of which a node is a member. Each member does so, because no
   * single node has all groups.
   */
  static CompletableFuture<List<Row>> raise(Node node, Request request) {
    int self = node.self().nodeId();
    List<Integer> groups = new ArrayList<>();
    IntPredicate isWanted = selection(node, request);
    for (GroupReport report : Effects.reports(node)) {
      if (isWanted.test(report.group()) && report.membership().contains(self)) {
        groups.add(report.group());
      }
    }
    return Effects.onThisNode(node, groups, node.control()::raiseVersions);
  }
}

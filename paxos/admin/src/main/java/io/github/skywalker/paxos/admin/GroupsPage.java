package io.github.skywalker.paxos.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.NodeReport.GroupState;
import io.github.skywalker.paxos.operations.LayoutRows;
import io.github.skywalker.paxos.operations.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Describes some groups as one node knows them, for the page. Thread: any. */
record GroupsPage(Node node) {

  /** The most nodes with problems that are asked for the lags of their machines. */
  private static final int MAX_ASKED = 5;

  private static final GroupSelection WITH_PROBLEMS =
      new GroupSelection("", 0, ClusterControl.MAX_SHOWN_GROUPS);

  /**
   * Answers a request with the parameters node, search and first. If only other nodes have a group
   * that matches, one of them answers.
   *
   * @param troubled the nodes that report problems. Their machines can lag behind their logs, which
   *     heartbeats do not show.
   */
  CompletableFuture<Response> answer(Parameters given, List<Integer> troubled) {
    GroupSelection selection =
        new GroupSelection(given.text("search"), given.number("first"), Routes.PAGE);
    List<CompletableFuture<Optional<NodeReport>>> others =
        troubled.stream()
            .limit(MAX_ASKED)
            .map(id -> node.control().report(id, WITH_PROBLEMS))
            // The overview reports a node that has stopped to answer.
            .map(report -> report.handle((found, _) -> Optional.ofNullable(found)))
            .toList();
    return node.control()
        .report(given.number("node"), selection)
        .thenCompose(report -> orElsewhere(report, selection))
        .thenCombine(
            CompletableFuture.allOf(others.toArray(CompletableFuture<?>[]::new)),
            (report, _) ->
                json(report, others.stream().flatMap(each -> each.join().stream()).toList()))
        .exceptionally(failure -> Map.of("refusal", Request.reason(ClusterWatch.cause(failure))))
        .thenApply(Response::json);
  }

  private CompletableFuture<NodeReport> orElsewhere(NodeReport report, GroupSelection selection) {
    if (report.foundGroups() > 0 || selection.search().isBlank()) {
      return completedFuture(report);
    }
    return LayoutRows.of(node).stream()
        .flatMap(rows -> rows.find(selection.search(), false))
        .flatMap(group -> group.replicas().stream())
        .filter(Layout.Replica::isVoting)
        .findFirst()
        .map(replica -> node.control().report(replica.nodeId(), selection))
        .orElseGet(() -> completedFuture(report));
  }

  private Map<String, Object> json(NodeReport report, List<NodeReport> others) {
    int source = report.node().nodeId();
    return Map.of(
        "node",
        source,
        "found",
        report.foundGroups(),
        "page",
        Routes.PAGE,
        "groups",
        report.shownGroups().stream().map(each -> json(each, source, others)).toList());
  }

  private Map<String, Object> json(GroupState group, int source, List<NodeReport> others) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("group", group.group());
    LayoutRows.catalogOf(node)
        .flatMap(catalog -> catalog.nameOf(group.group()))
        .ifPresent(name -> json.put("groupName", name.isEmpty() ? "(catalog)" : name));
    json.put("master", group.master());
    json.put("members", group.members());
    json.put("chosenUpTo", group.chosenUpTo());
    json.put("lag", group.lag());
    json.put("lags", lags(group, source, others));
    json.put("pending", group.pendingProposals());
    json.put("checkpoint", group.checkpointInstance());
    json.put("problem", group.problem());
    return json;
  }

  /** Returns the lag of each member, by its id. */
  private Map<String, Long> lags(GroupState group, int source, List<NodeReport> others) {
    Map<String, Long> lags = new LinkedHashMap<>();
    group.members().forEach(id -> lags.put(id.toString(), node.control().lag(group.group(), id)));
    lags.merge(Integer.toString(source), group.lag(), Math::max);
    for (NodeReport other : others) {
      other.shownGroups().stream()
          .filter(same -> same.group() == group.group())
          .forEach(
              same -> lags.merge(Integer.toString(other.node().nodeId()), same.lag(), Math::max));
    }
    return lags;
  }
}

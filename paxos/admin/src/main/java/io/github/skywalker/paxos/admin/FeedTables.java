package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.FeedStatistics;
import io.github.skywalker.api.FeedStatistics.Backlog;
import io.github.skywalker.api.FeedStatistics.Lag;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.NodeReport;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The tables of the page for named consumers and unanswered messages. */
final class FeedTables {
  private FeedTables() {}

  /** Returns the worst entry that any node reports for each name. */
  static Map<String, Object> json(List<NodeReport> reports, @Nullable Layout layout) {
    List<FeedStatistics> nodes =
        reports.stream().map(report -> report.statistics().feeds()).toList();
    // Sums would count each replica, so the page has none.
    FeedStatistics merged =
        new FeedStatistics(
            0,
            0,
            0,
            nodes.stream().flatMap(node -> node.consumers().stream()).toList(),
            nodes.stream().flatMap(node -> node.targets().stream()).toList());
    return Map.of(
        "consumers",
            merged.consumers().stream()
                .limit(FeedStatistics.MAX_REPORTED)
                .map(lag -> json(lag, layout))
                .toList(),
        "targets",
            merged.targets().stream()
                .limit(FeedStatistics.MAX_REPORTED)
                .map(backlog -> json(backlog, layout))
                .toList());
  }

  private static Map<String, Object> json(Lag lag, @Nullable Layout layout) {
    return Map.of(
        "name",
        lag.consumer(),
        "group",
        name(lag.group(), layout),
        "count",
        lag.events(),
        "deleted",
        lag.deleted());
  }

  private static Map<String, Object> json(Backlog backlog, @Nullable Layout layout) {
    return Map.of(
        "name",
        backlog.target(),
        "group",
        name(backlog.group(), layout),
        "count",
        backlog.messages());
  }

  private static String name(int id, @Nullable Layout layout) {
    List<Layout.Group> groups = layout == null ? List.of() : layout.groups();
    return groups.stream()
        .filter(group -> group.id() == id)
        .map(Layout.Group::name)
        .findAny()
        .orElse(Integer.toString(id));
  }
}

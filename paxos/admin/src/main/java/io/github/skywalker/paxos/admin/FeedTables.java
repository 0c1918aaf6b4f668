package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.FeedStatistics;
import io.github.skywalker.api.FeedStatistics.Backlog;
import io.github.skywalker.api.FeedStatistics.Lag;
import io.github.skywalker.api.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The tables of the page for named consumers and unanswered messages. */
final class FeedTables {
  private FeedTables() {}

  /** Returns the worst entry that any node reports for each name. */
  static Map<String, Object> json(List<NodeReport> reports, @Nullable Catalog catalog) {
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
                .map(lag -> json(lag, catalog))
                .toList(),
        "targets",
            merged.targets().stream()
                .limit(FeedStatistics.MAX_REPORTED)
                .map(backlog -> json(backlog, catalog))
                .toList());
  }

  private static Map<String, Object> json(Lag lag, @Nullable Catalog catalog) {
    String group = name(lag.group(), catalog);
    return Map.of(
        "name", lag.consumer(), "group", group, "count", lag.events(), "deleted", lag.deleted());
  }

  private static Map<String, Object> json(Backlog backlog, @Nullable Catalog catalog) {
    String group = name(backlog.group(), catalog);
    return Map.of("name", backlog.target(), "group", group, "count", backlog.messages());
  }

  private static String name(int id, @Nullable Catalog catalog) {
    return Optional.ofNullable(catalog)
        .flatMap(known -> known.nameOf(id))
        .orElse(Integer.toString(id));
  }
}

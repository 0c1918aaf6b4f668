package io.github.skywalker.paxos.operations;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The progress of a node that catches up or is drained, for a front end that waits for it. The
 * texts are for people, and may change. Thread: any.
 */
public final class NodeProgress {

  private NodeProgress() {}

  /**
   * Returns a number that grows as long as a node executes instances or fetches a checkpoint.
   *
   * @param report its rows of {@code report}
   */
  public static long amount(List<Row> report) {
    return report.stream()
        .mapToLong(row -> row.number("appliedUpTo") + row.number("fetchedBytes"))
        .sum();
  }

  /** Describes in one line how far a node has caught up, from its rows of {@code report}. */
  public static String catchingUp(int node, List<Row> report) {
    long applied = report.stream().mapToLong(row -> row.number("appliedUpTo")).sum();
    return "node "
        + report.stream().findAny().map(row -> RowLabels.cell(row, "node")).orElse("" + node)
        + " is catching up: "
        + applied
        + " instances applied in "
        + report.size()
        + " groups"
        + report.stream()
            .filter(row -> row.has("fetchingFrom"))
            .map(row -> "; group " + RowLabels.word(row, "group") + " " + Views.fetching(row))
            .collect(Collectors.joining());
  }

  /**
   * Describes in one line how far a node is drained.
   *
   * @param node its row of {@code zones}
   * @param moves the rows of {@code moves}
   */
  public static String draining(Row node, List<Row> moves) {
    List<Row> own = moves.stream().filter(move -> move.is("from", node.text("node"))).toList();
    return "replicas left: "
        + node.text("replicas")
        + ", moving: "
        + own.size()
        + own.stream()
            .min(Comparator.comparingLong(move -> move.number("percent")))
            .map(move -> "; slowest: " + LayoutViews.name(move) + ", " + LayoutViews.progress(move))
            .orElse("")
        + node.all("obstacle").stream()
            .map(obstacle -> "; " + obstacle)
            .collect(Collectors.joining());
  }
}

package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Status;
import java.util.List;
import java.util.function.Predicate;

/**
 * The result of an operation on one node or on several.
 *
 * @param rows the rows of all nodes that have answered
 * @param missing a sentence for each node that has not
 */
public record Report(List<Row> rows, List<String> missing) {

  /** Creates the report of an operation on one node. */
  public static Report of(List<Row> rows) {
    return new Report(rows, List.of());
  }

  /** Returns the rows without those that only hold a note. */
  public List<Row> results() {
    return rows.stream().filter(row -> !row.has("note")).toList();
  }

  /** Returns the sentences that concern the result as a whole. */
  public List<String> notes() {
    return rows.stream().flatMap(row -> row.all("note").stream()).toList();
  }

  /** Whether any row has a status. */
  public boolean has(Status status) {
    return rows.stream().anyMatch(row -> row.is("status", status));
  }

  /** Whether all nodes have answered, and all rows meet a condition. */
  boolean all(Predicate<Row> condition) {
    return missing.isEmpty() && results().stream().allMatch(condition);
  }
}

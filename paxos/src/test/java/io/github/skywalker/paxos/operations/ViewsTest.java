package io.github.skywalker.paxos.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The tables that operations print. */
final class ViewsTest {
  private static List<String> lines(Row... rows) {
    return Views.withProblems(List.of(rows), "node").lines().skip(1).map(String::strip).toList();
  }

  @Test
  void managedNodesAreOrderedByAddressAndStaticNodesById() {
    assertEquals(
        List.of("db9:1", "db10:1"),
        lines(
            new Row().with("node", 1).with("nodeAddress", "db10:1"),
            new Row().with("node", 2).with("nodeAddress", "db9:1")));
    assertEquals(List.of("9", "10"), lines(new Row().with("node", 10), new Row().with("node", 9)));
  }
}

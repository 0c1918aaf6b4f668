package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LabelsTest {

  private record Known(Map<Integer, String> groups, Map<Integer, String> nodes) implements Labels {
    @Override
    public String group(int id) {
      return groups.get(id);
    }

    @Override
    public String node(int id) {
      return nodes.get(id);
    }
  }

  private static final Labels LABELS =
      new Known(
          Map.of(7, "converted", 1_000_000, "", 1_000_001, "a", 1_000_002, "b c"),
          Map.of(2, "db2:7001", 726_112_296, "db1:7001"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Group 1000001: node 726112296 waits.   | Group "a": node db1:7001 waits.
          group 1000000                          | group (catalog)
          groups 3, 1000001-1000002: halted      | groups 3, "a", "b c": halted
          groups 1000002-1000900 wait            | groups "b c", 1000003, 1000004, 1000005, 1000006 and 894 more wait
          the groups [1000001, 1000002]          | the groups ["a", "b c"]
          the nodes [2, 726112296]               | the nodes [2, db1:7001]
          run "resolve-dispute 1000001 726112296" | run "resolve-dispute a db1:7001"
          """)
  void numbersBecomeLabels(String text, String labeled) {
    assertEquals(labeled, LABELS.in(text));
    assertEquals(labeled, LABELS.in(labeled));
  }

  @Test
  void otherNumbersStay() {
    for (String text :
        List.of(
            "instance 1000001, 1000002 bytes",
            "group 7 on node 2",
            "group 1000009 on node 726112297",
            "node 726112296=db1:7001",
            "/data/726112296/group 1000001/state",
            "group 10000010000000000000 and groups 1000002-1000001",
            "see \"failed-command 1000002\"")) {
      assertEquals(text, LABELS.in(text));
    }
  }

  @Test
  void theMessageOfAnExceptionStaysAsItIsAndCanBeHidden() {
    String quoted = ExceptionText.quote(new Error("group 1000001 has a secret"));

    String text = LABELS.in("group 1000001: " + quoted + " on node 726112296");

    assertEquals("group \"a\": " + quoted + " on node db1:7001", text);
    assertFalse(ExceptionText.withoutMessages(text).contains("secret"));
  }

  @Test
  void onlyNumbersThatTheClusterHasChosenAndKnowsHaveLabels() {
    assertEquals(
        List.of("7", "(catalog)", "\"b c\"", "1000009"),
        Stream.of(7, 1_000_000, 1_000_002, 1_000_009).map(LABELS::ofGroup).toList());
    assertEquals(
        List.of("2", "db1:7001", "726112297"),
        LABELS.ofNodes(List.of(2, 726_112_296, 726_112_297)));
  }
}

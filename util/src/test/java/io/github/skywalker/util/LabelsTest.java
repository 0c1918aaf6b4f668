package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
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
    assertEquals(labeled, Labeling.apply(LABELS, text));
    assertEquals(labeled, Labeling.apply(LABELS, labeled));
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
            "see \"failed-command 1000002\"",
            "at 09:05, 007 bytes")) {
      assertEquals(text, Labeling.apply(LABELS, text));
    }
  }

  @Test
  void theMessageOfAnExceptionStaysAsItIsAndCanBeHidden() {
    String quoted = ExceptionText.quote(new Error("group 1000001 has a secret"));

    String text = Labeling.apply(LABELS, "group 1000001: " + quoted + " on node 726112296");

    assertEquals("group \"a\": " + quoted + " on node db1:7001", text);
    assertFalse(ExceptionText.withoutMessages(text).contains("secret"));
  }

  @Test
  void aSubjectNamesTheFirstGroups() {
    assertEquals("group \"a\"", LABELS.ofGroups(List.of(1_000_001)));
    assertEquals("groups 7, (catalog)", LABELS.ofGroups(List.of(7, 1_000_000)));
    assertTrue(
        LABELS
            .ofGroups(IntStream.range(1_000_001, 1_000_101).boxed().toList())
            .endsWith(", 1000010 and 90 more"));
    assertNull(LABELS.ofGroups(List.of(7, 1_000_009)));
    assertNull(LABELS.ofGroups(List.of()));
  }

  @Test
  void aLongListNeedsNoStack() {
    String text = "groups 1000001" + ", 1000001".repeat(50_000);

    assertEquals(text.replace("1000001", "\"a\""), Labeling.apply(LABELS, text));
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

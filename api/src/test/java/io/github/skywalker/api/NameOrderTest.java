package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NameOrderTest {
  private static void assertAscending(List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      for (int j = 0; j < names.size(); j++) {
        int order = Layout.NAME_ORDER.compare(names.get(i), names.get(j));
        assertEquals(
            Integer.compare(i, j), Integer.signum(order), names.get(i) + ", " + names.get(j));
      }
    }
  }

  @Test
  void numbersInNamesAreOrderedByTheirValues() {
    assertAscending(
        List.of("", "a", "a-1", "a-1-of-9", "a-1x", "a-2", "a-10", "a-19", "a-100", "a-b", "b"));
  }

  /** The catalog keeps its names in a sorted set, which needs a total order. */
  @Test
  void theOrderIsTotal() {
    List<String> names = new ArrayList<>(List.of(""));
    for (int i = 0; names.get(i).length() < 4; i++) {
      for (char next : "-01a".toCharArray()) {
        names.add(names.get(i) + next);
      }
    }
    names.sort(Layout.NAME_ORDER);

    assertAscending(names);
  }
}

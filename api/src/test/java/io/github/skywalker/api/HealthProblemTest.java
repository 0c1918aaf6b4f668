package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the text of a {@link Health.Problem}. */
final class HealthProblemTest {

  private static String text(Set<Integer> groups) {
    return Health.Problem.of(new TreeSet<>(groups), "halted").toString();
  }

  @Test
  void consecutiveGroupsAreARange() {
    assertEquals("group 7: halted", text(Set.of(7)));
    assertEquals("groups 0-2, 5, 7-8: halted", text(Set.of(0, 1, 2, 5, 7, 8)));
  }

  @Test
  void onlyTheFirstOfManySeparateGroupsAreNamed() {
    Set<Integer> even = IntStream.range(0, 1_000).mapToObj(i -> 2 * i).collect(Collectors.toSet());
    String first =
        IntStream.range(0, 20).mapToObj(i -> "" + 2 * i).collect(Collectors.joining(", "));
    assertEquals("groups " + first + " and 980 more: halted", text(even));
  }
}

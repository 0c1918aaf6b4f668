package io.github.skywalker.paxos.managed.couriers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Steps of 100 bytes, in a budget for eight of them. Rule O11. */
final class DeliveryBudgetTest {
  private static final int BYTES = 100;

  private final DeliveryBudget budget = new DeliveryBudget(8 * BYTES);
  private final List<String> begun = new ArrayList<>();

  /** Submits a step for each letter. Capital letters are repetitions. */
  private void submit(String targets) {
    for (int i = 0; i < targets.length(); i++) {
      char letter = targets.charAt(i);
      String target = String.valueOf(letter);
      budget.submit(
          target,
          Character.isUpperCase(letter),
          () -> {
            begun.add(target);
            return BYTES;
          });
    }
  }

  private void assertBegun(String targets) {
    assertEquals(targets, String.join("", begun));
    begun.clear();
  }

  @Test
  void oneTargetHasAQuarter() {
    submit("aaaab");
    assertBegun("aab");
    budget.ended("a", BYTES, false);
    assertBegun("a");
  }

  @Test
  void theTargetsTakeTurnsInAFullBudget() {
    submit("aabbccddeeeff");
    assertBegun("aabbccdd");
    for (String target : List.of("a", "a", "b", "b", "c")) {
      budget.ended(target, BYTES, false);
    }
    assertBegun("efef");
  }

  @Test
  void theRepetitionsOfAllTargetsHaveAQuarterTogether() {
    submit("ABCDEFGHIJx");
    assertBegun("ABx");
    budget.ended("A", BYTES, true);
    assertBegun("C");
  }

  @Test
  void theOtherStepsOfATargetFollowItsLastResult() {
    submit("Abbbb");
    assertBegun("Abb");
    budget.ended("b", BYTES, true);
    assertBegun("");
    budget.ended("b", BYTES, false);
    assertBegun("bb");
  }

  @Test
  void aStepWithoutWorkUsesNothing() {
    for (int i = 0; i < 20; i++) {
      budget.submit("a", true, () -> 0);
    }
    submit("AAaa");
    assertBegun("AAaa");
  }
}

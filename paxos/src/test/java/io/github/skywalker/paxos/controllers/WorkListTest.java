package io.github.skywalker.paxos.controllers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class WorkListTest {
  private final Set<Integer> withWork = new HashSet<>();
  private final List<Integer> missed = new ArrayList<>();
  private final ChangedGroups changes =
      new ChangedGroups(
          new ChangedGroups.Observer() {
            @Override
            public void missed(String list, int group) {
              missed.add(group);
            }
          });
  private final WorkList list =
      changes.newList("test", () -> new TreeSet<>(List.of(1, 2, 3)), withWork::contains);

  @Test
  void aChangedGroupStaysUntilItsWorkIsDone() {
    withWork.add(2);
    changes.publish(2);
    changes.publish(3);
    assertEquals(Set.of(2), list.nextRound());
    assertEquals(Set.of(2), list.nextRound());
    withWork.clear();
    assertEquals(Set.of(), list.nextRound());
    assertEquals(List.of(), missed);
  }

  @Test
  void theAuditReportsAndListsWorkThatWasNotPublished() {
    withWork.add(2);
    assertEquals(Set.of(), list.nextRound());
    assertEquals(Set.of(2), list.nextRound());
    assertEquals(List.of(2), missed);
  }
}

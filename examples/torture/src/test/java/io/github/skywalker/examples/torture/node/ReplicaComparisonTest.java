package io.github.skywalker.examples.torture.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.github.skywalker.examples.torture.service.LibraryService;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaComparisonTest {
  private static NodeStatus node(int id, int group, long digest, long state) {
    return new NodeStatus(
        id,
        List.of(
            new NodeStatus.Group(
                group,
                0,
                List.of(),
                1,
                false,
                9,
                9,
                0,
                "",
                new KeyValueMachine.Digest(9, 9, digest),
                state)),
        0,
        0,
        0,
        0,
        0,
        0);
  }

  @Test
  void onlyReplicasOfTheSameGroupAreCompared() {
    assertEquals(
        "",
        LibraryService.difference(List.of(node(1, 7, 0, 0), node(2, 8, 1, 1), node(3, 8, 1, 1))));
    assertNotEquals(
        "",
        LibraryService.difference(List.of(node(1, 7, 0, 0), node(2, 8, 1, 1), node(3, 8, 2, 1))));
    assertNotEquals(
        "",
        LibraryService.difference(List.of(node(1, 7, 0, 0), node(2, 8, 1, 1), node(3, 8, 1, 2))));
  }
}

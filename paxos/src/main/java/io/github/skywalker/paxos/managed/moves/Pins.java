package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Times the pins of manual moves, while this node leads the catalog. A new master begins to count
 * again. Rule G19.
 *
 * <p>Thread: management loop.
 */
final class Pins {
  private final long pinNanos;
  private Map<CatalogMove, Long> deadlines = Map.of();

  Pins(Duration time) {
    this.pinNanos = time.toNanos();
  }

  void clear() {
    deadlines = Map.of();
  }

  /** Notes the pins whose moves have ended, and returns those whose time is over. */
  List<CatalogMove> update(List<CatalogGroup> groups, long now) {
    Map<CatalogMove, Long> present = new HashMap<>();
    List<CatalogMove> over = new ArrayList<>();
    for (CatalogGroup group : groups) {
      if (group.hasPin() && !group.getPin().equals(group.getMove())) {
        long deadline = deadlines.getOrDefault(group.getPin(), now + pinNanos);
        present.put(group.getPin(), deadline);
        if (deadline - now <= 0) {
          over.add(group.getPin());
        }
      }
    }
    deadlines = present;
    return over;
  }

  boolean isDue(long now) {
    return deadlines.values().stream().anyMatch(deadline -> deadline - now <= 0);
  }
}

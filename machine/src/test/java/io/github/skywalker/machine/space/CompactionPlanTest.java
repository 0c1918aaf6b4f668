package io.github.skywalker.machine.space;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.machine.space.CompactionPlan.Activity;
import io.github.skywalker.machine.space.CompactionPlan.Demand;
import io.github.skywalker.machine.space.CompactionPlan.Permit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The permits of two databases on a volume with 40 MiB of free space. Rule C14. */
final class CompactionPlanTest {

  private static final long MIB = 1 << 20;
  private static final int CHECKS_PER_SECOND = 1_000 / CompactionPlan.CHECK_MILLIS;

  private final CompactionPlan<String> plan = new CompactionPlan<>();
  private final Map<String, Demand> demands = new LinkedHashMap<>();

  private void demand(String database, long obsoleteMebibytes, long compactionMebibytes) {
    demands.put(
        database,
        new Demand(
            Activity.DUE, 50 * MIB, obsoleteMebibytes * MIB, compactionMebibytes * MIB, 45 * MIB));
  }

  private List<Permit> after(int checks) {
    Map<String, CompactionPlan.Allowance> last = Map.of();
    for (int i = 0; i < checks; i++) {
      last = plan.divide(demands.size(), demands, 40 * MIB);
    }
    return List.of(last.get("a").permit(), last.get("b").permit());
  }

  @Test
  void compactionsThatDoNotFitTogetherTakeTurns() {
    demand("a", 0, 8);
    demand("b", 0, 8);
    assertEquals(List.of(Permit.GRANTED, Permit.AFTER_OTHERS), after(1));
    assertEquals(List.of(Permit.AFTER_OTHERS, Permit.GRANTED), after(CHECKS_PER_SECOND));
  }

  @Test
  void tablesThatNoCheckpointReleasesHoldUpOnlyTheirOwnDatabase() {
    demand("a", 30, 1);
    demand("b", 1, 1);
    List<Permit> none = List.of(Permit.AFTER_CHECKPOINTS, Permit.AFTER_CHECKPOINTS);
    assertEquals(none, after(9 * CHECKS_PER_SECOND));
    assertEquals(List.of(Permit.AFTER_CHECKPOINTS, Permit.GRANTED), after(2 * CHECKS_PER_SECOND));

    demand("b", 20, 1);
    assertEquals(none, after(1));
    demand("b", 0, 1);
    assertEquals(List.of(Permit.AFTER_CHECKPOINTS, Permit.GRANTED), after(1));
  }

  @Test
  void machinesDoNotGetTheSpaceOfAnArrivingCheckpoint() {
    MachineShare share = new MachineShare();
    Object node = new Object();
    share.withhold(node, 30);
    assertEquals(70, share.within(100));
    share.withhold(node, 0);
    assertEquals(100, share.within(100));
  }
}

package io.github.skywalker.paxos.protocol.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.protocol.heartbeats.FullDisks.Space;
import io.github.skywalker.paxos.protocol.space.GroupUsage.Freeable;
import io.github.skywalker.paxos.protocol.space.Order.Action;
import io.github.skywalker.paxos.protocol.space.VolumePlan.Fit;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A volume of 1,000 MiB with a reserve of 100 MiB. All sizes are in MiB. Rules C13 to C18. */
final class VolumePlanTest {

  private static final long MIB = 1 << 20;

  private final VolumePlan plan = new VolumePlan(100 * MIB);

  private static GroupUsage group(int id, long state, long events, Freeable freeable) {
    long all = (state + events) * MIB;
    return new GroupUsage(
        id,
        new GroupUsage.Checkpoints(1, all, all, events * MIB, 0, 0, false, false),
        new GroupUsage.Machines(false, 0, 0, 0),
        freeable,
        events * MIB,
        false,
        true);
  }

  private static Freeable unheld(long events) {
    return new Freeable(0, events * MIB, false);
  }

  private Division divide(int second, boolean logLacksSpace, long arriving, GroupUsage... groups) {
    long nanos = Duration.ofSeconds(second).toNanos();
    return plan.divide(
        new Demands(
            nanos,
            true,
            logLacksSpace,
            Set.of(),
            arriving * MIB,
            false,
            UsageSums.of(List.of(groups)),
            List.of(groups)));
  }

  private List<Order> review(long free, GroupUsage... groups) {
    divide(0, false, 0, groups);
    Measurement disk = new Measurement(1_000 * MIB, free * MIB, 20 * MIB, 0, true);
    plan.measured(disk);
    return plan.review(disk, List.of(groups));
  }

  @Test
  void theLargestFeedsGiveUpEventsUntilASecondReserveIsFree() {
    List<Order> orders =
        review(
            110,
            group(1, 0, 40, unheld(40)),
            group(2, 0, 200, unheld(120)),
            group(3, 0, 80, unheld(80)));
    assertEquals(
        List.of(
            new Order(2, Action.TRIM_EVENTS, 140 * MIB),
            new Order(3, Action.TRIM_EVENTS, 50 * MIB)),
        orders);
  }

  @Test
  void eventsThatCanGiveWayPreventARefusalAndHeldOnesDoNot() {
    for (int i = 0; i < 3; i++) {
      review(70, group(1, 0, 300, unheld(300)));
      assertFalse(plan.isFull());
    }
    review(70, group(1, 0, 300, unheld(0)), group(2, 10, 0, unheld(0)));
    review(70, group(1, 0, 300, unheld(0)), group(2, 10, 0, unheld(0)));
    assertTrue(plan.isFull());
    assertEquals(
        "state 10 MiB, events 300 MiB (300 MiB held by consumers), log 20 MiB, other files 600 MiB,"
            + " free 70 MiB; the largest group is 1, 300 MiB",
        plan.contents());
  }

  @Test
  void aStateThatIsKeptForAnInspectionGivesWayOnlyToAShortage() {
    GroupUsage repaired = group(1, 10, 0, new Freeable(0, 0, true));
    assertEquals(List.of(), review(210, repaired));
    assertEquals(List.of(new Order(1, Action.DROP_SUSPECT, 0)), review(190, repaired));
  }

  @Test
  void theReserveIsLentIfAllGroupsThatHoldTheLogNeedItBeforeTheirCheckpoints() {
    GroupUsage waiting =
        new GroupUsage(
            1,
            new GroupUsage.Checkpoints(1, 0, 0, 0, 0, 0, false, true),
            new GroupUsage.Machines(true, 0, 0, 0),
            Freeable.UNKNOWN,
            0,
            false,
            true);
    List<GroupUsage> groups = List.of(waiting, group(2, 10, 0, unheld(0)));

    assertTrue(lends(Set.of(1), groups));
    assertFalse(lends(Set.of(1, 2), groups), "group 2 can free space by itself");
    assertFalse(lends(Set.of(), groups), "no checkpoint would free space");
  }

  private boolean lends(Set<Integer> toClean, List<GroupUsage> groups) {
    return plan.divide(new Demands(0, true, true, toClean, 0, false, UsageSums.of(groups), groups))
        .lendsReserve();
  }

  @Test
  void theLogLeavesTheSpaceOfAnArrivingCheckpoint() {
    assertEquals(0, divide(0, false, 0).keptBytes());
    assertEquals(350 * MIB, divide(0, false, 300).keptBytes());
  }

  @Test
  void aStuckNodeAsksForOneStateAtATimeAndThenStopsCausingRefusals() {
    GroupUsage[] groups = {group(1, 400, 0, unheld(0)), group(2, 400, 0, unheld(0))};
    review(30, groups);
    assertEquals(List.of(), divide(0, true, 0, groups).orders());
    assertEquals(
        List.of(new Order(1, Action.ASK_FOR_STATE, 0)), divide(5, true, 0, groups).orders());
    assertEquals(
        List.of(new Order(2, Action.ASK_FOR_STATE, 0)), divide(6, true, 0, groups).orders());
    assertEquals(List.of(), divide(7, true, 0, groups).orders());
    assertEquals(Space.FULL, plan.space());

    divide(30, true, 0, groups);
    assertEquals(Space.TIGHT, plan.space());
    divide(31, false, 0, groups);
    assertEquals(Space.FULL, plan.space());
  }

  @ParameterizedTest
  @CsvSource({
    // free, arriving, lacked, total, present
    "500, 0, 400, 400, 300, BESIDE_STATE",
    "500, 1, 400, 400, 300, LATER",
    "200, 0, 100, 700, 600, BESIDE_STATE",
    "60, 0, 50, 50, 800, BESIDE_STATE",
    "300, 0, 500, 500, 500, IN_PLACE_OF_STATE",
    "300, 0, 701, 701, 500, NOWHERE"
  })
  void aStateIsDeletedFirstOnlyIfThatMakesRoom(
      long free, long arriving, long lacked, long total, long present, Fit expected) {
    assertEquals(expected, VolumePlan.fit(100, free, arriving, lacked, total, present, present));
  }
}

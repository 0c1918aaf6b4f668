package io.github.skywalker.paxos.managed.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.MovePosition;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.util.Labels;
import java.time.Duration;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** The time of a move counts from its last progress. */
final class MoveTimeoutsTest {

  private static final long TIMEOUT = 10;
  private static final int GROUP = 7;
  private static final CatalogMove MOVE =
      CatalogMove.newBuilder().setGroup(GROUP).setFrom(1).setTo(2).build();

  /** Returns when a move that begins at time 0 is overdue; 1,000 if it is not by then. */
  private static long overdueAt(LongFunction<MovePosition> positionAt) {
    CatalogGroup.Builder group = CatalogGroup.newBuilder().setId(GROUP).addMembers(1).setMove(MOVE);
    CatalogState state = new CatalogState(1, CatalogImage.newBuilder().addGroups(group).build());
    MoveTimeouts timeouts = new MoveTimeouts(Duration.ofNanos(TIMEOUT), Labels.NONE);
    long now = -1;
    while (now < 1_000 && !timeouts.isOverdue(MOVE)) {
      MovePosition position = positionAt.apply(++now);
      timeouts.noteProgress(state, row -> position, now);
      timeouts.update(state, now);
    }
    return now;
  }

  @Test
  void aTargetThatDoesNothingHasItsTime() {
    assertEquals(TIMEOUT, overdueAt(now -> new MovePosition(0, false, 0, 500)));
  }

  @Test
  void aTransferExtendsTheTimeUntilItStalls() {
    assertEquals(
        50 + TIMEOUT, overdueAt(now -> new MovePosition(Math.min(now, 50), false, 0, 500)));
  }

  @Test
  void aTransferThatBeginsAgainAndAgainIsNoProgress() {
    assertEquals(4 + TIMEOUT, overdueAt(now -> new MovePosition(now % 5, false, 0, 500)));
  }

  @Test
  void theLagAfterATransferIsNotComparedWithTheOneBefore() {
    assertEquals(
        150 + TIMEOUT,
        overdueAt(now ->
            now <= 50
                ? new MovePosition(now, false, 1, 5 + 2 * now)
                : new MovePosition(0, false, Math.min(now - 45, 105), 105)));
  }

  @Test
  void learningExtendsTheTimeOnlyUntilTheTargetHasCaughtUp() {
    assertEquals(
        50 + TIMEOUT,
        overdueAt(now -> new MovePosition(0, false, Math.min(2 * now, 50 + now), 50 + now)));
  }

  @Test
  void aTargetThatFallsFurtherBehindMakesNoProgress() {
    assertEquals(1 + TIMEOUT, overdueAt(now -> new MovePosition(0, false, now, 50 + 2 * now)));
  }

  @Test
  void aLoadExtendsTheTimeUntilItEnds() {
    long end = 3 * TIMEOUT;
    assertEquals(end + TIMEOUT, overdueAt(now -> new MovePosition(0, now <= end, 0, 500)));
  }

  @Test
  void aLoadThatHangsHasTenTimesTheTime() {
    assertEquals(10 * TIMEOUT, overdueAt(now -> new MovePosition(0, true, 0, 500)));
  }
}

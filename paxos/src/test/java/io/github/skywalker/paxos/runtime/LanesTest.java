package io.github.skywalker.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.StillLoop;
import io.github.skywalker.paxos.VirtualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Runs in virtual time. A task blocks by running the rest of its scenario itself. */
class LanesTest {

  private static final int MAX_SPARES = 30;

  private final VirtualLoop timers = new VirtualLoop();
  private final StillLoop home = new StillLoop();
  private final List<StillLoop> spares = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();
  private final Lanes lanes =
      new Lanes(
          "test",
          home,
          new Lanes.Limits(Duration.ofMillis(100), Duration.ofMillis(2), MAX_SPARES),
          new Lanes.Surroundings(timers, timers, this::newSpare));
  private final Lanes.Lane slow = lanes.newLane();
  private final Lanes.Lane other = lanes.newLane();

  private StillLoop newSpare(String name) {
    spares.add(new StillLoop());
    return spares.get(spares.size() - 1);
  }

  private void add(Lanes.Lane lane, String... names) {
    for (String name : names) {
      lane.execute(() -> ran.add(name));
    }
  }

  @Test
  void lanesTakeTurnsAndNeedNoSpareLoop() {
    add(slow, "a1", "a2", "a3");
    add(other, "b1");
    CompletableFuture<Void> idle = lanes.idle();
    timers.advanceMillis(500);
    assertFalse(idle.isDone());

    home.runAll();

    assertEquals(List.of("a1", "b1", "a2", "a3"), ran);
    assertEquals(List.of(), spares);
    assertTrue(idle.isDone());
  }

  @Test
  void shortTasksShareATurnUntilItsTimeIsOver() {
    for (String name : List.of("a1", "a2", "a3", "a4", "a5")) {
      slow.execute(() -> {
        ran.add(name);
        timers.advanceMillis(1);
      });
    }
    add(other, "b1", "b2");

    home.runAll();

    assertEquals(List.of("a1", "a2", "b1", "a3", "a4", "b2", "a5"), ran);
  }

  @Test
  void aSpareLoopRunsTheOtherLanesUntilTheHomeLoopIsFree() {
    slow.execute(() -> {
      add(slow, "a2");
      add(other, "b1");
      timers.advanceMillis(99);
      assertEquals(List.of(), spares);
      timers.advanceMillis(1);
      add(other, "b2");
      spares.get(0).runAll();
      ran.add("a1");
    });
    home.runAll();
    add(other, "b3");
    home.runAll();

    assertEquals(List.of("b1", "b2", "a1", "a2", "b3"), ran);
    assertEquals(2, lanes.loops().size());
    timers.advanceMillis(Lanes.SPARE_TIME.toMillis());
    assertEquals(List.of(home), lanes.loops());
  }

  @Test
  void manyBlockedLanesArePassedQuickly() {
    blockLanes(MAX_SPARES, () -> ran.add("never all blocked"));
    other.execute(() -> ran.add("after " + timers.nanos() / 1_000_000 + " ms"));

    home.run();

    assertEquals("after 158 ms", ran.get(0));
  }

  @Test
  void theSpareLoopsAreBounded() {
    blockLanes(10 * MAX_SPARES, () -> ran.add("all blocked"));

    home.run();

    assertEquals(List.of("all blocked"), ran);
    assertEquals(MAX_SPARES, spares.size());
  }

  /** Each task blocks until a further spare loop has had a turn, or for a second. */
  private void blockLanes(int count, Runnable withoutSpare) {
    for (int i = 0; i < count; i++) {
      lanes
          .newLane()
          .execute(() -> {
            int before = spares.size();
            for (int millis = 0; millis < 1000 && spares.size() == before; millis++) {
              timers.advanceMillis(1);
            }
            if (spares.size() == before) {
              withoutSpare.run();
            } else {
              spares.get(before).run();
            }
          });
    }
  }

  @Test
  void anOvertakenTaskIsAwaitedSeparately() {
    slow.execute(() -> {
      add(slow, "a2");
      lanes.overtake(0);
      spares.get(0).runAll();
      assertTrue(lanes.idle().isDone());
      assertFalse(slow.overtaken().isDone());
      ran.add("a1");
    });
    home.runAll();
    add(slow, "a3");
    home.runAll();

    assertEquals(List.of("a2", "a1", "a3"), ran);
    assertTrue(slow.overtaken().isDone());
  }

  @Test
  void aTaskThatThrowsEndsItsTurn() {
    slow.execute(() -> {
      throw new IllegalStateException("told to fail");
    });
    add(slow, "a2");

    assertThrows(IllegalStateException.class, home::run);
    home.runAll();

    assertEquals(List.of("a2"), ran);
  }
}

package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class OnDemandLoopTest {

  private static final long DAY_NANOS = Duration.ofDays(1).toNanos();

  private final RunLoop loop = new OnDemandLoop("on-demand", Clock.SYSTEM, Duration.ofMillis(1));

  private Thread threadOfTask() {
    return CompletableFuture.supplyAsync(Thread::currentThread, loop).join();
  }

  @Test
  void theThreadEndsWithoutWorkAndAnotherOneRunsTheNextTask() throws InterruptedException {
    RunLoop.Timer timer = loop.at(Clock.SYSTEM.nanos() + DAY_NANOS, () -> {});
    Thread first = threadOfTask();
    timer.cancel();
    first.join();

    assertNotSame(first, threadOfTask());
  }

  @Test
  void aTimerRunsInTheLoopAtItsTimeAlsoAfterTheIdleTime() {
    long due = Clock.SYSTEM.nanos() + Duration.ofMillis(20).toNanos();
    CompletableFuture<Boolean> isRight = new CompletableFuture<>();
    loop.at(due, () -> isRight.complete(loop.inLoop() && Clock.SYSTEM.nanos() - due >= 0));

    assertTrue(isRight.join());
    assertFalse(loop.inLoop());
  }

  @Test
  void closeRunsTheEarlierTasksInOrderAndDropsTimersAndLaterTasks() {
    List<String> ran = new CopyOnWriteArrayList<>();
    loop.at(Clock.SYSTEM.nanos() + DAY_NANOS, () -> ran.add("timer"));
    loop.execute(() -> ran.add("first"));
    loop.execute(() -> ran.add("second"));
    loop.close();
    loop.execute(() -> ran.add("later"));

    assertEquals(List.of("first", "second"), ran);
  }
}

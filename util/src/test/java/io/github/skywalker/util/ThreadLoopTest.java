package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link ThreadLoop}. */
@Tag("real-time")
final class ThreadLoopTest {

  private final ThreadLoop loop = new ThreadLoop("loop", Clock.SYSTEM);

  @AfterEach
  void end() {
    loop.close();
  }

  @Test
  void gatheredTasksRunWhenTheLoopIsWoken() throws Exception {
    for (int i = 0; i < 10_000; i++) {
      CompletableFuture<Void> last = new CompletableFuture<>();
      loop.gather(() -> {});
      loop.gather(() -> last.complete(null));
      loop.wake();
      last.get(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void firstTasksRunBeforeTasksThatWait() throws Exception {
    List<Integer> ran = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> last = new CompletableFuture<>();
    loop.execute( // Adds all tasks before the loop can run any.
        () -> {
          loop.execute(() -> ran.add(3));
          loop.execute(() -> last.complete(null));
          loop.executeFirst(() -> ran.add(1));
          loop.executeFirst(() -> ran.add(2));
        });
    last.get(10, TimeUnit.SECONDS);
    assertEquals(List.of(1, 2, 3), ran);
    CompletableFuture<Void> alone = new CompletableFuture<>();
    loop.executeFirst(() -> alone.complete(null));
    alone.get(10, TimeUnit.SECONDS);
  }

  @Test
  void anInterruptOfOneTaskDoesNotAffectTheNextOne() throws Exception {
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    loop.execute(() -> Thread.currentThread().interrupt());
    loop.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
    assertFalse(interrupted.get(10, TimeUnit.SECONDS));
  }

  /** An interrupted thread does not park, so the loop would use the processor all the time. */
  @Test
  void anIdleThreadThatIsInterruptedParksAgain() throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    loop.execute(() -> thread.complete(Thread.currentThread()));
    thread.get(10, TimeUnit.SECONDS).interrupt();
    while (thread.join().isInterrupted()) {
      LockSupport.parkNanos(1_000_000);
      assertFalse(Thread.interrupted(), "the loop has not cleared the interrupt in time");
    }
  }

  private void repeatAtOnce(AtomicBoolean isOver) {
    if (!isOver.get()) {
      loop.at(Clock.SYSTEM.nanos(), () -> repeatAtOnce(isOver));
    }
  }

  @Test
  void timersThatAreAlwaysDueDoNotHoldUpOtherWork() throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> hasBegun = new CompletableFuture<>();
    CompletableFuture<Void> other = new CompletableFuture<>();
    loop.at(
        Clock.SYSTEM.nanos(),
        () -> {
          repeatAtOnce(isOver);
          hasBegun.complete(null);
        });
    hasBegun.get(30, TimeUnit.SECONDS);
    try {
      loop.execute(() -> other.complete(null));
      other.get(30, TimeUnit.SECONDS);
    } finally {
      isOver.set(true);
    }
  }

  @Test
  void aFirstTimerOvertakesTheOtherDueOnes() throws Exception {
    CompletableFuture<String> first = new CompletableFuture<>();
    loop.execute(() -> {
      long now = Clock.SYSTEM.nanos();
      loop.at(now - 2, () -> first.complete("usual"));
      loop.atFirst(now - 1, () -> first.complete("first"));
    });
    assertEquals("first", first.get(30, TimeUnit.SECONDS));
  }
}

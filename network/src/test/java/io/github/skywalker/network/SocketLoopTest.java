package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link SocketLoop}. */
@Tag("real-time")
class SocketLoopTest {

  private static final long MILLIS = 1_000_000;

  private final SocketLoop loop = new SocketLoop("a loop under test", Clock.SYSTEM);
  private final List<Integer> ran = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    loop.close();
  }

  private void awaitTasks() throws Exception {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> done.complete(null));
    done.get(30, TimeUnit.SECONDS);
  }

  @Test
  void tasksRunInOrderOnTheThreadOfTheLoopEvenAfterAnException() throws Exception {
    AtomicBoolean inside = new AtomicBoolean();
    for (int i = 0; i < 100; i++) {
      int number = i;
      loop.execute(() -> {
        ran.add(number);
        inside.set(loop.inLoop());
        if (number == 50) {
          throw new IllegalStateException("thrown by the test");
        }
      });
    }
    awaitTasks();
    assertEquals(100, ran.size());
    assertEquals(ran.stream().sorted().toList(), ran);
    assertTrue(inside.get());
    assertFalse(loop.inLoop());
  }

  @Test
  void gatheredTasksRunWhenTheLoopIsWoken() throws Exception {
    for (int i = 0; i < 10_000; i++) {
      CompletableFuture<Void> last = new CompletableFuture<>();
      loop.gather(() -> {});
      loop.gather(() -> last.complete(null));
      loop.wake();
      last.get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void timersRunAtTheirTimeUnlessTheyAreCancelled() throws Exception {
    long now = Clock.SYSTEM.nanos();
    CompletableFuture<Long> late = new CompletableFuture<>();
    loop.execute( // A task of the loop, so that no timer runs before it is cancelled.
        () -> {
          RunLoop.Timer cancelled = loop.at(now + 20 * MILLIS, () -> ran.add(1));
          loop.at(now + 40 * MILLIS, () -> late.complete(Clock.SYSTEM.nanos()));
          loop.at(now - 1, () -> ran.add(2));
          cancelled.cancel();
          cancelled.cancel();
        });
    assertTrue(late.get(30, TimeUnit.SECONDS) - (now + 40 * MILLIS) >= 0);
    assertEquals(List.of(2), ran);
  }

  @Test
  void firstTasksRunBeforeTasksThatWait() throws Exception {
    CompletableFuture<Void> last = new CompletableFuture<>();
    loop.execute( // Adds all tasks before the loop can run any.
        () -> {
          loop.execute(() -> ran.add(3));
          loop.execute(() -> last.complete(null));
          loop.executeFirst(() -> ran.add(1));
          loop.executeFirst(() -> ran.add(2));
        });
    last.get(30, TimeUnit.SECONDS);
    assertEquals(List.of(1, 2, 3), ran);
    CompletableFuture<Void> alone = new CompletableFuture<>();
    loop.executeFirst(() -> alone.complete(null));
    alone.get(30, TimeUnit.SECONDS);
  }

  @Test
  void aDueTimerDoesNotWaitForManyTasks() throws Exception {
    CompletableFuture<Void> last = new CompletableFuture<>();
    loop.execute(() -> {
      loop.at(Clock.SYSTEM.nanos(), () -> ran.add(-1));
      for (int i = 0; i < 1_000; i++) {
        int number = i;
        loop.execute(() -> ran.add(number));
      }
      loop.execute(() -> last.complete(null));
    });
    last.get(30, TimeUnit.SECONDS);
    assertTrue(ran.contains(-1));
    assertTrue(ran.indexOf(-1) <= 64, "the timer ran after " + ran.indexOf(-1) + " tasks");
  }

  @Test
  void aLoopRunsItsWaitingTasksBeforeItCloses() {
    loop.at(Clock.SYSTEM.nanos() + 3_600_000 * MILLIS, () -> ran.add(1));
    for (int i = 0; i < 1_000; i++) {
      loop.execute(() -> ran.add(2));
    }
    loop.close();
    assertEquals(1_000, ran.size());
    loop.execute(() -> ran.add(3));
    loop.at(Clock.SYSTEM.nanos(), () -> ran.add(4)).cancel();
    loop.close();
    assertEquals(1_000, ran.size());
  }

  @Test
  void anEndlessSeriesOfTasksDoesNotBlockTheSockets() throws Exception {
    try (TestNode node = new TestNode.Setup(1).start();
        TestNode other = new TestNode.Setup(2).start()) {
      AtomicBoolean done = new AtomicBoolean();
      node.onLoop(new Again(node, done));
      TestNode.join(node, other);
      other.send(node, Messages.number(7));
      node.awaitReceived(1);
      done.set(true);
    }
  }

  /** A task that adds itself again until the test is done. */
  private record Again(TestNode node, AtomicBoolean done) implements Runnable {
    @Override
    public void run() {
      if (!done.get()) {
        node.onLoop(this);
      }
    }
  }

  @Test
  void aPollingLoopUsesItsProcessorWhileIdleAndStillRunsTimersAndCloses() throws Exception {
    SocketLoop polling =
        new SocketLoop("polling", Clock.SYSTEM, Duration.ofMinutes(1), guest -> true);
    try {
      CompletableFuture<Thread> timer = new CompletableFuture<>();
      polling.at(Clock.SYSTEM.nanos() + 1_000_000, () -> timer.complete(Thread.currentThread()));
      long thread = timer.get(30, TimeUnit.SECONDS).threadId();
      ThreadMXBean threads = ManagementFactory.getThreadMXBean();
      long before = threads.getThreadCpuTime(thread);

      Awaitility.await()
          .atMost(Duration.ofSeconds(50))
          .until(() -> threads.getThreadCpuTime(thread) - before > 3_000_000);
    } finally {
      assertTrue(polling.close(TimeUnit.SECONDS.toNanos(30)));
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

package io.github.skywalker.util;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests loops that share their threads. */
@Tag("extended")
@Tag("real-time")
class SharedLoopsTest {

  private static final int LOOPS = 3;

  private final List<TaskLoop> loops = SharedLoops.start("shared-test", LOOPS);
  private final TaskLoop first = loops.get(0);
  private final TaskLoop second = loops.get(1);
  private final TaskLoop last = loops.get(2);

  @AfterEach
  void close() {
    loops.forEach(TaskLoop::close);
    assertEquals(0, sharedThreads().count());
  }

  private static Stream<Thread> sharedThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("shared-test"));
  }

  private static void await(CountDownLatch latch) {
    try {
      assertTrue(latch.await(30, SECONDS), "not in time");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void eachLoopRunsOneTaskAtATimeAndKeepsTheOrderOfEachCaller() throws Exception {
    int tasks = 20_000;
    CountDownLatch done = new CountDownLatch(LOOPS * LOOPS * tasks);
    AtomicInteger faults = new AtomicInteger();
    int[][] seen = new int[LOOPS][LOOPS];
    AtomicBoolean[] inside = new AtomicBoolean[LOOPS];
    List<Thread> callers = new ArrayList<>();
    for (int i = 0; i < LOOPS; i++) {
      inside[i] = new AtomicBoolean();
    }
    for (int i = 0; i < LOOPS; i++) {
      int caller = i;
      Thread thread =
          new Thread(() -> {
            for (int n = 0; n < tasks; n++) {
              for (int j = 0; j < LOOPS; j++) {
                int loop = j;
                int number = n;
                loops
                    .get(loop)
                    .execute(() -> {
                      if (!inside[loop].compareAndSet(false, true)
                          || seen[loop][caller] != number
                          || !loops.get(loop).inLoop()) {
                        faults.incrementAndGet();
                      }
                      seen[loop][caller] = number + 1;
                      inside[loop].set(false);
                      done.countDown();
                    });
              }
            }
          });
      callers.add(thread);
      thread.start();
    }
    for (Thread caller : callers) {
      caller.join();
    }
    await(done);
    assertEquals(0, faults.get());
  }

  /** Each task adds the next one to another loop. */
  @Test
  void allTasksThatOtherTasksAddAreRun() {
    int chains = 8;
    int length = 30_000;
    CountDownLatch done = new CountDownLatch(chains);
    for (int i = 0; i < chains; i++) {
      step(i, length, done);
    }
    await(done);
  }

  private void step(int at, int left, CountDownLatch done) {
    loops
        .get(at % LOOPS)
        .execute(() -> {
          if (left == 0) {
            done.countDown();
          } else {
            step(at + 1 + left % 2, left - 1, done);
          }
        });
  }

  /** Like the previous test, but the caller wakes the loop in a separate call. */
  @Test
  void allGatheredTasksAreRun() {
    int chains = 8;
    int length = 30_000;
    CountDownLatch done = new CountDownLatch(chains);
    for (int i = 0; i < chains; i++) {
      gather(i, length, done);
    }
    await(done);
  }

  private void gather(int at, int left, CountDownLatch done) {
    TaskLoop loop = loops.get(at % LOOPS);
    loop.gather(() -> {
      if (left == 0) {
        done.countDown();
      } else {
        gather(at + 1 + left % 2, left - 1, done);
      }
    });
    loop.wake();
  }

  @Test
  void aTaskOfAnotherLoopDoesNotWaitForTheTaskThatAddsIt() {
    for (int i = 0; i < 100; i++) {
      CountDownLatch done = new CountDownLatch(1);
      first.execute(() -> {
        CountDownLatch handedOver = new CountDownLatch(1);
        last.execute(handedOver::countDown);
        await(handedOver);
        done.countDown();
      });
      await(done);
    }
  }

  @Test
  void aTaskThatBlocksDelaysOnlyItsOwnLoop() {
    CountDownLatch end = new CountDownLatch(1);
    CountDownLatch others = new CountDownLatch(200);
    first.execute(() -> await(end));
    second.execute(() -> await(end));
    for (int i = 0; i < 100; i++) {
      last.execute(others::countDown);
    }
    end.countDown();
    for (int i = 0; i < 100; i++) {
      first.execute(others::countDown);
    }
    await(others);
  }

  /**
   * Adds each task when the only thread is about to park after the previous one. On a busy machine,
   * the time limit allows fewer tasks.
   */
  @Test
  void noThreadParksWhileATaskIsWaiting() {
    long end = System.nanoTime() + SECONDS.toNanos(Boolean.getBoolean("long") ? 20 : 3);
    AtomicInteger ran = new AtomicInteger();
    TaskLoop alone = SharedLoops.start("shared-test-alone", 1).get(0);
    for (int i = 1; i <= 300_000 && System.nanoTime() < end; i++) {
      alone.execute(ran::incrementAndGet);
      while (ran.get() < i) {
        assertFalse(Thread.currentThread().isInterrupted(), "No thread has run task " + i);
        Thread.onSpinWait();
      }
      for (int reads = i % 512; reads > 0; reads--) {
        assertEquals(i, ran.get()); // A delay that varies, to add tasks at every moment.
      }
    }
    alone.close();
  }

  @Test
  void aLoopContinuesAfterATaskHasFailed() {
    CountDownLatch done = new CountDownLatch(1);
    first.execute(() -> {
      throw new IllegalStateException("thrown by the test");
    });
    first.execute(done::countDown);
    await(done);
  }

  @Test
  void anInterruptOfOneTaskDoesNotAffectTheNextOne() {
    AtomicInteger interrupted = new AtomicInteger();
    CountDownLatch done = new CountDownLatch(100);
    for (int i = 0; i < 100; i++) {
      first.execute(() -> {
        interrupted.addAndGet(Thread.currentThread().isInterrupted() ? 1 : 0);
        Thread.currentThread().interrupt();
        done.countDown();
      });
    }
    await(done);
    assertEquals(0, interrupted.get());
  }

  @Test
  void aLoopRunsItsWaitingTasksBeforeItCloses() {
    AtomicInteger ran = new AtomicInteger();
    for (int i = 0; i < 1000; i++) {
      first.execute(ran::incrementAndGet);
    }
    first.close();
    assertEquals(1000, ran.get());
    first.execute(ran::incrementAndGet);
    CountDownLatch done = new CountDownLatch(1);
    last.execute(done::countDown);
    await(done);
    assertEquals(1000, ran.get());
    assertFalse(first.inLoop());
  }

  @Test
  void aLoopCanBeClosedByItsOwnTasksAndByThoseOfOtherLoops() {
    CountDownLatch done = new CountDownLatch(1);
    first.execute(() -> {
      first.close();
      last.close();
      done.countDown();
    });
    await(done);
    second.execute(second::close);
  }

  @Test
  void anotherThreadRunsTheTasksBehindOneThatDoesNotReturn() throws Exception {
    CompletableFuture<Thread> inside = new CompletableFuture<>();
    CountDownLatch released = new CountDownLatch(1);
    CountDownLatch next = new CountDownLatch(1);
    first.execute(() -> {
      inside.complete(Thread.currentThread());
      await(released);
    });
    Thread replaced = inside.get(30, SECONDS);
    first.execute(next::countDown);
    first.replaceThread();
    await(next);
    assertTrue(first.close(SECONDS.toNanos(30)));

    released.countDown();
    replaced.join(30_000); // Closing does not wait for it.
    second.execute(() -> {});
    close();
  }

  @Test
  void closingWaitsForALimitedTime() {
    CountDownLatch inside = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    first.execute(() -> {
      inside.countDown();
      await(released);
    });
    await(inside);
    assertFalse(first.close(1));
    assertTrue(second.close(SECONDS.toNanos(30)));
    released.countDown();
    assertTrue(first.close(SECONDS.toNanos(30)));
  }
}

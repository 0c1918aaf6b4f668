package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.InlineRunner.Guest;
import io.github.skywalker.util.SharedLoops;
import io.github.skywalker.util.TaskLoop;
import io.github.skywalker.util.ThreadLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The thread of a socket loop runs the short tasks of other loops, and is replaced if one blocks.
 */
@Tag("real-time")
class InlineWorkTest {
  private static final String OWN = "sockets";

  private SocketLoop sockets = new SocketLoop(OWN, Clock.SYSTEM);
  private final ThreadLoop log = new ThreadLoop("log", Clock.SYSTEM, Duration.ofMillis(1));
  private final List<TaskLoop> shared = SharedLoops.start("machines", 2);
  private final CountDownLatch release = new CountDownLatch(1);

  @AfterEach
  void close() {
    release.countDown();
    sockets.close();
    log.close();
    shared.forEach(TaskLoop::close);
  }

  private TaskLoop guest(String name) {
    return name.equals("log") ? log : shared.get(0);
  }

  /** Passes short tasks to a loop until one runs inline. That one continues with the given task. */
  private void inline(TaskLoop guest, Runnable then) throws Exception {
    boolean ranInline = false;
    while (!ranInline) {
      CompletableFuture<Boolean> where = new CompletableFuture<>();
      sockets.execute(() ->
          guest.execute(() -> {
            boolean isInline = Thread.currentThread().getName().equals(OWN);
            where.complete(isInline);
            if (isInline) {
              then.run();
            }
          }));
      ranInline = where.get();
    }
  }

  private void block() {
    Uninterruptibles.awaitUninterruptibly(release);
  }

  private static Thread threadOf(TaskLoop loop) {
    return CompletableFuture.supplyAsync(Thread::currentThread, loop).join();
  }

  @ParameterizedTest
  @ValueSource(strings = {"log", "machines"})
  void anInlineTaskBelongsToItsOwnLoopOnly(String name) throws Exception {
    CompletableFuture<List<Boolean>> inLoops = new CompletableFuture<>();
    inline(guest(name), () -> inLoops.complete(List.of(guest(name).inLoop(), sockets.inLoop())));
    assertEquals(List.of(true, false), inLoops.get());
  }

  @ParameterizedTest
  @ValueSource(strings = {"log", "machines"})
  void timersRunWhileAnInlineTaskBlocksAndItsThreadReturnsAfterwards(String name) throws Exception {
    inline(guest(name), this::block);

    CompletableFuture<String> heartbeat = new CompletableFuture<>();
    sockets.at(System.nanoTime(), () -> heartbeat.complete(Thread.currentThread().getName()));
    assertEquals(OWN + "-standby", heartbeat.get());
    CompletableFuture<Thread> behind =
        CompletableFuture.supplyAsync(Thread::currentThread, guest(name));
    assertFalse(behind.isDone());

    release.countDown();
    behind.get();
    Await.until("the return of the thread", () -> threadOf(sockets).getName().equals(OWN));
  }

  @Test
  void afterALongTaskOtherLoopsKeepTheirThreadsForAWhile() throws Exception {
    for (int judged = 0; judged < 5; ) {
      inline(guest("machines"), () -> {});
      CompletableFuture<String> thread = new CompletableFuture<>();
      CompletableFuture<Long> nanos = new CompletableFuture<>();
      sockets.execute(() -> {
        long start = System.nanoTime();
        log.executeLong(() -> {});
        guest("machines").execute(() -> thread.complete(Thread.currentThread().getName()));
        nanos.complete(System.nanoTime() - start);
      });
      if (nanos.get() < InlineWork.HIGH_LOAD_NANOS) { // Otherwise, the machine has paused.
        assertNotEquals(OWN, thread.get());
        judged++;
      }
    }
  }

  @Test
  void anInlineTaskCanWaitForATaskOfAnotherLoop() throws Exception {
    inline(log, () -> {});
    CompletableFuture<Void> ended = new CompletableFuture<>();
    inline(shared.get(0), () -> ended.complete(CompletableFuture.runAsync(() -> {}, log).join()));
    ended.get();
  }

  @Test
  void aTimerOfAnInlineTaskFires() throws Exception {
    CountDownLatch fired = new CountDownLatch(1);
    inline(log, () -> log.at(System.nanoTime() + 1_000_000, fired::countDown));
    fired.await();
  }

  @Test
  void aLoopWithSlowTasksKeepsThem() throws Exception {
    Thread own = threadOf(log);
    inline(log, () -> {});
    Runnable slow = () -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(20));

    for (int i = 0; i < 3; i++) {
      CompletableFuture.runAsync(slow, log).get();
      Await.until("the pause of the loop", () -> own.getState() == Thread.State.WAITING);
    }

    CompletableFuture<Thread> next = new CompletableFuture<>();
    sockets.execute(() -> log.execute(() -> next.complete(Thread.currentThread())));
    assertEquals("log", next.get().getName());
  }

  @Test
  void theLoopsCloseAlthoughAnInlineTaskNeverReturns() throws Exception {
    inline(shared.get(0), this::block);
    CompletableFuture<Thread> behind =
        CompletableFuture.supplyAsync(Thread::currentThread, shared.get(0));

    shared.get(0).replaceThread();

    assertNotEquals(OWN, behind.get().getName());
    assertTrue(sockets.close(TimeUnit.SECONDS.toNanos(20)));
    assertTrue(shared.get(0).close(TimeUnit.SECONDS.toNanos(20)));
  }

  /** Netty waits for a second if a wake-up is lost. Further attempts allow for a busy machine. */
  @Test
  void theLoopEndsAtOnceIfItIsClosedWhileItsThreadReturns() throws Exception {
    for (int attempt = 0; !endsAtOnceWhileItsThreadReturns(); attempt++) {
      assertTrue(attempt < 4, "The loop waits for its sockets although it is closed");
      sockets.close();
      sockets = new SocketLoop(OWN, Clock.SYSTEM);
    }
  }

  private boolean endsAtOnceWhileItsThreadReturns() throws Exception {
    Thread own = threadOf(sockets);
    CountDownLatch returns = new CountDownLatch(1);
    inline(log, () -> Uninterruptibles.awaitUninterruptibly(returns));
    CompletableFuture.runAsync(
            () -> {
              returns.countDown();
              awaitReturn(own);
              sockets.close(); // The standby thread takes all wake-ups.
            },
            sockets)
        .get();
    return sockets.close(TimeUnit.MILLISECONDS.toNanos(500));
  }

  /** Waits until a thread waits for the standby thread to leave the loop. */
  private static void awaitReturn(Thread own) {
    Await.until(
        "the return of the thread",
        () ->
            Arrays.stream(own.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitChange")));
  }

  @Test
  void anInterruptThatArrivesAfterAnInlineTaskDoesNotReachTheNextOne() throws Exception {
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    InlineWork work = new InlineWork(() -> {});
    work.start(new FakeLoop());
    try {
      offer(work, () -> interrupted.complete(Thread.interrupted()), () -> {});
      Thread.currentThread().interrupt();
      assertFalse(work.runGuest());
    } finally {
      work.end();
    }
    assertFalse(interrupted.get());
  }

  @Test
  void theThreadGetsItsLoopBackAlthoughWakingTheStandbyThreadFails() {
    FakeLoop loop = new FakeLoop();
    loop.failsToWake = true;
    InlineWork work = new InlineWork(() -> {});
    work.start(loop);
    try {
      offer(work, () -> Uninterruptibles.awaitUninterruptibly(loop.served), () -> {});
      assertFalse(work.runGuest());
      assertTrue(work.isRunner(Thread.currentThread()));
    } finally {
      loop.woken.release();
      work.end();
    }
  }

  @Test
  void theStandbyThreadServesAlthoughWakingAGuestFails() {
    FakeLoop loop = new FakeLoop();
    InlineWork work = new InlineWork(() -> {});
    work.start(loop);
    try {
      offer(work, () -> {}, InlineWorkTest::fail);
      offer(
          work,
          () -> {
            boolean inTime =
                Uninterruptibles.awaitUninterruptibly(loop.served, Duration.ofSeconds(10));
            assertTrue(inTime); // Otherwise, the thread also waits for ever for its loop.
          },
          () -> {});
      assertFalse(work.runGuest());
    } finally {
      work.end();
    }
  }

  @Test
  void theLastOfferRunsFirstButALaterOneOvertakesNoGuest() {
    List<String> order = new ArrayList<>();
    InlineWork work = new InlineWork(() -> {});
    work.start(new FakeLoop());
    try {
      offer(work, () -> order.add("machine"), () -> order.add("machine"));
      offer(work, () -> order.add("vote"), () -> order.add("vote"));
      var _ = work.runGuest();
      offer(work, () -> order.add("next vote"), () -> order.add("next vote"));
      work.wakeGuests();
    } finally {
      work.end();
    }
    assertEquals(List.of("vote", "machine", "next vote"), order);
  }

  private static void fail() {
    throw new InternalError("Stands for a lack of memory");
  }

  /** Offers a guest to inline work whose loop is idle. */
  private static void offer(InlineWork work, Runnable inline, Runnable wake) {
    Guest guest =
        new Guest() {
          @Override
          public void runInline() {
            inline.run();
          }

          @Override
          public void wakeOwnThread() {
            wake.run();
          }
        };
    while (!work.offer(guest)) {
      work.worked(0);
    }
  }

  /** A loop without sockets and tasks. */
  private static final class FakeLoop implements InlineWork.Loop {
    final CountDownLatch served = new CountDownLatch(1);
    final Semaphore woken = new Semaphore(0);
    boolean failsToWake;

    @Override
    public boolean serve() {
      served.countDown();
      woken.acquireUninterruptibly();
      return true;
    }

    @Override
    public void wake() {
      if (failsToWake) {
        failsToWake = false;
        fail();
      }
      woken.release();
    }
  }

  /** With NIO, a socket is only closed by the next selection. */
  @Test
  void aPortIsFreeAfterTheStandbyThreadHasEndedTheLoop() throws Exception {
    CountDownLatch abandoned = new CountDownLatch(1);
    InlineWork work = new InlineWork(abandoned::countDown);
    EventLoop loop = new ResumingEventLoop(Thread::new, NioIoHandler.newFactory(), 0, work);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    NioServerSocketChannel listening = new NioServerSocketChannel();
    loop.register(listening).sync();
    listening.bind(new InetSocketAddress(loopback, 0)).sync();
    int port = listening.localAddress().getPort();
    Runnable closes =
        () -> {
          var _ = loop.shutdownGracefully(0, 5, TimeUnit.SECONDS);
          block();
        };

    loop.execute(() -> offer(work, closes, () -> {}));
    abandoned.await();

    new ServerSocket(port, 1, loopback).close();
  }

  @Test
  void theStandbyThreadSleepsWithoutATimerWhileThereAreNoGuests() throws Exception {
    inline(log, this::block);
    Thread standby = threadOf(sockets);
    release.countDown();
    Await.until(
        "the sleep of the standby thread", () -> standby.getState() == Thread.State.WAITING);
    sockets.close();
    assertFalse(standby.isAlive());
  }

  @Test
  void eachLoopRunsOneTaskAtATimeWhileTheThreadsChange() throws Exception {
    List<TaskLoop> ring = List.of(sockets, log, sockets, shared.get(0), shared.get(1));
    int rounds = 3_000;
    int[] passed = new int[ring.size()]; // Not synchronized: each count belongs to one loop.
    List<CompletableFuture<Void>> chains = new ArrayList<>();
    for (int chain = 0; chain < 2; chain++) {
      CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
      for (int step = 0; step < rounds * ring.size(); step++) {
        int place = step % ring.size();
        boolean pauses = step % 997 == 0;
        last =
            last.thenRunAsync(
                () -> {
                  assertTrue(ring.get(place).inLoop());
                  int before = passed[place];
                  if (pauses) {
                    LockSupport.parkNanos(3 * InlineWork.CHECK_NANOS);
                  }
                  passed[place] = before + 1;
                },
                ring.get(place));
      }
      chains.add(last);
    }
    chains.forEach(CompletableFuture::join);
    for (int count : passed) {
      assertEquals(2 * rounds, count);
    }
  }
}

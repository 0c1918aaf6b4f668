package io.github.skywalker.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ThreadLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the bound of the messages that wait for a loop. Rule Q3. */
@Tag("real-time")
final class MailboxTest {

  private static final long BOUND = 10_000;
  private static final long COST = 1_000;

  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicInteger taken = new AtomicInteger();
  private final NodeObserver observer =
      new NodeObserver() {
        @Override
        public void refused(String peer, String reason) {
          assertTrue(reason.contains(" " + BOUND / 4 * 3 + " bytes"), reason);
          refused.incrementAndGet();
        }
      };

  @Test
  void aBlockedLoopDropsMessagesAboveTheBoundAndContinuesLater() throws Exception {
    try (ThreadLoop loop = new ThreadLoop("stalled", Clock.SYSTEM);
        Gate gate = new Gate()) {
      Mailbox mailbox = new Mailbox(loop, "stalled", BOUND, observer);
      loop.execute(gate::await);
      AtomicLong most = new AtomicLong();
      List<Thread> flood = new ArrayList<>();
      for (int node = 2; node <= 4; node++) {
        int from = node;
        Thread thread =
            new Thread(() -> {
              for (int i = 0; i < 1_000; i++) {
                mailbox.offer(from, COST, taken::incrementAndGet);
                most.accumulateAndGet(mailbox.waitingBytes(), Math::max);
              }
            });
        thread.start();
        flood.add(thread);
      }
      for (Thread thread : flood) {
        thread.join();
      }
      // A message counts until it is refused.
      assertTrue(most.get() <= BOUND + 3 * COST, () -> most.get() + " bytes waited");
      CountDownLatch own = new CountDownLatch(1);
      loop.execute(own::countDown); // Tasks of the node itself are not refused.
      assertEquals(7 * COST, mailbox.waitingBytes(), "a quarter is reserved");
      assertEquals(2_993, mailbox.dropped());
      assertEquals(2_993, refused.get());

      gate.open();
      own.await();
      assertEquals(7, taken.get());
      assertEquals(0, mailbox.waitingBytes());
      CountDownLatch after = new CountDownLatch(1);
      mailbox.offer(2, COST, after::countDown);
      after.await();
      assertEquals(2_993, mailbox.dropped());
    }
  }

  /** Rule Q8. */
  @Test
  void firstMessagesOvertakeOthersEvenIfTheMailboxIsFull() throws Exception {
    try (ThreadLoop loop = new ThreadLoop("full", Clock.SYSTEM);
        Gate gate = new Gate()) {
      Mailbox mailbox = new Mailbox(loop, "full", BOUND, observer);
      loop.execute(gate::await);
      List<Integer> order = new CopyOnWriteArrayList<>();
      while (mailbox.dropped() == 0) {
        mailbox.offer(2, COST, () -> order.add(2));
      }
      mailbox.offerFirst(2, COST, () -> order.add(1));
      CountDownLatch last = new CountDownLatch(1);
      loop.execute(last::countDown);
      gate.open();
      last.await();
      assertEquals(1, order.get(0));
      assertEquals(7 + 1, order.size());
      assertEquals(1, mailbox.dropped());
    }
  }

  @Test
  void aSingleMessageIsAdmittedEvenAboveTheBound() throws Exception {
    try (ThreadLoop loop = new ThreadLoop("small", Clock.SYSTEM);
        Gate gate = new Gate()) {
      Mailbox mailbox = new Mailbox(loop, "small", BOUND, observer);
      CountDownLatch done = new CountDownLatch(1);
      loop.execute(gate::await);
      mailbox.offer(2, 5 * BOUND, done::countDown);
      mailbox.offer(2, COST, taken::incrementAndGet);
      assertEquals(1, mailbox.dropped());
      gate.open();
      done.await();
    }
  }

  /** Blocks a loop until it is opened or closed. */
  private static final class Gate implements AutoCloseable {
    private final CountDownLatch opened = new CountDownLatch(1);

    void await() {
      try {
        opened.await();
      } catch (InterruptedException interrupted) {
        throw new IllegalStateException(interrupted);
      }
    }

    void open() {
      opened.countDown();
    }

    @Override
    public void close() {
      open();
    }
  }
}
